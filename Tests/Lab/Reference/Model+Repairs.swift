// How a holder gets its former risk back after a tear-up: STOP-16.
//
// Every loss is summed anew from whole portfolios. The model has no work limits, so only a doubted price makes a repair wait.

import Clearing
import Primitives

typealias Lots = [InstrumentID: Quantity]

/// One holder's tear-ups in one underlying.
struct TearUps {
  var former: Lots = [:]
  var taken: Lots = [:]
  var traded: Lots = [:]
  var left: Lots = [:]
  /// In millionths of the tolerance.
  var earlierExcess: [RepairScenario: Int128] = [:]
  var cost: Int128 = 0
  var time: Timestamp = 0
  var triedAt: Height = 0
}

/// A scenario in which either everything moves or only one expiry. With a strike, that expiry settles there.
struct RepairScenario: Hashable {
  let slot: Int
  var expiry: Timestamp?
  var strike: Price?
}

extension Model {
  private typealias Scenario = RepairScenario
  private typealias Excesses = [Scenario: Int128]
  /// Whether a fill is cheap enough, after what the repairs have cost so far.
  private typealias Limit = (Order, _ spent: Int128) -> Bool
  /// Who is repaired, in which underlying.
  private typealias Place = (holder: AccountID, underlying: UnderlyingID)

  private subscript(place: Place) -> TearUps {
    get { state.tearUps[place.holder]?[place.underlying] ?? TearUps() }
    set {
      let isKept = !newValue.former.isEmpty || !newValue.earlierExcess.isEmpty || newValue.cost > 0
      state.tearUps[place.holder, default: [:]][place.underlying] = isKept ? newValue : nil
    }
  }

  private func unexpired(_ lots: Lots) -> Lots { lots.filter { state.instruments[$0.key]?.state.isOver == false } }

  private func lots(_ place: Place) -> Lots {
    unexpired((state.positions[place.holder] ?? [:]).mapValues(\.quantity)).filter {
      $0.key.underlying == place.underlying
    }
  }

  private func plus(_ lots: Lots, _ more: Lots) -> Lots {
    lots.merging(more, uniquingKeysWith: +).filter { $0.value != 0 }
  }

  private func minus(_ lots: Lots, _ less: Lots) -> Lots { plus(lots, less.mapValues { -$0 }) }

  /// The lots that tear-ups and the repair have taken.
  private func missing(_ record: TearUps) -> Lots { unexpired(minus(record.taken, record.traded)) }

  private func isTrusted(_ id: InstrumentID) -> Bool { !isStepOpen(id) && !hasPendingSmile(id) && !isCarriedOption(id) }

  private func tolerance(_ holder: AccountID) -> Int128 { max(0, equity(held(by: holder))) / 100 }

  // MARK: The excess

  /// Each expiry settles at the strikes of its sixteen largest long options within the price range.
  private func settlements(for lots: Lots) -> Set<Scenario> {
    func isInRange(_ id: InstrumentID) -> Bool {
      let index = Int128(state.feeds[Series(underlying: id.underlying)]?.price ?? 0)
      return abs(Int128(Terms(id)?.strike ?? 0) - index) * 1_000_000 <= index * Int128(priceRange(id.underlying))
    }
    let longs = lots.filter { $0.value > 0 && $0.key.kind != .future && isInRange($0.key) }.map {
      (expiry: $0.key.series.expiry, rank: -$0.value, strike: Terms($0.key)?.strike ?? 0)
    }
    let largest = Dictionary(grouping: longs, by: \.expiry).values.flatMap { $0.sorted(by: <).prefix(16) }
    return Set(largest.map { Scenario(slot: 40, expiry: $0.expiry, strike: $0.strike) })
  }

  private func losses(_ lots: Lots, _ settlements: Set<Scenario>) -> [Scenario: Int128] {
    var losses: [Scenario: Int128] = [:]
    for (id, quantity) in lots {
      for scenario in settlements where scenario.expiry == id.series.expiry {
        losses[scenario, default: 0] -= Int128(quantity) * (Int128(payoff(id, scenario.strike ?? 0)) - mark(id))
      }
      for (slot, change) in (state.values[id]?.changes ?? []).enumerated() {
        losses[Scenario(slot: slot), default: 0] -= Int128(quantity) * Int128(change)
        guard [10, 12, 14, 16].contains(slot) else { continue }
        losses[Scenario(slot: slot, expiry: id.series.expiry), default: 0] -= Int128(quantity) * Int128(change)
      }
    }
    return losses
  }

