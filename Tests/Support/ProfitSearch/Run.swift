// Plays one plan against a new clearing house, under the referee's eyes.

import Clearing
import Ledger
import Pricing
public import Primitives
import SealQueue

public struct Run: Playthrough {
  /// Readable lines, if they were asked for.
  public private(set) var transcript: [String] = []
  public var breaches: [Breach] { card.breaches }
  /// The largest loss that each narrowing of a promise has excused.
  public var losses: [Narrowing: Amount] { card.losses }
  var card: Scorecard { referee.card }

  private let isNarrated: Bool
  private var venue: Venue
  private var referee: Referee
  private var twins: [Twin]
  private let coinsMoveTogether: Bool
  /// The next block, which later genes may still join.
  private var round: PriceRound?
  private var command: Command?
  private var liquidity: Gene?

  public init(_ plan: Plan, isNarrated: Bool = false) {
    self.init(beginning: plan, isNarrated: isNarrated)
    finish()
  }

  /// Plays the plan, and leaves its last block open.
  init(beginning plan: Plan, isNarrated: Bool = false) {
    self.isNarrated = isNarrated
    venue = Venue(plan)
    referee = Referee(venue)
    twins = [Twin.Protection.grace, .raise].map { Twin(without: $0, plan, isNarrated: isNarrated) }
    coinsMoveTogether = plan.has(.coinsMoveTogether)
    if isNarrated { transcript = [plan.market] }
    play(plan.genes[...])
  }

  func continued(with genes: ArraySlice<Gene>) -> Run {
    var run = self
    run.venue = Venue(copying: venue)
    run.referee.card = Scorecard()
    for index in twins.indices { run.twins[index].detach() }
    (run.card.played, run.card.blocks) = (card.played, card.blocks)
    run.play(genes)
    run.finish()
    return run
  }

  private mutating func play(_ genes: ArraySlice<Gene>) {
    for gene in genes {
      if !gene.joins || gene.kind == .round || gene.kind == .liquidity { flush() }
      card.played += 1
      switch gene.kind {
      case .round: movePrices(gene)
      case .liquidity:
        liquidity = gene[.variant] % 4 == 3 ? nil : gene
        apply([])
      case .deal, .action: act(gene)
      }
    }
  }

  private mutating func finish() {
    flush()
    let known = breaches.count
    referee.finish(venue)
    if isNarrated { transcript += breaches[known...].map(\.text) }
  }

  private mutating func movePrices(_ gene: Gene) {
    let own = referee.holdings[gene.actor]
    for next in PricePath(gene, own: own, coinsMoveTogether: coinsMoveTogether, venue, referee.prices).rounds {
      flush()
      round = next
    }
  }

  private mutating func act(_ gene: Gene) {
    let actor = command.flatMap { Party($0.account) } ?? gene.actor
    guard let intent = Intent(gene, actor: actor, venue, referee) else { return }
    let unit = intent.isPayment ? 1 : venue.lot
    let hundredths: Int64? = gene.pick(.size, [100, nil, nil, 50, 10, 1, 0, 90, 200, 1_000])
    let size = hundredths.map { intent.whole * $0 / 100 } ?? largestSize(intent, of: actor, unit: unit)
    let script = intent.script(size: max(1, size / unit) * unit)
    if joined(script.command) == nil { flush() }
    for step in script.preparation { apply([step]) }
    command = joined(script.command)
    if gene[.joins] % 8 == 7 { command?.mode = .allOrNothing }
  }

  /// Nil if it cannot join the waiting transaction.
  private func joined(_ next: Command) -> Command? {
    guard var command else { return next }
    guard command.signer == next.signer, command.account == next.account, command.call == nil, next.call == nil else {
      return nil
    }
    command.actions += next.actions
    return command
  }

