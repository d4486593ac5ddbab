// What is shown is what binds: an account can withdraw the amount that it is shown, a what-if agrees with the order that
// follows it, and a refusal names its rule.

import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

struct WhatBindsTests: RiskSuite {
  /// A fall of a third would leave Alice a debt of 8,333 and Bob one of 13,333, which leaves 333 of the allowance. Carol has
  /// only cash.
  private func fullHouse() -> RiskMarket {
    let venue = RiskMarket(funds: [125_000, 20_000, 40_000], insurance: 22_000) {
      $0.network = "main"
    }
    venue.trade(alice, 4_000, btc)
    venue.trade(bob, 1_000, btc)
    return venue
  }

  private func limits(_ trader: PublicKey, _ venue: RiskMarket) throws -> AccountLimits {
    let state = venue.market.state()
    let limits = venue.market.house.limits(of: AccountID(trader))
    #expect(venue.market.state() == state, "asking changes nothing")
    return try #require(limits)
  }

  private func ask(_ trader: PublicKey, _ venue: RiskMarket, _ fill: (inout WhatIf) -> Void) throws -> WhatIfView {
    var question = WhatIf()
    fill(&question)
    let state = venue.market.state()
    let view = try venue.market.house.whatIf(AccountID(trader), question, withVerdict: true)
    #expect(venue.market.state() == state, "asking changes nothing")
    return view
  }

  /// Executes each action in a block of its own on a copy of the house, and returns the outcomes.
  private func rehearse(_ steps: [(signer: PublicKey, action: Action)], _ venue: RiskMarket) -> [TransactionOutcome] {
    let market = venue.market
    var house = market.house
    var result = BlockResult()
    return steps.enumerated().map { place, step in
      let input = market.input(market.transaction(step.signer, [step.action]))
      let block = BlockInput(height: market.height + 1 + Height(place), timestamp: market.time, transactions: [input])
      house.apply(block, into: &result)
      house.releaseBlock()
      return result.outcomes[0]
    }
  }

  private func withdrawal(_ amount: Amount) -> Action { .withdraw(amount: amount, destination: [1]) }

  // MARK: The withdrawable amount

  @Test func `GAP-2: under a full allowance the withdrawable amount binds, and not the excess`()
    throws
  {
    let venue = fullHouse()
    let shown = try limits(alice, venue)
    let gap = try #require(shown.gaps.first)
    #expect(try venue.margin(alice).excess > usd(40_000))
    #expect(shown.limitedBy == .gapAllowance && shown.withdrawable == gap.fallRoom)
    #expect([gap.fallDebt, gap.riseDebt, gap.fallRoom, gap.allowance].map { $0 / usd(1) } == [8_333, 0, 333, 22_000])

    let supposed = try ask(alice, venue) { $0.cash = -usd(1_000) }
    #expect(supposed.verdict?.rule == .gapAllowance && supposed.before.limits == shown)
    #expect(supposed.after.limits?.withdrawable == 0 && supposed.after.limits?.gaps.first?.fallRoom == 0)

    for amount in [usd(1_000), shown.withdrawable + 1] {
      #expect(venue.act(alice, .transfer(to: AccountID(carol), amount: amount)) == .insufficientMargin)
      #expect(venue.market.result.outcomes[0].errors.map(\.note.rule) == [.gapAllowance])
    }
    #expect(venue.act(alice, .transfer(to: AccountID(carol), amount: shown.withdrawable)) == nil)
    #expect(try limits(alice, venue).withdrawable == 0)
  }

  @Test func `Cash, the initial margin and stale prices each limit the withdrawable amount under their name`() throws {
    let venue = RiskMarket()
    let flat = try limits(alice, venue)
    #expect(flat.withdrawable == usd(20_000) && flat.limitedBy == .cash)

    venue.trade(alice, 1_000, btc)
    let margined = try limits(alice, venue)
    let excess = try venue.margin(alice).excess
    #expect(margined.withdrawable == excess && margined.limitedBy == .initialMargin)

    venue.market.time += 20 * second
    venue.block()
    let stale = try limits(alice, venue)
    #expect(stale.withdrawable == 0 && stale.limitedBy == .stalePrice)
    #expect(venue.market.house.limits(of: SystemAccount.insurance.id) == nil)
  }

