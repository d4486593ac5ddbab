// Plays one plan against a new clearing house, and has its outcomes judged.
//
// A `Run` tries every action on a few accounts, and checks each change against a promise. An episode has fewer kinds of
// move, but any number of accounts, and it can play the same moves a hundred times. It is judged only by what has come
// of all of them.

import Clearing
import Governance
import Ledger
public import Primitives

public struct Episode: Playthrough {
  /// No move is repeated once an episode has had so many blocks or price rounds.
  private static let blocksMax: Height = 1_500
  private static let roundsMax: Int = 150

  /// Readable lines, if they were asked for.
  public private(set) var transcript: [String] = []
  public var breaches: [Breach] { card.breaches }
  /// The largest amount of each kind that the judges have measured.
  public var losses: [Narrowing: Amount] { card.losses }
  var card: Scorecard { judges.card }

  private var isNarrated: Bool
  private let coinsMoveTogether: Bool
  private var venue: Venue
  private var judges: Judges
  private var history: [Move] = []
  private var freshCount: Int = 1
  private var roundCount: Int = 0
  /// How often the present moves have been played before.
  private var pass: Int64 = 0
  private var liquidity: Gene?

  private var prices: Prices { judges.prices }

  public init(_ plan: Plan, isNarrated: Bool = false) {
    self.init(beginning: plan, isNarrated: isNarrated)
    finish()
  }

  init(beginning plan: Plan, isNarrated: Bool = false) {
    self.isNarrated = isNarrated
    coinsMoveTogether = plan.has(.coinsMoveTogether)
    venue = Venue(plan)
    judges = Judges(venue)
    if isNarrated { transcript = [plan.market] }
    play(plan.genes[...])
  }

  func continued(with genes: ArraySlice<Gene>) -> Episode {
    var episode = self
    episode.venue = Venue(copying: venue)
    episode.judges.card = Scorecard()
    episode.card.played = card.played
    episode.card.blocks = card.blocks
    episode.play(genes)
    episode.finish()
    return episode
  }

  private mutating func play(_ genes: ArraySlice<Gene>) {
    for move in genes.map(Move.init) {
      card.played += 1
      if move.kind == .again { playAgain(move) } else { play(move) }
      if move.kind != .again { history.append(move) }
      judges.noteHazards(in: venue)
    }
  }

  private mutating func finish() {
    let known = breaches.count
    judges.finish(in: venue)
    guard isNarrated else { return }
    transcript += breaches[known...].map(\.text)
    for narrowing in Narrowing.allCases {
      if let loss = losses[narrowing] { transcript.append("  MEASURED \(narrowing.text): \(dollars(loss))") }
    }
  }

  // MARK: Moves

  private mutating func play(_ move: Move) {
    let actor = trader(in: move.actor)
    switch move.kind {
    case .trade: trade(move, by: actor)
    case .fund: fund(actor, for: move)
    case .prices:
      let own = judges.holdings(of: actor)
      for round in PriceStory(move.gene, against: own, coinsMoveTogether: coinsMoveTogether, venue, prices).rounds {
        apply(liquidity == nil ? [] : [quotes(after: round)], in: round)
      }
    case .nextAccount: freshCount += 1
    case .again: break
    case .liquidity:
      liquidity = move.gene[.variant] % 4 == 3 ? nil : move.gene
      apply([quotes(after: nil)])
    case .rest: rest(move.gene, by: actor)
    case .stop: stop(move.gene, by: actor)
    case .measure: impose(move.gene, for: actor)
    }
  }

  /// It gives up after two passes in a row that have changed no account. The transcript shows only the first pass.
  private mutating func playAgain(_ move: Move) {
    let wasNarrated = isNarrated
    var idlePasses = 0
    var known = breaches.count
    while pass < move.passes, idlePasses < 2, venue.height < Self.blocksMax, roundCount < Self.roundsMax {
      pass += 1
      freshCount += 1
      let changes = judges.changes
      for repeated in history.suffix(move.repeatedMoves) { play(repeated) }
      idlePasses = judges.changes == changes ? idlePasses + 1 : 0
      if isNarrated { known = breaches.count }
      isNarrated = false
    }
    isNarrated = wasNarrated
    if isNarrated, pass > 1 {
      transcript.append("and so on, \(pass + 1) times in all, until \(PriceRound().prices(in: venue))")
      transcript += breaches[known...].map(\.text)
    }
    pass = 0
  }

  private mutating func trade(_ move: Move, by taker: Trader) {
    let maker = trader(in: move.other)
    func choice() -> TradeChoice {
      TradeChoice(
        move: move, own: judges.holdings(of: taker), theirs: judges.holdings(of: maker), venue: venue, prices: prices)
    }
    guard var trade = choice().trade(by: taker, with: maker) else { return }
    if choice().opens, trade.means != .transfer {
      let own = judges.holdings(of: taker)
      payIn(prices.fullCover(of: trade.applied(to: own, prices)) - prices.equity(own), to: taker, in: move.actor)
    }
    trade.gift = choice().gift(with: trade)
    for block in trade.blocks(in: venue, prices) { apply(block) }
  }