  /// Bisects on copies of the house.
  private func largestSize(_ intent: Intent, of actor: Party, unit: Int64) -> Int64 {
    func isAccepted(_ size: Int64) -> Bool {
      let trial = Venue(copying: venue)
      let script = intent.script(size: max(1, size / unit) * unit)
      let whole = joined(script.command) ?? script.command
      guard
        let outcome = trial.apply(script.preparation + [whole]).outcomes.last(where: {
          $0.input == script.preparation.count
        })
      else { return false }
      let last = whole.actions.count - 1
      return !outcome.errors.contains { $0.action == last }
        && !outcome.orders.contains { $0.action == last && $0.state == .cancelled }
    }
    var (low, high): (Int64, Int64) = (0, intent.whole)
    if isAccepted(high) {
      if intent.isPayment { return high }
      repeat { (low, high) = (high, 4 * high) } while high <= 64 * intent.whole && isAccepted(high)
    } else if intent.isPayment {
      let own = referee.holdings[actor]
      let excess = referee.prices.equity(own) - referee.prices.margin(own).initial
      if excess > 0, isAccepted(excess) { return excess }
    } else if !isAccepted(unit) {
      return unit
    }
    for _ in 0..<(intent.isPayment ? 9 : 6) {
      let middle = (low + high) / 2
      if isAccepted(middle) { low = middle } else { high = middle }
    }
    return low
  }

  private mutating func flush() {
    guard round != nil || command != nil else { return }
    apply(command.map { [$0] } ?? [], in: round)
    // A sealed batch opens in the next block, and a house may act there.
    if venue.house.market.seals.lock != nil || round != nil && venue.house.defaults.liquidations.count > 0 {
      apply([Referee.divider])
    }
    (round, command) = (nil, nil)
  }

  private mutating func apply(_ commands: [Command], in round: PriceRound? = nil) {
    let quotes = round != nil && liquidity != nil || round == nil && commands.isEmpty ? [quotes(after: round)] : []
    let mayLiquidate =
      round != nil || venue.house.defaults.liquidations.count + venue.house.defaults.poolSales.count > 0
    let block = quotes + (mayLiquidate ? [Referee.divider] : []) + commands
    // New prices, or the turns of a liquidation, would come between the question and the command.
    let mayAsk = !mayLiquidate
    let shown = mayAsk ? commands.last.flatMap { Shown(before: $0, in: venue) } : nil
    let carried =
      mayAsk ? commands.last.flatMap { CarriedCommand(before: $0, referee.holdings, referee.prices, in: venue) } : nil
    let result = venue.apply(block, in: round)
    card.blocks = Int64(venue.height)
    let actions = commands.flatMap(\.actions)
    let outcome = result.outcomes.last { $0.input == block.count - 1 }
    for (index, action) in actions.enumerated() {
      let refusal = outcome?.errors.first { $0.action == index }
      card.note(.outcome, about: nil, Int(action.tag.rawValue) << 16 | (refusal.map { Int($0.code.rawValue) + 1 } ?? 0))
    }
    let known = breaches.count
    let losses = losses
    referee.follow(result.events, auctioned: commands.flatMap(\.bidTargets), in: venue)
    let played = Twin.Block(
      commands: block, round: round, result: result, holdings: referee.holdings,
      progress: LiquidationProgress.ofAll(after: result.events, in: venue), prices: referee.prices)
    for index in twins.indices { twins[index].follow(played, referee.card) }
    if let command = commands.last, let outcome, Party(command.account) != nil {
      Refusal(of: command, outcome)?.check(referee.holdings, in: venue, referee.prices, card)
      shown?.check(outcome, in: venue, card)
      carried?.checkReserve(referee.holdings, after: result.events, referee.prices, in: venue, card)
      CarriedCommand.checkRefusals(of: command, outcome, referee.prices, card)
    }
    Hazards(holdings: referee.holdings, prices: referee.prices, venue: venue).note(
      on: card, hasActed: !commands.isEmpty)
    guard isNarrated else { return }
    if let round { transcript.append(round.text(in: venue)) }
    transcript += (quotes + commands).filter { $0.actions != Referee.divider.actions }.map {
      (round == nil ? "" : "  in that block, ") + $0.text
    }
    transcript += (outcome?.errors ?? []).map { "    action \($0.action + 1) is refused: \($0.code)" }
    transcript += result.events.flatMap(\.kind.lines).map { "    " + $0 }
    transcript += twins.flatMap(\.transcript)
    transcript += breaches[known...].map(\.text)
    for narrowing in Narrowing.allCases where card.losses[narrowing] != losses[narrowing] {
      transcript.append("  EXCUSED \(narrowing.text): \(dollars(card.losses[narrowing, default: 0]))")
    }
  }

  private func quotes(after round: PriceRound?) -> Command {
    let held = venue.contracts.indices.filter { contract in referee.holdings.contains { $0.lots[contract] != 0 } }
    return venue.quotes(of: liquidity, on: held, after: round)
  }
}