  // MARK: Refusals

  @Test func `GAP-2: every way past a full allowance is refused under its name`() {
    let venue = fullHouse()
    let quote = FirmQuote(
      chain: Market.chain, signer: maker, taker: AccountID(alice), legs: [ComboLeg(instrument: btc, ratio: 1)],
      side: .sell, price: usd(100_000), quantity: 1_000, number: Nonce.make(time: venue.market.time, random: 9_999),
      expiry: venue.market.time + 10 * second)
    #expect(venue.act(alice, .openSubAccount(1)) == nil)
    let move = PositionTransfer(
      account: AccountID(subAccount: 1, of: AccountID(alice)),
      positions: [MovedPosition(instrument: btc, quantity: 1_000)], cash: usd(20_000))
    let actions: [Action] = [
      venue.place(1_000, btc), withdrawal(usd(1_000)), .negotiate([QuoteUse(quote: quote, quantity: 1_000)]),
      .transferPositions(move),
    ]
    for action in actions {
      #expect(venue.act(alice, action) == .insufficientMargin, "\(action)")
      #expect(venue.market.result.outcomes[0].errors.map(\.note.rule) == [.gapAllowance], "\(action)")
    }

    #expect(venue.order(alice, 10_000, btc) == .insufficientMargin)
    #expect(venue.market.result.outcomes[0].orders.map(\.note.rule) == [.initialMargin])
  }

  @Test func `GAP-2: a fill that the allowance stops names it, as the what-if of that trade does`() throws {
    // At the mark, Carol's 40,000 just cover a fall of a third. At 1,000 above it, she would owe 1,200.
    let venue = fullHouse()
    let supposed = try ask(carol, venue) { $0.trades = [.init(instrument: btc, lots: 1_200, price: usd(101_000))] }
    #expect(supposed.verdict == .refused(.trade(0), Rejection(.insufficientMargin)))
    #expect(supposed.verdict?.rule == .gapAllowance)

    #expect(venue.order(maker, -1_200, btc, at: 101_000) == nil)
    #expect(venue.order(carol, 1_200, btc, at: 101_000) == nil)
    let stopped = try #require(venue.market.result.outcomes[0].orders.first)
    #expect(stopped.state == .cancelled && stopped.error == .insufficientMargin && stopped.note.rule == .gapAllowance)

    let allOrNone = PlaceOrder(instrument: btc, side: .buy, quantity: 1_200, price: usd(101_000), timeInForce: .fok)
    #expect(venue.act(carol, .place(allOrNone)) == .cannotFill)
    #expect(venue.market.result.outcomes[0].errors.map(\.note.rule) == [.gapAllowance])
  }

  @Test func `The name of a rule is no part of a receipt's bytes, equality or hash`() throws {
    let venue = fullHouse()
    venue.order(alice, 1_000, btc)
    let outcome = venue.market.result.outcomes[0]
    let stored = try WireReader.decode(TransactionOutcome.self, from: outcome.wireBytes)
    #expect(outcome.errors.map(\.note.rule) == [.gapAllowance] && outcome.orders.map(\.note.rule) == [.gapAllowance])
    #expect(stored.errors.map(\.note.rule) == [nil] && stored.orders.map(\.note.rule) == [nil])
    #expect(stored == outcome && stored.hashValue == outcome.hashValue && stored.wireBytes == outcome.wireBytes)
  }

  // MARK: What-if

  @Test func `A verdict counts the earlier parts of the question, and names the first that is refused`() throws {
    let venue = fullHouse()
    let bid = WhatIf.Order(instrument: btc, side: .buy, lots: 1_000, price: usd(99_000))
    #expect(try ask(carol, venue) { $0.orders = [bid] }.verdict == .accepted)

    let poorer = try ask(carol, venue) {
      $0.cash = -usd(15_000)
      $0.orders = [bid]
    }
    #expect(poorer.verdict == .refused(.order(0), Rejection(.insufficientMargin)))
    #expect(poorer.verdict?.rule == .gapAllowance && poorer.after.margin.excess > 0)

    let twice = try ask(carol, venue) { $0.trades = Array(repeating: .init(instrument: btc, lots: 1_000), count: 2) }
    #expect(twice.verdict == .refused(.trade(1), Rejection(.insufficientMargin)))
    #expect(twice.verdict?.rule == .gapAllowance)
  }

