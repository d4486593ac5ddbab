// Catches a mistyped price before it is signed. The command and the Swift library use it, and the Python package has its twin.
// Tests/EndToEnd/guards.json says what all three must do.
//
// A mistyped price is far from the mark, so a mark that is a minute old is enough to suspect it. The guard therefore remembers
// marks, and ordinary orders cost no request. Only a fresh mark can refuse a price. If the node does not answer, the old
// marks still warn, and everything is sent: the guard must never keep a trader from a market that works.
//
// Only a strict check refuses. Any other turns the same findings into warnings, because programs that are older than the guard
// must keep working. It also leaves out the reads that only a refusal needs.

import APIModel
public import ClearingModel
public import Platform
public import Primitives
import Synchronization

public final class PriceGuard: Sendable {
  private struct Finding {
    enum Verdict {
      case warning
      /// Only for a sale at a price in coin, and only with `isStrictOnCoinPrices`.
      case refusal
      /// A refusal, unless the book shows this very price.
      case refusalUnlessShown
      /// The same, or unless the book fills this quantity near the mark. The limit was then only a way to trade at once.
      case refusalUnlessFilled(Quantity, MarkedPrices)
    }

    let limit: PriceLimit
    let remark: String
    let verdict: Verdict

    /// Whether it is refused even if the check is not strict.
    var isAlwaysRefused: Bool { if case .refusal = verdict { true } else { false } }
  }

  private static let memorySpan: Duration = .seconds(60)
  private static let freshSpan: Duration = .seconds(1)
  private static let patience: Duration = .seconds(2)

  private let api: NodeAPI
  private let terms: NetworkTerms
  /// How the caller overrides a refusal, as the end of a sentence.
  private let override: String
  /// Whether an unsealed sale at a price in coin is refused by every check, even if it is reduce-only or somebody bids that
  /// price. The command has always done so.
  private let isStrictOnCoinPrices: Bool
  private let memory: Mutex<MarketMemory> = Mutex(MarketMemory())

  public init(api: NodeAPI, terms: NetworkTerms, override: String, isStrictOnCoinPrices: Bool = false) {
    self.api = api
    self.terms = terms
    self.override = override
    self.isStrictOnCoinPrices = isStrictOnCoinPrices
  }

  /// Throws for a price that must not be signed, and returns the warnings about others.
  ///
  /// A repetition of a signed `clientID` is not checked. Its first attempt may have executed and emptied the book, and the
  /// caller must get that receipt.
  public func check(_ actions: [Action], of account: AccountID, clientID: UInt64?, isSealed: Bool, isStrict: Bool)
    async throws(CommandFailure) -> [String]
  {
    if let clientID, memory.withLock({ $0.clientIDs.contains(clientID, of: account) }) { return [] }
    let freshFrom = ContinuousClock.now - Self.freshSpan
    do throws(CommandFailure) {
      var warnings = swappedSides(in: actions)
      if isStrict, let remark = warnings.first { throw refusal(remark, advice: "swap them") }
      if isSealed {
        warnings += try await checkSealed(actions, of: account, isStrict: isStrict, freshFrom: freshFrom)
      } else {
        let orders = Self.volatilityOrders(in: actions)
        warnings += try await checkVolatilities(orders, isStrict: isStrict, freshFrom: freshFrom)
        warnings += try await checkLimits(actions, of: account, isStrict: isStrict, freshFrom: freshFrom)
      }
      return warnings
    } catch {
      guard clientID != nil || actions.flatMap(Self.orders).contains(where: { $0.clientID != nil }) else { throw error }
      var failure = error
      failure.message += "; an earlier attempt with this client ID is not affected, and may have executed"
      throw failure
    }
  }

  /// It reads the list of all contracts, so that the node does not learn which are quoted.
  public func check(_ quote: FirmQuote, isStrict: Bool) async throws(CommandFailure) -> [String] {
    let freshFrom = ContinuousClock.now - Self.freshSpan
    await readList(isCombos: false, unlessSince: freshFrom)
    let found: [Finding] = findings([PriceLimit(quote, isTaken: false)])
    guard isStrict || found.contains(where: \.isAlwaysRefused) else { return found.map(\.remark) }
    return try decide(found, freshFrom: freshFrom)
  }

