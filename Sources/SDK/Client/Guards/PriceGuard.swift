// Catches a mistyped price before it is signed. The command and the Swift library use it, and the Python package has its twin.
// Tests/EndToEnd/guards.json says what all three must do.
//
// A mistyped price is far from the mark, so a mark that is a minute old is enough to suspect it. The guard therefore remembers
// marks, and ordinary orders cost no request. Only a suspect price is compared with a fresh mark. If the node does not
// answer, everything passes: the guard must never keep a trader from a market that works.

import APIModel
public import ClearingModel
public import Platform
public import Primitives
import Synchronization

public final class PriceGuard: Sendable {
  private struct Finding {
    enum Verdict {
      case warning
      case refusal
      /// A refusal, unless the book fills this quantity near the mark. The limit was then only a way to trade at once.
      case refusalUnlessFilled(Quantity, MarkedPrices)
    }

    let limit: PriceLimit
    let remark: String
    let verdict: Verdict
  }

  private static let memorySpan: Duration = .seconds(60)
  private static let freshSpan: Duration = .seconds(1)
  private static let patience: Duration = .seconds(2)

  private let api: NodeAPI
  private let terms: NetworkTerms
  /// How the caller overrides a refusal, as the end of a sentence.
  private let override: String
  private let memory: Mutex<MarketMemory> = Mutex(MarketMemory())

  public init(api: NodeAPI, terms: NetworkTerms, override: String) {
    self.api = api
    self.terms = terms
    self.override = override
  }

  /// Throws for a price that must not be signed, and returns the warnings about others.
  public func check(_ actions: [Action], of account: AccountID) async throws(CommandFailure) -> [String] {
    try refuseSwappedSides(in: actions)
    let orders = Self.volatilityOrders(in: actions)
    if !orders.isEmpty { await readVolatilities(notOlderThan: Self.memorySpan) }
    if !findings(orders).isEmpty { await readVolatilities(notOlderThan: Self.freshSpan) }
    let warnings = try decide(orders)
    return warnings + (try await checkLimits(actions, of: account))
  }

  private func checkLimits(_ actions: [Action], of account: AccountID) async throws(CommandFailure) -> [String] {
    let amendments = actions.compactMap { if case .amend(let amendment) = $0 { amendment } else { nil } }
    let knowsOrders = memory.withLock { known in amendments.allSatisfy { known.order($0.order, of: account) != nil } }
    if !knowsOrders { await readOrders(of: account) }
    var limits = limits(in: actions, of: account)
    await readMarks(for: limits, notOlderThan: Self.memorySpan)
    guard !findings(limits).isEmpty else { return [] }

    // Another program may have amended the order, or reused its client ID.
    if knowsOrders, !amendments.isEmpty { await readOrders(of: account) }
    limits = self.limits(in: actions, of: account)
    await readMarks(for: limits, notOlderThan: Self.freshSpan)
    var warnings: [String] = []
    for finding in findings(limits) {
      guard await isHarmless(finding) else { throw refusal(finding.remark) }
      warnings.append(finding.remark)
    }
    return warnings
  }

  /// SEAL-2: no request depends on the actions. It reads all marks once a minute, and neither an account nor a book.
  public func checkSealed(_ actions: [Action], of account: AccountID) async throws(CommandFailure) -> [String] {
    await readList(isCombos: false, unlessSince: .now - Self.memorySpan)
    await readList(isCombos: true, unlessSince: .now - Self.memorySpan)
    await readVolatilities(notOlderThan: Self.memorySpan)
    let warnings = try decide(Self.volatilityOrders(in: actions))
    return warnings + (try decide(findings(limits(in: actions, of: account))))
  }

  /// It reads the list of all contracts, so that the node does not learn which are quoted.
  public func check(_ quote: FirmQuote) async throws(CommandFailure) -> [String] {
    await readList(isCombos: false, unlessSince: .now - Self.memorySpan)
    return try decide(findings([PriceLimit(quote, isTaken: false)]))
  }

  /// Learns the orders in a receipt, so that amending them costs no request.
  public func note(_ receipt: JSONValue, of account: AccountID) {
    memory.withLock { $0.noteOrders(receipt["orders"]?.array ?? [], of: account) }
  }

  // MARK: Deciding