  // MARK: On a random walk

  @Test(arguments: [1, 2] as [UInt64])
  func `What is shown binds to the unit through moves, disputes and an outage`(seed: UInt64)
    throws
  {
    let venue = fullHouse()
    var random = SeededRandom(seed: seed)
    var price: Int64 = 100_000
    var seen: Set<BindingRule> = []
    for step in 0..<16 {
      for trader in [alice, bob, carol] {
        seen.insert(try expectWithdrawableToBeExact(trader, venue))
        try expectVerdictsToComeTrue(trader, venue, &random)
      }
      price += Int64(random.below(1_201)) - 600
      venue.disputed = step == 4 || step == 5 ? [FeedKey(0, btc.expiry)] : []
      venue.price(price, every: step == 10 ? 15 : 1)
      venue.block()
    }
    #expect(seen.isSuperset(of: [.cash, .gapAllowance, .stalePrice]), "\(seen)")
  }

  private func expectWithdrawableToBeExact(_ trader: PublicKey, _ venue: RiskMarket) throws -> BindingRule {
    let shown = try limits(trader, venue)
    #expect(try ask(trader, venue) { _ in }.before.limits == shown, "an excerpt has all that binds")
    for amount in [shown.withdrawable, shown.withdrawable + 1] where amount > 0 {
      let error = rehearse([(trader, withdrawal(amount))], venue)[0].errors.first
      #expect((error == nil) == (amount == shown.withdrawable), "\(shown), \(String(describing: error))")
      if let rule = error?.note.rule { #expect(rule == shown.limitedBy) }
      let verdict = try ask(trader, venue) { $0.cash = -amount }.verdict
      #expect(verdict?.code == error?.code && verdict?.rule == error?.note.rule)
    }
    return shown.limitedBy
  }

  /// Tries one order against an empty book and then against the maker, and makes the trade if it is accepted.
  private func expectVerdictsToComeTrue(_ trader: PublicKey, _ venue: RiskMarket, _ random: inout SeededRandom) throws {
    let id = random.below(3) == 0 ? eth : btc
    let mark = try #require(venue.market.house.instrument(id)?.markPrice) / usd(1)
    let dollars = mark + mark * (Int64(random.below(11)) - 5) / 1_000
    let lots = (1 + Int64(random.below(600))) * (id == eth ? 25 : 1) * (random.below(3) == 0 ? -1 : 1)
    let order = venue.place(lots, id, at: dollars)

    let resting = WhatIf.Order(instrument: id, side: lots > 0 ? .buy : .sell, lots: abs(lots), price: usd(dollars))
    let onArrival = try ask(trader, venue) { $0.orders = [resting] }.verdict
    let error = rehearse([(trader, order)], venue)[0].errors.first
    #expect(onArrival?.code == error?.code && onArrival?.rule == error?.note.rule, "\(resting)")

    let offer = venue.place(-lots, id, at: dollars)
    let outcomes = rehearse([(maker, offer), (trader, order)], venue)
    guard outcomes[0].errors.isEmpty else { return }
    let trade = WhatIf.Trade(instrument: id, lots: lots, price: usd(dollars))
    let onFill = try ask(trader, venue) { $0.trades = [trade] }.verdict
    let result = try #require(outcomes[1].orders.first)
    #expect((onFill == .accepted) == (result.state == .filled), "\(trade), \(result)")
    #expect(onFill?.code == result.error && onFill?.rule == result.note.rule, "\(trade), \(result)")
    guard result.state == .filled else { return }
    venue.act(maker, offer)
    venue.act(trader, order)
  }
}

extension WhatIf.Verdict {
  private var rejection: Rejection? { if case .refused(_, let rejection) = self { rejection } else { nil } }
  fileprivate var code: RejectionCode? { rejection?.code }
  fileprivate var rule: BindingRule? { rejection?.rule }
}
