// Reads from a node what a `PriceGuard` compares prices with, and remembers it. It leaves out what is recent enough.

import APIModel
import ClearingModel
import Platform
import Primitives
import Synchronization

final class MarkReader: Sendable {
  private let api: NodeAPI
  private let underlyings: [UnderlyingTerms]
  private let memory: Mutex<MarketMemory> = Mutex(MarketMemory())

  init(api: NodeAPI, underlyings: [UnderlyingTerms]) {
    self.api = api
    self.underlyings = underlyings
  }

  var known: MarketMemory { memory.withLock { $0 } }

  /// The rule on what is known now.
  var rule: PriceRule { PriceRule(known, underlyings: underlyings) }

  func remember(_ change: (inout MarketMemory) -> Void) { memory.withLock { change(&$0) } }

  /// For a sealed request it reads all marks and the sender's account, so that the reads say nothing about it (SEAL-2).
  func readMarks(
    for request: PricedRequest, isSealed: Bool, unlessSince oldest: ContinuousClock.Instant, _ timeout: Duration
  ) async throws(CommandFailure) {
    if isSealed {
      try await readOrders(of: request.account, unlessSince: oldest, timeout)
      try await readList(isCombos: false, unlessSince: oldest, timeout)
      try await readList(isCombos: true, unlessSince: oldest, timeout)
      return try await readForwards(unlessSince: oldest, timeout)
    }
    // Another program may have amended an order, or reused its client ID. So an order is remembered no longer than a mark.
    if request.amendments.contains(where: { !known.hasOrder($0.order, of: request.account, since: oldest) }) {
      try await readOrders(of: request.account, unlessSince: oldest, timeout)
    }
    if !request.volatilityOrders.isEmpty { try await readForwards(unlessSince: oldest, timeout) }
    try await readMarks(of: Set(rule.limits(in: request).flatMap(\.legs).map(\.instrument)), oldest, timeout)
  }

  func readList(isCombos: Bool, unlessSince oldest: ContinuousClock.Instant, _ timeout: Duration)
    async throws(CommandFailure)
  {
    guard !(isCombos ? known.combos : known.contracts).knows(nil, since: oldest) else { return }
    var list = MarketMemory.List()
    if isCombos {
      let combos = try await read(CombosDocument.self, at: RequestPath("combos"), timeout)?.combos ?? []
      list.noteAll(combos.map(MarketMemory.Listing.init))
    } else {
      let contracts =
        try await read(InstrumentsDocument.self, at: RequestPath("instruments"), timeout)?.contracts ?? []
      list.noteAll(contracts.map(MarketMemory.Listing.init))
    }
    remember { if isCombos { $0.combos = list } else { $0.contracts = list } }
  }

  /// It takes one request for the contracts, and one for the combos.
  private func readMarks(of instruments: Set<InstrumentID>, _ oldest: ContinuousClock.Instant, _ timeout: Duration)
    async throws(CommandFailure)
  {
    let combos = instruments.filter(\.isCombo).map(rule.name)
    if !combos.isEmpty { try await readList(isCombos: true, unlessSince: oldest, timeout) }
    let known = known
    let legs = combos.flatMap { known.combos.listing($0)?.legs.map(\.name) ?? [] }
    let contracts = Set(instruments.filter { !$0.isCombo }.map(rule.name) + legs)
    let missing = contracts.filter { !known.contracts.knows($0, since: oldest) }
    guard let name = missing.first else { return }
    guard missing.count == 1 else { return try await readList(isCombos: false, unlessSince: oldest, timeout) }
    let document = try await read(InstrumentReadDocument.self, at: RequestPath("instruments", name), timeout)?
      .instrument
    remember { $0.contracts.note(document.map(MarketMemory.Listing.init), of: name) }
  }

  private func readForwards(unlessSince oldest: ContinuousClock.Instant, _ timeout: Duration)
    async throws(CommandFailure)
  {
    guard !known.hasForwards(since: oldest) else { return }
    let forwards = MarkedForwards(try await read(OracleDocument.self, at: RequestPath("oracle"), timeout))
    remember { $0.forwards = forwards }
  }

  private func readOrders(of account: AccountID, unlessSince oldest: ContinuousClock.Instant, _ timeout: Duration)
    async throws(CommandFailure)
  {
    guard !known.hasOrders(of: account, since: oldest) else { return }
    let document = try await read(AccountDocument.self, at: RequestPath("accounts", account.hex), timeout)
    remember { $0.noteAllOrders(in: document, of: account, underlyings: underlyings) }
  }

  /// Nil if the node says that there is no such thing. The network then rejects the order, and explains why.
  private func read<Document: Decodable>(_ type: Document.Type, at path: RequestPath, _ timeout: Duration)
    async throws(CommandFailure) -> Document?
  {
    let reply: HTTPReply
    do {
      reply = try await api.sendPatiently(.get(path.with("consistency", "local").description), timeout)
    } catch {
      throw NodeAPI.failure(error)
    }
    guard reply.status == 200 else {
      let refusal = NodeAPI.refusal(reply)
      if refusal.code == "notFound" { return nil }
      throw refusal.failure
    }
    return try NodeAnswer<Document>(reply.body).document
  }
}