  private func checkLimits(
    _ actions: [Action], of account: AccountID, isStrict: Bool, freshFrom: ContinuousClock.Instant
  ) async throws(CommandFailure) -> [String] {
    let amendments = actions.compactMap { if case .amend(let amendment) = $0 { amendment } else { nil } }
    let knowsOrders = memory.withLock { known in amendments.allSatisfy { known.order($0.order, of: account) != nil } }
    if !knowsOrders { await readOrders(of: account) }
    var limits = limits(in: actions, of: account)
    await readMarks(for: limits, unlessSince: .now - Self.memorySpan)
    guard !findings(limits).isEmpty else { return [] }

    // Another program may have amended the order, or reused its client ID.
    if isStrict, knowsOrders, !amendments.isEmpty { await readOrders(of: account) }
    limits = self.limits(in: actions, of: account)
    await readMarks(for: limits, unlessSince: freshFrom)
    let found: [Finding] = findings(limits)
    for finding in found where isStrict || finding.isAlwaysRefused {
      if await isRefusedByBook(finding, freshFrom: freshFrom) { throw refusal(finding.remark) }
    }
    return found.map(\.remark)
  }

  /// SEAL-2: no request names an instrument or an account. It reads all marks once a minute, and again before it refuses.
  private func checkSealed(
    _ actions: [Action], of account: AccountID, isStrict: Bool, freshFrom: ContinuousClock.Instant
  ) async throws(CommandFailure) -> [String] {
    let orders = Self.volatilityOrders(in: actions)
    let limits = limits(in: actions, of: account)
    await readAllMarks(unlessSince: .now - Self.memorySpan)
    guard isStrict else {
      let remarks: [String] = findings(orders).map(\.remark)
      return remarks + findings(limits).map(\.remark)
    }
    if findings(orders).contains(where: \.isRefused) || findings(limits).contains(where: isRefusedByBestPrices) {
      await readAllMarks(unlessSince: freshFrom)
    }
    let warnings = try decide(orders, freshFrom: freshFrom)
    return warnings + (try decide(findings(limits), freshFrom: freshFrom))
  }

  /// Learns that a transaction with this client ID may reach the network.
  public func noteSigned(clientID: UInt64, of account: AccountID) {
    memory.withLock { $0.clientIDs.insert(clientID, of: account) }
  }

  /// Learns the orders in the receipt of these actions, so that amending them costs no request.
  public func note(_ receipt: JSONValue, of actions: [Action], by account: AccountID) {
    let mayBeReduceOnly = actions.flatMap(Self.orders).contains(where: \.reduceOnly)
    memory.withLock { $0.noteOrders(receipt["orders"]?.array ?? [], of: account, mayBeReduceOnly: mayBeReduceOnly) }
  }

  // MARK: Deciding

  private func limits(in actions: [Action], of account: AccountID) -> [PriceLimit] {
    actions.flatMap { action -> [PriceLimit] in
      guard case .amend(let amendment) = action else { return PriceLimit.all(in: action) }
      guard let order = memory.withLock({ $0.order(amendment.order, of: account) }), order.price != amendment.price,
        let instrument = InstrumentName.parse(order.instrument, underlyings: terms.underlyings)
      else { return [] }
      // A total is an upper bound of what the order can still take.
      let quantity = amendment.quantity > 0 ? amendment.quantity : order.remaining
      let use = PriceLimit.Use.resting(taking: quantity)
      return [PriceLimit(instrument, order.side, amendment.price, use, isReduceOnly: order.isReduceOnly)]
    }
  }

  private static func orders(in action: Action) -> [PlaceOrder] {
    switch action {
    case .place(let order): [order]
    case .placeInVolatility(let wanted): [wanted.order]
    case .trigger(let trigger): [trigger.order]
    case .linked(let linked): (linked.order.map { [$0] } ?? []) + linked.triggers.map(\.order)
    default: []
    }
  }

