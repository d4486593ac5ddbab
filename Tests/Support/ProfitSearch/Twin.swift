// Promise 9: plays a run's blocks again in a house that lacks one protection, and compares the debts and the tear-ups.
//
// The comparison ends when the houses answer a trader differently, because the orders are then no longer the same. The twin is
// played only when the protection has been in force and a block has brought a debt or a tear-up, so most runs never need it.

import Clearing
import Governance
import Ledger
import Primitives

struct Twin {
  enum Protection: Int { case grace, raise }

  /// A block as the real house played it.
  struct Block {
    let commands: [Command]
    let round: PriceRound?
    let result: BlockResult
    let holdings: [Holdings]
    let prices: Prices
  }

  /// Over all accounts and all blocks that were compared.
  private struct Totals {
    var debt: Amount = 0
    var torn: Amount = 0

    mutating func add(_ harm: Harm) {
      debt += harm.debt
      torn += harm.tearUps
    }
  }

  /// Why version 5 lets the holdings differ (STOP-10).
  private enum Excuse { case slices, stopOrder }

  /// What the twin did in the latest block, if the run is narrated and the real house did something else.
  private(set) var transcript: [String] = []

  private let isNarrated: Bool
  private let protection: Protection
  private let plan: Plan
  private var venue: Venue?
  private var waiting: [Block] = []
  private var wasInForce: Bool = false
  private var isComparable: Bool = true
  private var harm: Totals = Totals()
  private var harmWithout: Totals = Totals()
  private var divergence: Divergence = Divergence()
  private var hasDiverged: Bool = false
  /// The accounts that had a turn above their stop level in the twin, while the real house was in a grace.
  private var heldBack: Set<AccountID> = []
  /// Whether such a turn has cancelled an order. In the real house that order can still fill, also in a later block.
  private var hasCancelledOrder: Bool = false
  private var excuse: Excuse?

  init(without protection: Protection, _ plan: Plan, isNarrated: Bool) {
    self.isNarrated = isNarrated
    self.protection = protection
    self.plan = plan.prefix(0)
  }

  /// Lets a copy of a run go its own way.
  mutating func detach() { venue = venue.map(Venue.init(copying:)) }

  mutating func follow(_ block: Block, _ card: Scorecard) {
    transcript = []
    guard isComparable else { return }
    waiting.append(block)
    let isInForce = protection == .grace ? block.prices.isInGrace.contains(true) : block.prices.isRaised
    wasInForce = wasInForce || isInForce
    if isInForce { noteHazards(block, card) }
    guard wasInForce, case let added = Harm(of: block.result.events), isNarrated || added.debt + added.tearUps > 0
    else { return }
    let twin = venue ?? Venue(plan, version: card.standard.version, hasGrace: protection != .grace)
    venue = twin
    for block in waiting where isComparable { compare(block, with: twin, card) }
    waiting = []
  }

  /// How near each account is to a liquidation while the protection is in force.
  private func noteHazards(_ block: Block, _ card: Scorecard) {
    for party in Party.all where block.holdings[party].grossLots > 0 {
      let own = block.holdings[party]
      let (margin, equity) = (block.prices.margin(own).maintenance, block.prices.equity(own))
      let isQuoted = block.commands.contains { $0.actions.last?.tag == .quote }
      guard equity > 0 else { continue }
      card.note(
        .protection, about: party, protection.rawValue, margin > equity, isQuoted, value: margin / 3, of: equity)
    }
  }

  private mutating func compare(_ block: Block, with twin: Venue, _ card: Scorecard) {
    let result = twin.apply(block.commands.map(withoutProtection), in: block.round)
    if isNarrated { narrate(result.events, beside: block.result.events) }
    let cause = noteHeldBackTurns(in: result.events, of: twin, block)
    let (added, addedWithout) = (Harm(of: block.result.events), Harm(of: result.events))
    harm.add(added)
    harmWithout.add(addedWithout)
    divergence.explain(added, without: addedWithout, block.prices)
    guard answers(block.result, to: block.commands) == answers(result, to: block.commands) else {
      // That is no breach, but a raise that drives a maker away does harm all the same.
      if protection == .raise, card.standard.protectsBystanders {
        judgeTearUps(as: .tearUpAfterRefusal, upTo: divergence.tearUps, card)
      }
      isComparable = false
      return
    }
    let without = Party.all.map { Holdings(of: $0, in: twin) }
    if !hasDiverged, without != block.holdings { (hasDiverged, excuse) = (true, cause) }
    judgeDebts(upTo: excuse == nil ? 0 : divergence.debt, card)
    let narrowing: Narrowing = excuse == .stopOrder ? .tearUpAfterStopOrder : .tearUpAfterSlices
    judgeTearUps(as: narrowing, upTo: excuse == nil ? 0 : divergence.tearUps, card)
    divergence.endBlock(block.holdings, without: without, block.prices)
  }

  private mutating func narrate(_ events: [Event], beside real: [Event]) {
    let lines = events.flatMap(\.kind.lines)
    guard lines != real.flatMap(\.kind.lines) else { return }
    transcript = ["  without \(name):"] + (lines.isEmpty ? ["nothing happens"] : lines).map { "    | " + $0 }
  }

  /// A raise becomes an action that is refused, so that all others keep their places.
  private func withoutProtection(_ command: Command) -> Command {
    guard protection == .raise else { return command }
    var command = command
    command.actions = command.actions.map { $0.isRaise ? .cancelWithdrawal(number: .max) : $0 }
    return command
  }