  private func limits(in actions: [Action], of account: AccountID) -> [PriceLimit] {
    actions.flatMap { action -> [PriceLimit] in
      guard case .amend(let amendment) = action else { return PriceLimit.all(in: action) }
      guard let order = memory.withLock({ $0.order(amendment.order, of: account) }), order.price != amendment.price,
        let instrument = InstrumentName.parse(order.instrument, underlyings: terms.underlyings)
      else { return [] }
      let quantity = amendment.quantity > 0 ? amendment.quantity : order.remaining
      return [PriceLimit(instrument, order.side, amendment.price, .resting(taking: quantity))]
    }
  }

  /// The network would place the high bid, and reject only the ask.
  private func refuseSwappedSides(in actions: [Action]) throws(CommandFailure) {
    for case .quote(let quotes) in actions {
      for quote in quotes where quote.bidQuantity > 0 && quote.askQuantity > 0 && quote.bidPrice > quote.askPrice {
        let prices = "\(quote.bidPrice.usdText), is above its ask, \(quote.askPrice.usdText)"
        throw refusal("the bid for \(name(quote.instrument)), \(prices)", advice: "swap them")
      }
    }
  }

  private func findings(_ limits: [PriceLimit]) -> [Finding] { limits.compactMap(finding) }

  private func finding(_ limit: PriceLimit) -> Finding? {
    guard var prices = MarkedPrices(legs: limit.legs.map { ($0.ratio, prices(of: $0.instrument)) }) else { return nil }
    let subject = limit.instrument.map(name) ?? "these legs"
    if let instrument = limit.instrument, let listing = listing(instrument) {
      // The node rejects such a price, and its receipt says why.
      let isOffTick = listing.tick.map { $0 <= 0 || limit.price % $0 != 0 } ?? false
      let isOutOfRange = !instrument.isCombo && !(1...Limits.maxPrice).contains(limit.price)
      if limit.use != .firm, isOffTick || isOutOfRange { return nil }
      if instrument.kind?.isOption == true, let index = listing.index,
        let remark = CoinPriceCheck.remark(on: limit.price, of: subject, mark: prices.mark, index: index)
      {
        let isGivenAway = limit.side == .sell && limit.canBeTaken
        return Finding(limit: limit, remark: remark, verdict: isGivenAway ? .refusal : .warning)
      }
    }
    let order = "\(limit.side == .buy ? "buying" : "selling") \(subject) at \(limit.price.usdText)"
    if case .triggered(let level, _) = limit.use {
      guard let level else { return nil }
      prices.mark = level
      guard prices.isSlip(limit.price, for: limit.side) else { return nil }
      return Finding(limit: limit, remark: "\(order) is far from its trigger at \(level.usdText)", verdict: .warning)
    }
    guard prices.isFar(limit.price, for: limit.side) else { return nil }
    var verdict = Finding.Verdict.warning
    if prices.isSlip(limit.price, for: limit.side) {
      if case .resting(let quantity) = limit.use { verdict = .refusalUnlessFilled(quantity, prices) }
      if limit.use == .firm { verdict = .refusal }
    }
    return Finding(limit: limit, remark: "\(order) is far from the mark of \(prices.mark.usdText)", verdict: verdict)
  }

  private func decide(_ findings: [Finding]) throws(CommandFailure) -> [String] {
    if let harmful = findings.first(where: { !isHarmlessByBestPrice($0) }) { throw refusal(harmful.remark) }
    return findings.map(\.remark)
  }

  /// A combo also trades with the books of its legs, so only its best price counts.
  private func isHarmless(_ finding: Finding) async -> Bool {
    guard isHarmlessByBestPrice(finding) else { return false }
    guard case .refusalUnlessFilled(let quantity, let prices) = finding.verdict, quantity > 0,
      let instrument = finding.limit.instrument, !instrument.isCombo,
      let book = await read(RequestPath("books", name(instrument)).with("depth", "100"))
    else { return true }
    let side = finding.limit.side
    var missing = quantity
    for level in book[side == .buy ? "asks" : "bids"]?.array ?? [] {
      guard missing > 0, let price = level.price("price"), !prices.isFar(price, for: side) else { break }
      missing -= max(0, level["quantity"]?.string.flatMap { Decimal.parse($0, scale: Decimal.quantityScale) } ?? 0)
    }
    return missing <= 0
  }

  private func isHarmlessByBestPrice(_ finding: Finding) -> Bool {
    switch finding.verdict {
    case .warning: return true
    case .refusal: return false
    case .refusalUnlessFilled(_, let prices):
      let side = finding.limit.side
      let listing = finding.limit.instrument.flatMap(listing)
      guard let best = side == .buy ? listing?.bestAsk : listing?.bestBid else { return false }
      return !prices.isFar(best, for: side)
    }
  }

