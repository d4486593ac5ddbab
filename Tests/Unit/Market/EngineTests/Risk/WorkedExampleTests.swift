// The examples of docs/risk.md and of the rulebook's chapters on defaults, played through the engine.
//
// Both the inputs and the expected results are read from the pages, so a page cannot drift away from the rules.

import Clearing
import Foundation
import Ledger
import Primitives
import TestSupport
import Testing

@testable import EngineFixtures

/// The figures in a page's sentences and table rows.
private struct PageFigures {
  private let passages: [String]

  init(_ path: String) throws {
    let text = try String(contentsOfFile: PackageRoot.path(path), encoding: .utf8)
    passages = text.components(separatedBy: "\n\n").flatMap { paragraph in
      if paragraph.hasPrefix("|") { return paragraph.components(separatedBy: "\n") }
      return paragraph.split(whereSeparator: \.isWhitespace).joined(separator: " ").components(separatedBy: ". ")
    }
  }

  /// The whole numbers in the only sentence or row that contains the phrase.
  func callAsFunction(_ phrase: String) throws -> [Int64] {
    let found = passages.filter { $0.contains(phrase) }
    try #require(found.count == 1, "\(found.count) passages contain \"\(phrase)\"")
    return found[0].filter { $0 != "," }.split { !$0.isNumber }.compactMap { Int64($0) }
  }
}

/// The pages round to the nearest dollar.
private func dollars(_ amount: Amount) -> Int64 { (amount + amount.signum() * usd(1) / 2) / usd(1) }

private let lotsPerContract: Quantity = 1_000

/// The default of Alice. Each method plays one part of the story, and they are called in the page's order.
private struct AlicesDefault: RiskSuite {
  private let page: PageFigures
  private let venue: RiskMarket
  private let dave: PublicKey = key(13)
  private let erin: PublicKey = key(14)
  private let call: InstrumentID
  private let put: InstrumentID

  init() throws {
    page = try PageFigures("docs/risk.md")
    let funds = try page("The house has a capital of")
    let strike = try page("Carol is short")[3]
    (call, put) = (Market.option(strike), Market.option(strike, .put))
    let deposit = try page("Alice has an equity of")[0] + page("Three traders are")[0]
    venue = RiskMarket(
      funds: [deposit, 1_000_000, 1_000_000, 2_000_000, 1_000_000], insurance: funds[1], listing: [call, put]
    ) { genesis in
      genesis.liquidation.houseCapital = usd(funds[0])
      genesis.listings = genesis.listings.map {
        Listing(instrument: $0.instrument, tick: $0.tick, lot: lotsPerContract)
      }
    }
  }

  func openPositions() throws {
    for (member, amount) in zip([alice, bob, erin], try page("Three traders are")) {
      #expect(venue.act(member, .fund(amount: usd(amount))) == nil)
    }
    venue.price(try page("BTC and its future stand at")[0])
    let conversion = try page("Carol is short")
    venue.trade(alice, try page("Bob is short")[0] * lotsPerContract, btc, with: bob)
    venue.trade(alice, conversion[0] * lotsPerContract, btc, with: carol)
    venue.trade(carol, conversion[1] * lotsPerContract, call, with: dave)
    venue.trade(carol, -conversion[2] * lotsPerContract, put, with: dave)

    try expectAlice("| At the start")
    #expect(try page("Alice has an equity of") == [dollars(venue.equity(alice)), contracts(alice, btc)])
    let gapDebt = venue.gapDebtsAfterFall(alice)[0]
    #expect(try page("so her gap debt was") == [gapDebt + venue.equity(alice), gapDebt].map(dollars))
  }

  func liquidate() throws {
    let price = try page("| At the margin call")[0]
    venue.price(price)
    try expectAlice("| At the margin call")
    #expect(venue.stage(alice) == .warned)

    try sellToErin("Erin buys", atMark: price)
    try expectAlice("| After the liquidation")
    #expect(venue.stage(alice) == nil)
    let exitPercent = try page("Alice now has more than")[0]
    let ppmPerPercent: Int64 = 10_000
    #expect(exitPercent * ppmPerPercent == LiquidationParameters().buffer)
  }

