// Refuses a mistyped price before it is signed. The command and the Swift library use it, and the Python package has its twin.
// Tests/EndToEnd/guards.json says what every client must do.
//
// A mistyped price is far from the mark, so a mark that is five seconds old is enough to pass an ordinary order, which then costs no
// request. Before the guard refuses, it reads the marks again, because an honest price is far from the mark of before a jump.
// `PriceRule` decides, and `MarkReader` reads.

public import APIModel
public import ClearingModel
public import Platform
public import Primitives

public final class PriceGuard: Sendable {
  private static let memorySpan: Duration = .seconds(5)
  /// For a check that cannot read. It is longer, so that marks which a reading check has just accepted are still good.
  private static let offlineMemorySpan: Duration = .seconds(120)
  /// How long an order that only reduces a position waits for each read.
  private static let exitPatience: Duration = .seconds(2)

  private let reader: MarkReader
  private let timeout: Duration
  /// How the caller overrides a refusal, as the end of a sentence.
  private let override: String

  public init(api: NodeAPI, terms: NetworkTerms, timeout: Duration, override: String) {
    reader = MarkReader(api: api, underlyings: terms.underlyings)
    self.timeout = timeout
    self.override = override
  }

  /// Throws for a price that must not be signed, and if the marks cannot be read. Orders that only reduce a position pass
  /// without marks, because nobody must be kept in a position.
  ///
  /// A repetition of a signed `clientID` is not checked. Its first attempt may have executed before the mark moved, and the
  /// caller must get that receipt.
  public func check(
    _ actions: [Action], of account: AccountID, signer: PublicKey? = nil, clientID: UInt64?, isSealed: Bool
  ) async throws(CommandFailure) {
    guard !isRepetition(clientID, of: account) else { return }
    let request = PricedRequest(actions, of: account, signer: signer)
    let start = ContinuousClock.now
    let patience = reader.rule.onlyReduces(request) ? min(timeout, Self.exitPatience) : timeout
    // A bracket's levels lie close to the price, so an old mark cannot pass them.
    let needsFreshMarks = !isSealed && request.triggers.contains { $0.entry != nil }
    do throws(CommandFailure) {
      let oldest = needsFreshMarks ? start : start - Self.memorySpan
      try await reader.readMarks(for: request, isSealed: isSealed, unlessSince: oldest, patience)
      guard reader.rule.doubts(request) || objectionToExits(in: request) != nil else { return }
      try await reader.readMarks(for: request, isSealed: isSealed, unlessSince: start, patience)
    } catch {
      if reader.rule.onlyReduces(request) { return }
      throw noting(clientID, in: request, unreadable(error))
    }
    if let objection = reader.rule.objection(to: request) ?? objectionToExits(in: request) {
      throw noting(clientID, in: request, refusal(objection))
    }
  }

  /// The same check on remembered marks, for a caller that cannot wait. `advice` says how to have them read.
  public func checkFromMemory(
    _ actions: [Action], of account: AccountID, signer: PublicKey, clientID: UInt64?, advice: String
  ) throws(CommandFailure) {
    guard !isRepetition(clientID, of: account) else { return }
    let request = PricedRequest(actions, of: account, signer: signer)
    let rule = reader.rule
    guard rule.hasMarks(for: request, since: .now - Self.offlineMemorySpan) else {
      let objection = PriceRule.Objection(remark: "there are no recent marks to check the prices with", advice: advice)
      throw noting(clientID, in: request, refusal(objection))
    }
    if let objection = rule.objection(to: request) ?? objectionToExits(in: request) {
      throw noting(clientID, in: request, refusal(objection))
    }
  }

  /// For prices that bind their signer outside the books. It reads the list of all contracts, so that the node does not learn
  /// which are meant.
  public func check(_ deals: [PriceLimit]) async throws(CommandFailure) {
    guard !deals.isEmpty else { return }
    do throws(CommandFailure) {
      try await reader.readList(isCombos: false, unlessSince: .now, timeout)
    } catch {
      throw unreadable(error)
    }
    let rule = reader.rule
    for deal in deals {
      if let objection = rule.objection(to: deal) { throw refusal(objection) }
    }
  }

  /// Learns that a transaction with this client ID may reach the network.
  public func noteSigned(clientID: UInt64, of account: AccountID) {
    reader.remember { $0.clientIDs.insert(clientID, of: account) }
  }

  /// Learns the orders in the receipt of these actions, so that amending them costs no request.
  public func note(_ receipt: ReceiptDocument, of actions: [Action], by account: AccountID) {
    let mayBeReduceOnly = PricedRequest(actions, of: account).orders.contains(where: \.reduceOnly)
    reader.remember { $0.noteOrders(in: receipt, of: account, mayBeReduceOnly: mayBeReduceOnly) }
  }

  private func objectionToExits(in request: PricedRequest) -> PriceRule.Objection? {
    (request.triggers + reader.rule.amendedTriggers(in: request)).compactMap { guarded in
      let listing = reader.known.contracts.listing(reader.rule.name(guarded.trigger.order.instrument))
      return listing.flatMap(ExitRule.init)?.objection(to: guarded.trigger, after: guarded.entry)
    }.first
  }

  private func isRepetition(_ clientID: UInt64?, of account: AccountID) -> Bool {
    clientID.map { reader.known.clientIDs.contains($0, of: account) } ?? false
  }

  private func refusal(_ objection: PriceRule.Objection) -> CommandFailure {
    CommandFailure(.failed, "nothing was signed: \(objection.remark)", hint: "\(objection.advice), or \(override)")
  }

  private func unreadable(_ failure: CommandFailure) -> CommandFailure {
    CommandFailure(
      failure.code == .unreachable ? .unreachable : .failed,
      "nothing was signed: the marks to check the prices with cannot be read: \(failure.message)",
      hint: "try again, or \(override)")
  }

  private func noting(_ clientID: UInt64?, in request: PricedRequest, _ failure: CommandFailure) -> CommandFailure {
    guard clientID != nil || request.orders.contains(where: { $0.clientID != nil }) else { return failure }
    var failure = failure
    failure.message += "; an earlier attempt with this client ID is not affected, and may have executed"
    return failure
  }
}