  /// For any portfolio, by how much it loses more in each scenario than is allowed there, or than nothing.
  private func excesses(over allowed: [Scenario: Int128], _ settlements: Set<Scenario>) -> (Lots) -> Excesses {
    { lots in
      var excesses: Excesses = [:]
      for (scenario, loss) in losses(lots, settlements) {
        let limit = max(0, allowed[scenario, default: 0])
        if loss > limit { excesses[scenario] = loss - limit }
      }
      return excesses
    }
  }

  /// The holder may lose what it could before, or what it would lose unrepaired less what the tear-ups have caused of that.
  private func excesses(of lots: Lots, _ record: TearUps, _ holder: AccountID) -> (Lots) -> Excesses {
    let earlier = record.earlierExcess.mapValues { -$0 * tolerance(holder) / 1_000_000 }
    let settlements = settlements(for: lots)
    func allowed(_ lots: Lots) -> [Scenario: Int128] {
      losses(unexpired(lots), settlements).merging(earlier, uniquingKeysWith: +)
    }
    let unrepaired = unexpired(minus(lots, record.traded))
    var inherited: Lots = [:]
    for (id, quantity) in unrepaired { inherited[id] = [0, quantity, record.left[id] ?? 0].sorted()[1] }
    let caused = excesses(over: allowed(plus(inherited, record.taken)), settlements)(inherited)
    let chosen = losses(unrepaired, settlements).merging(caused, uniquingKeysWith: -)
    return excesses(over: allowed(record.former).merging(chosen, uniquingKeysWith: max), settlements)
  }

  /// The record, without its lots if the excess is tolerable.
  private func settled(_ record: TearUps, _ place: Place) -> TearUps {
    let (excesses, tolerance) = (excesses(of: lots(place), record, place.holder)(lots(place)), tolerance(place.holder))
    guard excesses.values.allSatisfy({ $0 <= tolerance }) else { return record }
    let shares = excesses.mapValues { $0 * 1_000_000 / tolerance }
    return TearUps(earlierExcess: shares.filter { $0.value > 0 }, cost: record.cost, time: record.time)
  }

  /// STOP-6: whether a holder is asked last for these signed lots of its own.
  func wouldWait(_ holder: AccountID, losing quantity: Quantity, of id: InstrumentID) -> Bool {
    let now = lots((holder, id.underlying))
    guard !now.keys.allSatisfy(isTrusted) else { return false }
    return excesses(over: losses(now, []), [])(plus(now, [id: -quantity])).count > 0
  }

  // MARK: The record

  /// Records what a holder has lost in a turn, and returns whether it needs a repair.
  mutating func noteTearUps(of lost: Lots, from holder: AccountID) -> Bool {
    var needsRepair = false
    for underlying in Set(lost.keys.map(\.underlying)) {
      let place = (holder, underlying)
      let lost = lost.filter { $0.key.underlying == underlying }
      var record = self[place]
      if record.former.isEmpty { record.former = plus(lots(place), lost) }
      (record.taken, record.traded) = (plus(unexpired(record.taken), lost), unexpired(record.traded))
      (record.left, record.time, record.triedAt) = (minus(lots(place), record.traded), state.timestamp, 0)
      self[place] = settled(record, place)
      if !self[place].former.isEmpty {
        needsRepair = true
      } else if !self[place].earlierExcess.isEmpty {
        reach(.excessTolerated)
      }
    }
    return needsRepair
  }

  /// With new prices: forgets the excesses of a day ago, and returns the holders that wait, the longest waiting first.
  mutating func waitingRepairs() -> [AccountID] {
    guard hasNewRounds else { return [] }
    let dayAgo = state.timestamp - 86_400 * Self.second
    state.tearUps = state.tearUps.mapValues { $0.filter { !$0.value.former.isEmpty || $0.value.time > dayAgo } }
    let open = inOrder(state.tearUps.keys).flatMap { holder in
      (state.tearUps[holder] ?? [:]).values.filter { !$0.former.isEmpty }.map { (holder, $0.triedAt) }
    }
    return open.sorted { $0.1 < $1.1 }.map(\.0)
  }

