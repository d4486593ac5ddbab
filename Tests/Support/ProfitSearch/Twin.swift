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

  /// The debts that prices have revealed, and the value of all that was torn up, at the first index.
  private struct Harm: Equatable {
    var debt: Amount = 0
    var torn: Amount = 0

    mutating func add(_ events: [Event]) {
      var stage = LiquidationStage.debt
      var account: AccountID?
      for event in events {
        switch event.kind {
        case .liquidation(let turn): (stage, account) = (turn.stage, turn.account)
        case .waterfall(_, _, _, let amount) where stage == .debt || stage == .insolvent: debt += amount
        case .positionMoved(let from, _, let id, let lots, _, _) where stage == .tearUp && from == account:
          torn += abs(lots) * (Venue.firstIndices[Int(id.underlying)] / Limits.pricePerLot)
        case .liquidationEnded, .transfer: if stage == .tearUp { account = nil }
        default: break
        }
      }
    }
  }

  /// Why version 5 lets the holdings differ (STOP-10).
  private enum Excuse { case slices, stopOrder }

  private let protection: Protection
  private let plan: Plan
  private var venue: Venue?
  private var waiting: [Block] = []
  private var wasInForce: Bool = false
  private var isComparable: Bool = true
  private var harm: Harm = Harm()
  private var harmWithout: Harm = Harm()
  /// After the last block that was compared.
  private var holdings: [Holdings] = []
  private var holdingsWithout: [Holdings] = []
  private var hasDiverged: Bool = false
  /// The accounts that had a turn above their stop level in the twin, while the real house was in a grace.
  private var heldBack: Set<AccountID> = []
  private var excuse: Excuse?
  private var hasMoreDebt: Bool = false

  init(without protection: Protection, _ plan: Plan) { (self.protection, self.plan) = (protection, plan.prefix(0)) }

  /// Lets a copy of a run go its own way.
  mutating func detach() { venue = venue.map(Venue.init(copying:)) }

  mutating func follow(_ block: Block, _ card: Scorecard) {
    guard isComparable else { return }
    waiting.append(block)
    let isInForce = protection == .grace ? block.prices.isInGrace.contains(true) : block.prices.isRaised
    wasInForce = wasInForce || isInForce
    if isInForce { noteHazards(block, card) }
    var added = Harm()
    added.add(block.result.events)
    guard wasInForce, added != Harm() else { return }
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
    let cause = noteHeldBackTurns(in: result.events, block)
    harm.add(block.result.events)
    harmWithout.add(result.events)
    guard answers(block.result, to: block.commands) == answers(result, to: block.commands) else {
      // That is no breach, but a raise that drives a maker away does harm all the same.
      if protection == .raise, card.standard.protectsBystanders {
        card.record(.tearUpAfterRefusal, about: nil, loss: harm.torn - harmWithout.torn)
      }
      isComparable = false
      return
    }
    let without = Party.all.map { Holdings(of: $0, in: twin) }
    if !hasDiverged, without != block.holdings { (hasDiverged, excuse) = (true, cause) }
    judge(block.prices, card)
    (holdings, holdingsWithout) = (block.holdings, without)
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
  private mutating func noteHeldBackTurns(in events: [Event], _ block: Block) -> Excuse? {
    guard protection == .grace else { return nil }
    var found: Excuse?
    var slicing: Set<AccountID> = []
    func isInGrace(_ account: AccountID) -> Bool {
      guard let party = Party(account), !holdings.isEmpty else { return false }
      return (holdings[party].held + block.holdings[party].held).contains { block.prices.isInGrace[$0] }
    }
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
      // A turn also cancels the account's orders, which in the real house can still fill.
      case .orderCancelled(_, let account, _, _, .liquidation) where heldBack.contains(account): found = .slices
      case .triggerFired(_, _, let id, _):
        if block.prices.contracts.firstIndex(of: id).map({ block.prices.isInGrace[$0] }) == true { found = .stopOrder }
      default: break
      }
    }
    // A victim in a grace, or in liquidation, is cured only below its stop level, and any other below its maintenance margin.
    let victims = Self.curedVictims(in: events).symmetricDifference(Self.curedVictims(in: block.result.events))
    return victims.contains { isInGrace($0) || heldBack.contains($0) } ? .slices : found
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

  private mutating func judge(_ prices: Prices, _ card: Scorecard) {
    let name = protection == .grace ? "a grace" : "a margin raise"
    let (debt, torn) = (harm.debt - harmWithout.debt, harm.torn - harmWithout.torn)
    if debt > 0 {
      // The lots that the twin sold can explain a first debt only as far as they have lost since. After it, the houses have
      // different defaults, and each has its own consequences.
      let forgone = zip(holdings, holdingsWithout).reduce(0) { sum, pair in
        sum + max(0, max(0, prices.equity(pair.1)) - prices.equity(pair.0))
      }
      let isBounded = !hasMoreDebt && holdings.allSatisfy(prices.areUsable)
      card.excuse(
        excuse == .stopOrder ? .debtAfterStopOrder : .debtAfterSlices, about: nil, loss: debt,
        upTo: excuse == nil ? 0 : isBounded ? forgone : debt, otherwise: "9: \(name) adds to the debts",
        "they are \(dollars(harm.debt)) with it, and \(dollars(harmWithout.debt)) without")
      hasMoreDebt = true
    }
    guard torn > 0 else { return }
    card.excuse(
      excuse == .stopOrder ? .tearUpAfterStopOrder : .tearUpAfterSlices, about: nil, loss: torn,
      upTo: excuse == nil ? 0 : torn, otherwise: "9: \(name) adds to the tear-ups",
      "they are worth \(dollars(harm.torn)) with it, and \(dollars(harmWithout.torn)) without")
  }
}

extension Action {
  fileprivate var isRaise: Bool {
    if case .measure(.impose(let measure, _)) = self { measure.kind == .margin } else { false }
  }
}