  /// With an odd side each pass leaves a little more, so that the accounts fail one after another in a slide.
  private mutating func fund(_ actor: Trader, for move: Move) {
    let own = judges.holdings(of: actor)
    let margin = prices.margin(own)
    let levels = [
      margin.initial, margin.maintenance * 21 / 2, margin.initial, margin.initial * 5 / 4, margin.maintenance * 20,
    ]
    let level = scaled(move.gene.pick(.size, levels), by: 100 + pass * move.gene.pick(.side, [0, 7]), over: 100)
    let surplus = prices.equity(own) - level
    guard surplus > 0 else { return payIn(-surplus, to: actor, in: move.actor) }
    let amount = min(surplus, venue.read { $0.limits(of: actor.id)?.withdrawable } ?? 0)
    if amount > 0 { apply([actor.sends(.transfer(to: treasury(of: move.actor).id, amount: amount))]) }
  }

  private mutating func payIn(_ amount: Amount, to actor: Trader, in seat: Seat) {
    if amount > 0 { apply([treasury(of: seat).sends(.transfer(to: actor.id, amount: amount))]) }
  }

  private func treasury(of seat: Seat) -> Trader { seat == .fresh ? Trader(.carol) : .bank }

  /// A take-profit, as an order or as a quote.
  private mutating func rest(_ gene: Gene, by actor: Trader) {
    let own = judges.holdings(of: actor)
    guard let contract = gene.find(.contract, own.held) else { return }
    let id = venue.contracts[contract]
    let isLong = own.lots[contract] > 0
    let lots = abs(own.lots[contract]) * gene.pick(.size, [2, 1, 4]) / 2 / venue.lot * venue.lot
    let price = prices.price(of: contract, movedBy: isLong ? 20_000 : -20_000)
    var order = PlaceOrder(instrument: id, side: isLong ? .sell : .buy, quantity: lots, price: price)
    order.reduceOnly = gene[.variant] % 3 == 1
    let quote = Quote(
      instrument: id, bidPrice: price, bidQuantity: isLong ? 0 : lots, askPrice: price, askQuantity: isLong ? lots : 0)
    apply([actor.sends(gene[.variant] % 3 == 2 ? .quote([quote]) : .place(order))])
  }

  private mutating func stop(_ gene: Gene, by actor: Trader) {
    let own = judges.holdings(of: actor)
    guard let contract = gene.find(.contract, own.held) else { return }
    let level = prices.price(
      of: contract, movedBy: -own.lots[contract].signum() * gene.pick(.price, [20_000, 100_000]))
    let stop = ExitJudge.stop(closing: own.lots[contract], of: venue.contracts[contract], at: level)
    let isAccepted = apply([actor.sends(stop)]).outcomes.allSatisfy(\.errors.isEmpty)
    // The maker cancels its own stops whenever it quotes anew.
    guard isAccepted, actor != Trader(.maker) else { return }
    judges.exits.watchStop(of: actor, in: contract, lots: own.lots[contract], in: venue)
  }

  /// In an underlying that the actor holds.
  private mutating func impose(_ gene: Gene, for actor: Trader) {
    let contract = gene.find(.contract, judges.holdings(of: actor).held) ?? 0
    let underlying = venue.contracts[contract].underlying
    if venue.read({ $0.terms.controls.manager }) == nil { for step in Command.appointment { apply([step]) } }
    let seconds: UInt32 = gene.pick(.size, [60, 6, 3])
    let restriction: Measure.Kind? = gene.pick(.variant, [nil, nil, .halt, .reduceOnly])
    let measure =
      restriction.map { Measure($0, of: underlying, reason: "") }
      ?? Measure(.doubtPrice, of: underlying, reason: "")
    let result = apply([Command(.alice, [.measure(.impose(measure, seconds: seconds))])])
    guard restriction == nil, result.outcomes.allSatisfy(\.errors.isEmpty) else { return }
    judges.beginReview(of: underlying, until: venue.time + Int64(seconds) * Duration64.second)
  }

  private func quotes(after round: PriceRound?) -> Command {
    venue.quotes(of: liquidity, on: judges.heldContracts, after: round)
  }

  // MARK: Blocks

  /// A fresh account is opened when it is first needed.
  private mutating func trader(in seat: Seat) -> Trader {
    switch seat {
    case .trader: return Trader(.alice)
    case .maker: return Trader(.maker)
    case .holder: return Trader(.holder)
    case .owner: return Trader(.carol)
    case .partner: return Trader(.bob)
    case .fresh:
      let fresh = Trader(fresh: freshCount)
      guard judges.admit(fresh) else { return fresh }
      let isOwn = freshCount <= Limits.maxSubAccounts
      let opening: Action =
        isOwn ? .openSubAccount(SubAccountNumber(freshCount)) : .transfer(to: fresh.id, amount: usd(100))
      apply([Command(.carol, [opening])])
      return fresh
    }
  }

  @discardableResult private mutating func apply(_ commands: [Command], in round: PriceRound? = nil) -> BlockResult {
    let mayLiquidate = round == nil && venue.read { $0.defaults.liquidations.count } > 0
    let result = venue.apply((mayLiquidate ? [Referee.divider] : []) + commands, in: round)
    card.blocks = Int64(venue.height) / 4
    if round != nil { roundCount += 1 }
    let known = breaches.count
    judges.follow(result.events, in: round, venue)
    guard isNarrated else { return result }
    if let round { transcript.append(round.text(in: venue)) }
    transcript += commands.map { (round == nil ? "" : "  in that block, ") + $0.text }
    transcript += result.outcomes.flatMap(\.errors).map { "    action \($0.action + 1) is refused: \($0.code)" }
    transcript += result.events.flatMap(\.kind.lines).map { "    " + $0 }
    transcript += breaches[known...].map(\.text)
    return result
  }
}