  func cure() throws {
    // The cure comes in the block of its price, so only its event shows the account before it.
    let before = try page("| Before the cure")
    let held = contracts(alice, btc)
    try sellToErin("Erin bids for", atMark: before[0])
    let turn = try #require(venue.turns.last)
    // The event has no stop level, but that of futures alone is a third of their maintenance margin (STOP-1).
    let stop = turn.maintenance / 3
    #expect(turn.stage == .backstop)
    #expect(Array(before.dropFirst()) == [held] + [turn.equity, turn.maintenance, stop].map(dollars))
    try expectAlice("| After the cure")
    #expect(venue.stage(alice) != nil && venue.layers.isEmpty && contracts(bob, btc) < 0)
  }

  func gap() throws {
    let bid = try page("Erin still has an old bid")
    #expect(venue.order(erin, bid[0] * lotsPerContract, btc, at: bid[1]) == nil)
    let traders = [alice, bob, carol, dave, erin]
    let equityBefore = Dictionary(uniqueKeysWithValues: traders.map { ($0, venue.equity($0)) })
    let shortBefore = [bob, carol].map { contracts($0, btc) }
    let optionsBefore = [call, put].map { contracts(carol, $0) }
    let price = try page("In the very next step")[0]
    venue.price(price)

    let debt = -(try #require(venue.turns.first { $0.stage == .insolvent })).equity
    let loss = equityBefore[alice, default: 0] + debt
    #expect(try page("In the very next step") == [price, dollars(loss), dollars(debt)])
    try expectWaterfall()

    // Tear-ups move no equity, so what a winner gained in the step is what it has now, before its payments and its refund.
    let winners = [bob, dave]
    let gains = winners.map { venue.equity($0) - equityBefore[$0, default: 0] + venue.paid(by: $0) - refund(to: $0) }
    for (winner, gain) in zip(winners, gains) {
      let percent = (dollars(paid(by: winner, in: 7)) * 100) / dollars(gain)
      #expect(try page("In that step Bob gained") == gains.map(dollars) + [percent])
    }

    let tornUp = zip([bob, carol], shortBefore).map { contracts($0, btc) - $1 }
    #expect(try page("The house tears up") == tornUp)
    let closed = zip([call, put], optionsBefore).map { abs(contracts(carol, $0) - $1) }
    #expect(try [0] + page("So the house also closes") == closed)
    let left = try page("She is left with")
    #expect([btc, call, put].map { contracts(carol, $0) } == [-left[0], left[1], -left[2]])
    #expect([call, put].map { contracts(dave, $0) } == [-left[1], left[2]])
    #expect(dollars(venue.equity(carol) - equityBefore[carol, default: 0]) == 0 && venue.paid(by: carol) == 0)

    let refunds = winners.map { dollars(refund(to: $0)) }
    #expect(try page("Bob gets back") == refunds && refunds.reduce(0, +) == bid[2])
    try expectAlice("| After the default")
    #expect(venue.stage(alice) == nil && venue.insurance == 0)
  }

  private func expectWaterfall() throws {
    func layer(_ number: UInt8) -> [Int64] { [dollars(venue.layers[number, default: 0])] }
    #expect(try page("| Alice's own contribution") == layer(2))
    #expect(try page("| The capital of the house") == layer(3))
    #expect(try page("| The insurance fund, with her fees") == layer(4))
    // Each member's whole contribution has gone.
    #expect(try page("| The other contributions") == layer(5) + page("Three traders are").dropFirst())
    #expect(venue.market.house.defaults.fundShares.count == 0)
    #expect(try page("| The assessment") == layer(6) + [bob, erin].map { dollars(paid(by: $0, in: 6)) })
    #expect(try page("| The charge |") == layer(7) + [bob, dave].map { dollars(paid(by: $0, in: 7)) })
  }

  /// Erin places the bid of a sentence, and the next round sells to it at the costs that the sentence names.
  private func sellToErin(_ phrase: String, atMark mark: Int64) throws {
    let sale = try page(phrase)
    let insuranceBefore = venue.insurance
    let heldBefore = contracts(erin, btc)
    #expect(venue.order(erin, sale[0] * lotsPerContract, btc, at: sale[1]) == nil)
    venue.price(mark)
    let bought = contracts(erin, btc) - heldBefore
    #expect(sale == [bought, sale[1], bought * (mark - sale[1]), dollars(venue.insurance - insuranceBefore)])
  }

  private func expectAlice(_ row: String) throws {
    let margin = try venue.margin(alice)
    let mark = try #require(venue.market.house.instrument(btc)?.markPrice)
    let amounts = [margin.equity, margin.maintenance, try #require(margin.stopLevel)]
    let printed = try page(row)
    #expect(printed == [dollars(mark), contracts(alice, btc)] + amounts.map(dollars))
  }

  private func contracts(_ trader: PublicKey, _ id: InstrumentID) -> Int64 { venue.held(trader, id) / lotsPerContract }

  private func paid(by trader: PublicKey, in layer: UInt8) -> Amount {
    venue.events.reduce(0) { if case .waterfall(_, layer, AccountID(trader), let paid) = $1 { $0 + paid } else { $0 } }
  }

  private func refund(to trader: PublicKey) -> Amount {
    venue.events.reduce(0) { if case .transfer(_, AccountID(trader), let amount) = $1 { $0 + amount } else { $0 } }
  }
}

extension RiskMarket {
  /// By underlying.
  fileprivate func gapDebtsAfterFall(_ trader: PublicKey) -> [Amount] {
    var portfolios = market.house.market.portfolios
    guard let account = portfolios.find(AccountID(trader)) else { return [] }
    return portfolios.gapDebts(of: account).map(\.fall)
  }
}

struct WorkedExampleTests: RiskSuite {
  @Test func `STOP-5, STOP-16, CHARGE-3, CHARGE-4, CHARGE-8: the manual's default has the engine's figures`() throws {
    let story = try AlicesDefault()
    try story.openPositions()
    try story.liquidate()
    try story.cure()
    try story.gap()
  }

  @Test func `CHARGE-4: the manual's charge in two underlyings has the engine's figures`() throws {
    let page = try PageFigures("docs/risk.md")
    let debt = try page("is left of a debt that arose in ETH")[0]
    let frank = try page("Frank gained")
    #expect(try page("Gina gained") == [frank[1]] && frank[2] == frank[0] - frank[1])

    // Both coins halve, so a lot of ETH moves by 2 USD and a lot of BTC by 50. Bob plays Frank, and Carol plays Gina.
    let venue = RiskMarket(funds: [frank[0] - debt, 1_000_000, 1_000_000])
    venue.trade(alice, frank[0] / 2, eth, with: bob)
    venue.trade(bob, frank[1] / 50, btc, with: carol)
    venue.price(50_000, eth: 2_000)
    #expect(try page("Frank pays") == [bob, carol].map { dollars(venue.paid(by: $0)) })
  }

  @Test(arguments: ["docs/risk.md", "docs/spec/market/clearing/gap-allowance.md"])
  func `GAP-4: the example of two coins has the engine's figures`(path: String) throws {
    let page = try PageFigures(path)
    let account = try page("Take an account with an equity of")
    // It loses a third of what it holds, at 100 USD for a lot of BTC and 4 USD for a lot of ETH.
    let venue = RiskMarket(funds: [account[0]])
    venue.trade(alice, 3 * account[1] / 100, btc)
    venue.trade(alice, 3 * account[2] / 4, eth)
    #expect(try page("Its gap debts are then") == venue.gapDebtsAfterFall(alice).map(dollars))
  }
}