  // MARK: The turn

  mutating func repair(_ holder: AccountID, _ queues: inout Queues) {
    for underlying in (state.tearUps[holder] ?? [:]).keys.sorted() {
      let place = (holder, underlying)
      let record = self[place]
      guard !record.former.isEmpty, record.triedAt == 0 || hasNewRounds && record.triedAt < state.height else {
        continue
      }
      self[place].triedAt = state.height
      self[place].traded = unexpired(record.traded)
      self[place] = owesWaterfall(holder) ? TearUps(cost: record.cost, time: record.time) : settled(self[place], place)
      guard !self[place].former.isEmpty else { continue }

      let (firm, firstEvent, wasInBreach) = (firm(holder), state.nextEvent, isInBreachDuringBacklog(holder))
      let isCheap = priceLimit(firm)
      var latest = self[place]
      putBackFutures(place, firm, &latest, isCheap, since: firstEvent)
      for (id, quantity) in closings(place, latest).sorted(by: { $0.key < $1.key }) {
        let before = state.position(holder, id).quantity
        let unsold = offer(quantity, of: id, firm, isCheap, &latest, since: firstEvent)
        if unsold != quantity { reach(.repairSold) }
        if unsold != 0 { tearUp(abs(unsold), of: id, holder, &queues) }
        latest.traded = plus(latest.traded, [id: state.position(holder, id).quantity - before])
        reach(record.triedAt == 0 ? .riskRestored : .repairResumed)
      }
      self[place] = settled(latest, place)
      if !self[place].former.isEmpty { reach(.repairWaits) }
      if !self[place].former.isEmpty, lots(place).keys.contains(where: isCarriedOption) { reach(carry: .hedgeLeftOpen) }
      guard state.nextEvent > firstEvent else { continue }
      queues.repaired.insert(holder)
      _ = isHit(holder, wasInBreach: wasInBreach)
      if state.liquidations[holder]?.stage ?? .warned == .warned { state.emit(.liquidationEnded(account: holder)) }
    }
  }

  /// A turn's sales count as trades of the open repairs. Returns whether a doubted leg was among them, or none is left.
  mutating func resumeRepairs(of holder: AccountID, whoHeld before: Lots) -> Bool {
    var isDue = false
    for (underlying, record) in state.tearUps[holder] ?? [:] where !record.former.isEmpty {
      let place = (holder, underlying)
      let sold = plus(lots(place), unexpired(before).filter { $0.key.underlying == underlying }.mapValues { -$0 })
      guard sold.values.contains(where: { $0 != 0 }) else { continue }
      self[place].traded = plus(record.traded, sold)
      guard !sold.keys.allSatisfy(isTrusted) || lots(place).keys.allSatisfy(isTrusted) else { continue }
      self[place].triedAt = 0
      isDue = true
    }
    return isDue
  }

  /// A lot may cost 1 % of its risk, and all repairs together 1 % of the equity.
  private func priceLimit(_ firm: Firm) -> Limit {
    { fill, spent in
      let risk = Int128((state.values[fill.instrument]?.changes ?? []).map(abs).reduce(1, max))
      return -edge(fill.part(1)) * 100 <= risk && -edge(fill) <= max(0, means(firm) / 100 - spent)
    }
  }

  private mutating func putBackFutures(
    _ place: Place, _ firm: Firm, _ record: inout TearUps, _ isCheap: Limit, since firstEvent: UInt64
  ) {
    guard !lots(place).keys.allSatisfy(isTrusted) else { return }
    for (id, taken) in missing(record).sorted(by: { $0.key < $1.key }) where id.kind == .future {
      guard isTrusted(id), tradesFreely(id), gross(portfolio(firm.id)) + abs(taken) <= 1_000_000_000,
        let fill = bestFill(for: order(taken, of: id, firm.id), isUrgent: true), isCheap(fill, record.cost)
      else { continue }
      let now = lots(place)
      let best = bestTrade(upTo: taken, of: id, beside: now, excesses(of: now, record, firm.id))
      guard isWorthwhile(squares(excesses(of: now, record, firm.id)(now)) - best.squares, firm.id) else { continue }
      let (old, new) = (cover(firm), cover(firm, after: order(best.lots, of: id, firm.id)))
      guard new.maintenance <= old.maintenance, new.uncovered <= old.uncovered else { continue }
      let unfilled = offer(best.lots, of: id, firm, isCheap, &record, since: firstEvent)
      record.traded = plus(record.traded, [id: best.lots - unfilled])
      reach(.futuresPutBack)
    }
  }