  private func refusal(_ remark: String, advice: String = "give the price in USD per contract") -> CommandFailure {
    CommandFailure(.failed, "nothing was signed: \(remark)", hint: "\(advice), or \(override)")
  }

  // MARK: Volatility orders

  private static func volatilityOrders(in actions: [Action]) -> [VolatilityOrder] {
    actions.compactMap { if case .placeInVolatility(let order) = $0 { order } else { nil } }
  }

  private func findings(_ orders: [VolatilityOrder]) -> [(remark: String, isRefused: Bool)] {
    let marks = memory.withLock { $0.volatilities }
    return orders.compactMap { marks?.finding($0, named: name($0.order.instrument)) }
  }

  private func decide(_ orders: [VolatilityOrder]) throws(CommandFailure) -> [String] {
    let found = findings(orders)
    if let slip = found.first(where: \.isRefused) { throw refusal(slip.remark, advice: "write 65% as 0.65 or 65%") }
    return found.map(\.remark)
  }

  private func readVolatilities(notOlderThan span: Duration) async {
    if let readAt = memory.withLock({ $0.volatilities?.readAt }), readAt >= .now - span { return }
    let marks = MarkedVolatilities(await read(RequestPath("oracle")))
    memory.withLock { $0.volatilities = marks }
  }

  // MARK: Remembering

  private func name(_ instrument: InstrumentID) -> String {
    InstrumentName.format(instrument, underlyings: terms.underlyings)
  }

  private func listing(_ instrument: InstrumentID) -> MarketMemory.Listing? {
    listing(name(instrument), isCombo: instrument.isCombo)
  }

  private func listing(_ name: String, isCombo: Bool) -> MarketMemory.Listing? {
    // The reads of one check take time, and must not outdate what it has just found recent enough.
    let oldest = ContinuousClock.now - (Self.memorySpan + Self.patience * 3)
    return memory.withLock { (isCombo ? $0.combos : $0.contracts).listing(name, since: oldest) }
  }

  private func prices(of instrument: InstrumentID) -> MarkedPrices? {
    guard let found = listing(instrument) else { return nil }
    guard instrument.isCombo else { return found.prices }
    return MarkedPrices(legs: found.legs.map { ($0.ratio, listing($0.name, isCombo: false)?.prices) })
  }

  private func readMarks(for limits: [PriceLimit], notOlderThan span: Duration) async {
    let oldest = ContinuousClock.now - span
    let instruments = Set(limits.flatMap(\.legs).map(\.instrument))
    let combos = Set(instruments.filter(\.isCombo).map(name))
    if !unknown(combos, areCombos: true, since: oldest).isEmpty { await readList(isCombos: true, wanted: combos) }
    let legs = combos.flatMap { listing($0, isCombo: true)?.legs.map(\.name) ?? [] }
    let contracts = Set(instruments.filter { !$0.isCombo }.map(name) + legs)
    let missing = unknown(contracts, areCombos: false, since: oldest)
    guard let first = missing.first else { return }
    guard missing.count == 1 else { return await readList(isCombos: false, wanted: contracts) }
    let document = await read(RequestPath("instruments", first))?["instrument"]
    memory.withLock { $0.contracts.note(document, of: first) }
  }

  /// One that a recent list lacks may have been listed since.
  private func unknown(_ names: Set<String>, areCombos: Bool, since oldest: ContinuousClock.Instant) -> Set<String> {
    memory.withLock { known in
      let list = areCombos ? known.combos : known.contracts
      return names.filter { !list.has($0) || !list.knows($0, since: oldest) }
    }
  }

  private func readList(isCombos: Bool, unlessSince oldest: ContinuousClock.Instant) async {
    let isRecent = memory.withLock { (isCombos ? $0.combos : $0.contracts).knows(nil, since: oldest) }
    if !isRecent { await readList(isCombos: isCombos, wanted: []) }
  }

  private func readList(isCombos: Bool, wanted: Set<String>) async {
    let path = isCombos ? "combos" : "instruments"
    let documents = await read(RequestPath(path))?[path]?.array ?? []
    var list = MarketMemory.List()
    list.noteAll(documents, wanted: wanted)
    memory.withLock { [list] in if isCombos { $0.combos = list } else { $0.contracts = list } }
  }

  private func readOrders(of account: AccountID) async {
    guard let document = await read(RequestPath("accounts", account.hex)) else { return }
    note(document, of: account)
  }

  private func read(_ path: RequestPath) async -> JSONValue? {
    try? await api.read(path.with("consistency", "local"), timeout: Self.patience)
  }
}