  /// The network would place the high bid, and reject only the ask.
  private func swappedSides(in actions: [Action]) -> [String] {
    var remarks: [String] = []
    for case .quote(let quotes) in actions {
      for quote in quotes where quote.bidQuantity > 0 && quote.askQuantity > 0 && quote.bidPrice > quote.askPrice {
        let prices = "\(quote.bidPrice.usdText), is above its ask, \(quote.askPrice.usdText)"
        remarks.append("the bid for \(name(quote.instrument)), \(prices)")
      }
    }
    return remarks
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
        return Finding(limit: limit, remark: remark, verdict: verdict(onCoinPrice: limit))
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
    // Somebody who is getting out of a position must not be held up.
    if prices.isSlip(limit.price, for: limit.side), !limit.isReduceOnly {
      if case .resting(let quantity) = limit.use { verdict = .refusalUnlessFilled(quantity, prices) }
      if limit.use == .firm { verdict = .refusalUnlessShown }
    }
    return Finding(limit: limit, remark: "\(order) is far from the mark of \(prices.mark.usdText)", verdict: verdict)
  }

  private func verdict(onCoinPrice limit: PriceLimit) -> Finding.Verdict {
    guard limit.side == .sell, limit.canBeTaken else { return .warning }
    if isStrictOnCoinPrices { return .refusal }
    return limit.isReduceOnly ? .warning : .refusalUnlessShown
  }

  private func decide(_ findings: [Finding], freshFrom: ContinuousClock.Instant) throws(CommandFailure) -> [String] {
    for finding in findings where hasMarks(for: finding.limit, since: freshFrom) && isRefusedByBestPrices(finding) {
      throw refusal(finding.remark)
    }
    return findings.map(\.remark)
  }

  /// A combo also trades with the books of its legs, so only its best prices count.
  private func isRefusedByBook(_ finding: Finding, freshFrom: ContinuousClock.Instant) async -> Bool {
    let limit = finding.limit
    guard hasMarks(for: limit, since: freshFrom) else { return false }
    switch finding.verdict {
    case .warning: return false
    case .refusal: return true
    case .refusalUnlessShown, .refusalUnlessFilled: break
    }
    guard let instrument = limit.instrument, !instrument.isCombo, !isShownByBestPrices(limit),
      let book = await read(RequestPath("books", name(instrument)).with("depth", "100"))
    else { return isRefusedByBestPrices(finding) }
    let levels = book[limit.side == .buy ? "asks" : "bids"]?.array ?? []
    if levels.contains(where: { $0.price("price") == limit.price }) { return false }
    if isRefusedByBestPrices(finding) { return true }
    guard case .refusalUnlessFilled(var missing, let prices) = finding.verdict else { return false }
    for level in levels {
      guard missing > 0, let price = level.price("price"), !prices.isFar(price, for: limit.side) else { break }
      missing -= max(0, level["quantity"]?.string.flatMap { Decimal.parse($0, scale: Decimal.quantityScale) } ?? 0)
    }
    return missing > 0
  }

  private func isRefusedByBestPrices(_ finding: Finding) -> Bool {
    let limit = finding.limit
    switch finding.verdict {
    case .warning: return false
    case .refusal: return true
    case .refusalUnlessShown: return !isShownByBestPrices(limit)
    case .refusalUnlessFilled(_, let prices):
      if isShownByBestPrices(limit) { return false }
      guard let best = limit.instrument.flatMap(listing)?.best(for: limit.side) else { return true }
      return prices.isFar(best, for: limit.side)
    }
  }