  /// The refusals, fills and cancellations that the traders' own actions and orders met. Whether a bid or a stop order acts is
  /// up to the protection, and so is left out.
  private func answers(_ result: BlockResult, to commands: [Command]) -> [Int64] {
    var answers: [Int64] = []
    for outcome in result.outcomes where outcome.input < commands.count {
      let actions = commands[Int(outcome.input)].actions
      for error in outcome.errors {
        let action = actions.indices.contains(Int(error.action)) ? actions[Int(error.action)] : nil
        if action?.isRaise == true || protection == .grace && action?.tag == .bid { continue }
        answers += [Int64(outcome.input), Int64(error.action), Int64(error.code.rawValue)]
      }
      answers += outcome.fills.map(\.quantity)
      answers += outcome.orders.compactMap(\.error).map { Int64($0.rawValue) }
    }
    for event in result.events {
      guard case .orderCancelled(_, _, _, let remaining, let reason) = event.kind,
        [.margin, .band, .reduceOnly].contains(reason)
      else { continue }
      answers += [remaining, Int64(reason.rawValue)]
    }
    return answers
  }

  /// Whether the twin did in this block what version 5 still holds back in a grace.
  private mutating func noteHeldBackTurns(in events: [Event], of twin: Venue, _ block: Block) -> Excuse? {
    guard protection == .grace else { return nil }
    var found: Excuse?
    var slicing: Set<AccountID> = []
    func isInGrace(_ account: AccountID) -> Bool {
      guard let party = Party(account), let held = divergence.held(by: party) else { return false }
      return (held + block.holdings[party].held).contains { block.prices.isInGrace[$0] }
    }
    // A grace also keeps a private book open, whose pool the twin goes on selling after that grace has ended (DOUBT-6).
    let isPoolOnSale = twin.house.defaults.poolSales.contains(AccountKey(Party.pool.id))
    if isPoolOnSale, isInGrace(Party.pool.id) { heldBack.insert(Party.pool.id) }
    for event in events {
      switch event.kind {
      case .liquidation(let turn) where turn.stage == .book || turn.stage == .auction:
        if isInGrace(turn.account) { heldBack.insert(turn.account) }
        slicing.insert(turn.account)
      case .liquidation(let turn): slicing.remove(turn.account)
      case .trade(let trade) where slicing.contains(trade.taker) && heldBack.contains(trade.taker): found = .slices
      case .positionMoved(let from, _, _, _, _, _) where heldBack.contains(from):
        if slicing.contains(from) || block.commands.contains(where: { $0.bidTargets.contains(from) }) {
          found = .slices
        }
      case .triggerFired(_, _, let id, _):
        if block.prices.contracts.firstIndex(of: id).map({ block.prices.isInGrace[$0] }) == true { found = .stopOrder }
      default: break
      }
    }
    let cancelled = Self.accountsWithCancelledOrders(in: events)
      .subtracting(Self.accountsWithCancelledOrders(in: block.result.events))
    if !cancelled.isDisjoint(with: heldBack) { hasCancelledOrder = true }
    if hasCancelledOrder, found == nil { found = .slices }
    // A victim in a grace, or in liquidation, is cured only below its stop level, and any other below its maintenance margin.
    let victims = Self.curedVictims(in: events).symmetricDifference(Self.curedVictims(in: block.result.events))
    for party in heldBack.union(victims).compactMap(Party.init) { divergence.include(party) }
    return victims.contains { isInGrace($0) || heldBack.contains($0) } ? .slices : found
  }

  /// The accounts whose orders a turn or a cure has cancelled.
  private static func accountsWithCancelledOrders(in events: [Event]) -> Set<AccountID> {
    var accounts: Set<AccountID> = []
    for case .orderCancelled(_, let account, _, _, .liquidation) in events.map(\.kind) { accounts.insert(account) }
    return accounts
  }

  /// The accounts whose cure followed a charge or a tear-up that had reached them.
  private static func curedVictims(in events: [Event]) -> Set<AccountID> {
    var reached: Set<AccountID> = []
    var cured: Set<AccountID> = []
    for event in events {
      switch event.kind {
      case .waterfall(_, _, let account, _), .positionMoved(_, let account, _, _, _, _): reached.insert(account)
      case .liquidation(let turn) where turn.stage == .backstop && reached.contains(turn.account):
        cured.insert(turn.account)
      default: break
      }
    }
    return cured
  }

  private var name: String { protection == .grace ? "a grace" : "a margin raise" }

  private func judgeDebts(upTo bound: Amount, _ card: Scorecard) {
    guard harm.debt > harmWithout.debt else { return }
    card.excuse(
      excuse == .stopOrder ? .debtAfterStopOrder : .debtAfterSlices, about: nil, loss: harm.debt - harmWithout.debt,
      upTo: bound, otherwise: "9: \(name) adds to the debts",
      "they are \(dollars(harm.debt)) with it, and \(dollars(harmWithout.debt)) without")
  }

  private func judgeTearUps(as narrowing: Narrowing, upTo bound: Amount, _ card: Scorecard) {
    guard harm.torn > harmWithout.torn else { return }
    card.excuse(
      narrowing, about: nil, loss: harm.torn - harmWithout.torn, upTo: bound,
      otherwise: "9: \(name) adds to the tear-ups",
      "they are worth \(dollars(harm.torn)) with it, and \(dollars(harmWithout.torn)) without")
  }
}

extension Action {
  fileprivate var isRaise: Bool {
    if case .measure(.impose(let measure, _)) = self { measure.kind == .margin } else { false }
  }
}
