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
    let progress: [LiquidationProgress]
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
  private var grace: GraceWatch = GraceWatch()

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
    let twin = venue ?? Venue(plan, hasGrace: protection != .grace)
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
    let without = Party.all.map { Holdings(of: $0, in: twin) }
    if protection == .grace {
      let progress = LiquidationProgress.ofAll(after: result.events, in: twin)
      grace.follow(block, without: result.events, progress, without)
      for party in Party.all where progress[party] != block.progress[party] { divergence.include(party) }
    }
    let (added, addedWithout) = (Harm(of: block.result.events), Harm(of: result.events))
    harm.add(added)
    harmWithout.add(addedWithout)
    divergence.explain(added, without: addedWithout, block.prices)
    guard answers(block.result, to: block.commands) == answers(result, to: block.commands) else {
      // That is no breach, but a raise that drives a maker away does harm all the same.
      if protection == .raise {
        judgeTearUps(as: .tearUpAfterRefusal, upTo: divergence.tearUps, card)
      }
      isComparable = false
      return
    }
    judgeDebts(upTo: grace.cause == nil ? 0 : divergence.debt, card)
    let narrowing: Narrowing = grace.cause == .stopOrder ? .tearUpAfterStopOrder : .tearUpAfterSlices
    judgeTearUps(as: narrowing, upTo: grace.cause == nil ? 0 : divergence.tearUps, card)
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
  /// up to a grace, and so is left out there.
  private func answers(_ result: BlockResult, to commands: [Command]) -> [Int64] {
    var answers: [Int64] = []
    for outcome in result.outcomes {
      // A sealed order is answered a block later, under the place that it had in its own block.
      let actions = outcome.input < commands.count ? commands[Int(outcome.input)].actions : []
      for error in outcome.errors {
        let action = actions.indices.contains(Int(error.action)) ? actions[Int(error.action)] : nil
        if action?.isRaise == true || protection == .grace && action?.tag == .bid { continue }
        answers += [Int64(outcome.input), Int64(error.action), Int64(error.code.rawValue)]
      }
      answers += outcome.fills.map(\.quantity)
      answers += outcome.orders.compactMap(\.error).map { Int64($0.rawValue) }
    }
    for event in result.events {
      switch event.kind {
      case .orderCancelled(_, _, _, let remaining, let reason) where [.margin, .band, .reduceOnly].contains(reason):
        answers += [remaining, Int64(reason.rawValue)]
      case .triggerRejected(_, _, _, let code) where protection == .raise: answers.append(Int64(code.rawValue))
      default: break
      }
    }
    return answers
  }

  private var name: String { protection == .grace ? "a grace" : "a margin raise" }

  private func judgeDebts(upTo bound: Amount, _ card: Scorecard) {
    guard harm.debt > harmWithout.debt else { return }
    card.excuse(
      grace.cause == .stopOrder ? .debtAfterStopOrder : .debtAfterSlices, about: nil,
      loss: harm.debt - harmWithout.debt,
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