  /// Whether it takes the best offer at exactly its price, or goes no further than an order that waits on its own side.
  private func isShownByBestPrices(_ limit: PriceLimit) -> Bool {
    guard let listing = limit.instrument.flatMap(listing) else { return false }
    if listing.best(for: limit.side) == limit.price { return true }
    guard let rival = listing.best(for: limit.side.opposite) else { return false }
    return limit.side == .buy ? limit.price <= rival : limit.price >= rival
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

  private func checkVolatilities(_ orders: [VolatilityOrder], isStrict: Bool, freshFrom: ContinuousClock.Instant)
    async throws(CommandFailure) -> [String]
  {
    if !orders.isEmpty { await readVolatilities(unlessSince: .now - Self.memorySpan) }
    if !findings(orders).isEmpty { await readVolatilities(unlessSince: freshFrom) }
    guard isStrict else { return findings(orders).map(\.remark) }
    return try decide(orders, freshFrom: freshFrom)
  }

  private func decide(_ orders: [VolatilityOrder], freshFrom: ContinuousClock.Instant) throws(CommandFailure)
    -> [String]
  {
    let found = findings(orders)
    if hasVolatilities(since: freshFrom), let slip = found.first(where: \.isRefused) {
      throw refusal(slip.remark, advice: "write 65% as 0.65 or 65%")
    }
    return found.map(\.remark)
  }

  private func hasVolatilities(since oldest: ContinuousClock.Instant) -> Bool {
    memory.withLock { $0.volatilities?.readAt }.map { $0 >= oldest } ?? false
  }

  private func readVolatilities(unlessSince oldest: ContinuousClock.Instant) async {
    guard !hasVolatilities(since: oldest), let oracle = await read(RequestPath("oracle")) else { return }
    let marks = MarkedVolatilities(oracle)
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
    memory.withLock { (isCombo ? $0.combos : $0.contracts).listing(name) }
  }

  private func hasMarks(for limit: PriceLimit, since oldest: ContinuousClock.Instant) -> Bool {
    limit.legs.allSatisfy { leg in
      let legs = Set(listing(leg.instrument)?.legs.map(\.name) ?? [])
      return unknown([name(leg.instrument)], areCombos: leg.instrument.isCombo, since: oldest).isEmpty
        && unknown(legs, areCombos: false, since: oldest).isEmpty
    }
  }

  private func prices(of instrument: InstrumentID) -> MarkedPrices? {
    guard let found = listing(instrument) else { return nil }
    guard instrument.isCombo else { return found.prices }
    return MarkedPrices(legs: found.legs.map { ($0.ratio, listing($0.name, isCombo: false)?.prices) })
  }

  private func readMarks(for limits: [PriceLimit], unlessSince oldest: ContinuousClock.Instant) async {
    let instruments = Set(limits.flatMap(\.legs).map(\.instrument))
    let combos = Set(instruments.filter(\.isCombo).map(name))
    if !unknown(combos, areCombos: true, since: oldest).isEmpty { await readList(isCombos: true, wanted: combos) }
    let legs = combos.flatMap { listing($0, isCombo: true)?.legs.map(\.name) ?? [] }
    let contracts = Set(instruments.filter { !$0.isCombo }.map(name) + legs)
    let missing = unknown(contracts, areCombos: false, since: oldest)
    guard let first = missing.first else { return }
    guard missing.count == 1 else { return await readList(isCombos: false, wanted: contracts) }
    guard let document = await read(RequestPath("instruments", first))?["instrument"] else { return }
    memory.withLock { $0.contracts.note(document, of: first) }
  }

  /// One that a recent list lacks may have been listed since.
  private func unknown(_ names: Set<String>, areCombos: Bool, since oldest: ContinuousClock.Instant) -> Set<String> {
    memory.withLock { known in
      let list = areCombos ? known.combos : known.contracts
      return names.filter { !list.has($0) || !list.knows($0, since: oldest) }
    }
  }

  private func readAllMarks(unlessSince oldest: ContinuousClock.Instant) async {
    await readList(isCombos: false, unlessSince: oldest)
    await readList(isCombos: true, unlessSince: oldest)
    await readVolatilities(unlessSince: oldest)
  }

  private func readList(isCombos: Bool, unlessSince oldest: ContinuousClock.Instant) async {
    let isRecent = memory.withLock { (isCombos ? $0.combos : $0.contracts).knows(nil, since: oldest) }
    if !isRecent { await readList(isCombos: isCombos, wanted: []) }
  }

  private func readList(isCombos: Bool, wanted: Set<String>) async {
    let path = isCombos ? "combos" : "instruments"
    guard let documents = await read(RequestPath(path))?[path]?.array else { return }
    var list = MarketMemory.List()
    list.noteAll(documents, wanted: wanted)
    memory.withLock { [list] in if isCombos { $0.combos = list } else { $0.contracts = list } }
  }

  private func readOrders(of account: AccountID) async {
    guard let document = await read(RequestPath("accounts", account.hex)) else { return }
    memory.withLock { $0.noteOrders(document["orders"]?.array ?? [], of: account, mayBeReduceOnly: false) }
  }

  private func read(_ path: RequestPath) async -> JSONValue? {
    guard !memory.withLock({ $0.failures.isPaused(path.description) }) else { return nil }
    let start = ContinuousClock.now
    if let document = try? await api.read(path.with("consistency", "local"), timeout: Self.patience) { return document }
    let wasSlow = start.duration(to: .now) > Self.patience / 2
    memory.withLock { $0.failures.note(path.description, wasSlow: wasSlow) }
    return nil
  }
}