  private func order(_ quantity: Quantity, of id: InstrumentID, _ holder: AccountID) -> Order {
    var order = closing(abs(quantity), of: id, holder)
    order.side = quantity > 0 ? .buy : .sell
    return order
  }

  /// Returns the signed lots that the book has not taken. The first offer of a repair is announced.
  private mutating func offer(
    _ quantity: Quantity, of id: InstrumentID, _ firm: Firm, _ isCheap: Limit, _ record: inout TearUps,
    since firstEvent: UInt64
  ) -> Quantity {
    if state.nextEvent == firstEvent { announce(.tearUp, firm) }
    var (left, sale) = (quantity, sale(firm, .victim))
    while let best = bestFill(for: order(left, of: id, firm.id), isUrgent: true),
      isCheap(best, record.cost + sale.spent)
    {
      left -= quantity.signum() * force(best, &sale)
    }
    record.cost += sale.spent
    return left
  }

  // MARK: The plan

  private func squares(_ excesses: Excesses) -> Int128 {
    excesses.values.reduce(0) { $0 + min($1, 1 << 56) * min($1, 1 << 56) }
  }

  private func isWorthwhile(_ improvement: Int128, _ holder: AccountID) -> Bool {
    improvement > (tolerance(holder) / 4) * (tolerance(holder) / 4)
  }

  /// The most of these signed lots of which the last still lowers the sum of squares, and that sum.
  private func bestTrade(upTo most: Quantity, of id: InstrumentID, beside others: Lots, _ excesses: (Lots) -> Excesses)
    -> (lots: Quantity, squares: Int128)
  {
    func quantity(_ steps: Int64) -> Quantity { most.signum() * min(abs(most), steps * lot(id)) }
    func sum(_ steps: Int64) -> Int128 { squares(excesses(plus(others, [id: quantity(steps)]))) }
    let end = (abs(most) + lot(id) - 1) / lot(id)
    let steps = sum(1) < sum(0) ? Self.last(from: 1, to: end) { sum($0) < sum($0 - 1) } : 0
    return (quantity(steps), sum(steps))
  }

  /// The signed lots that the repair closes: single legs in up to sixteen steps, and then the least share that suffices.
  private func closings(_ place: Place, _ record: TearUps) -> Lots {
    let now = lots(place)
    let excesses = excesses(of: now, record, place.holder)
    func isTolerable(_ plan: Lots) -> Bool {
      excesses(plus(now, plan)).values.allSatisfy { $0 <= tolerance(place.holder) }
    }
    guard !isTolerable([:]) else { return [:] }
    let closable = now.filter { isTrusted($0.key) }
    var plan: Lots = [:]
    for _ in 0..<16 {
      let choices = closable.map { id, quantity in
        (id: id, trade: bestTrade(upTo: -quantity, of: id, beside: plus(now, plan.filter { $0.key != id }), excesses))
      }
      let best = choices.min {
        ($0.trade.squares, abs($0.trade.lots), $0.id) < ($1.trade.squares, abs($1.trade.lots), $1.id)
      }
      guard let best, isWorthwhile(squares(excesses(plus(now, plan))) - best.trade.squares, place.holder) else { break }
      plan[best.id] = best.trade.lots
    }
    func withShare(_ share: Int64) -> Lots {
      var more: Lots = [:]
      for (id, quantity) in plus(closable, plan) {
        more[id] = -quantity.signum() * wholeLots(up6(Int128(abs(quantity)) * Int128(share)), id, quantity)
      }
      return plus(plan, more)
    }
    guard !isTolerable(plan), isTolerable(withShare(1_000_000)) else { return withShare(0) }
    return withShare(Self.last(from: 0, to: 1_000_000) { !isTolerable(withShare($0)) } + 1)
  }
}
