// Changes of the market by a quorum, as a trader and an operator meet them.

import Clearing
import Governance
import Ledger
import Primitives
import SealQueue
import Testing
import Wire

@testable import EngineFixtures

private func settings(_ values: (String, Int64)...) -> MarketChange {
  let known = MarketParameter.governed(
    under: .newest, underlyings: ["BTC", "ETH", "SOL"].map(UnderlyingTerms.init(symbol:)))
  return .settings(
    values.compactMap { name, value in known.first { $0.name == name }.map { MarketSetting($0, .number(value)) } })
}

extension Market {
  /// The proposal and its approvals in one block, and the block that enacts it. Returns the proposal's refusal.
  @discardableResult fileprivate func decide(_ change: MarketChange) -> RejectionCode? {
    let id = house.statistics.nextChange
    let actions = [Action.proposeChange(.market(change)), .approveChange(id), .approveChange(id)]
    block(zip(Self.validators, actions).map { input(transaction($0, [$1])) })
    guard let refusal = result.outcomes[0].rejection else {
      submit()
      return nil
    }
    return refusal
  }

  fileprivate var changeStates: [MarketChangeEvent.State] {
    result.events.compactMap { if case .marketChange(let event) = $0.kind { event.state } else { nil } }
  }

  /// Alice buys futures from Bob at the index.
  fileprivate func trade(contracts: Quantity) {
    order(Self.bob, .sell, Self.future(), 1_000 * contracts, at: 100_000)
    #expect(order(Self.alice, .buy, Self.future(), 1_000 * contracts, at: 100_000)?.state == .filled)
  }

  fileprivate func cash(_ id: AccountID) -> Amount { house.account(id)?.cash ?? 0 }
}

@Suite struct MarketGovernanceTests {
  private let alice = Market.alice, bob = Market.bob, carol = Market.carol

  @Test func `GOV-2, GOV-3: nobody is liquidated before the notice ends, and everybody was told what they will need`()
    throws
  {
    let market = Market(funds: 250_000, liquidation: LiquidationParameters())
    market.trade(contracts: 10)
    guard case .settings(let raise) = settings(("risk.priceRangePpm", 350_000)) else { return }
    var preview = try #require(ChangePreview(of: raise, in: market.house))
    let short = preview.shortfalls()
    #expect(Set(short.map(\.account)) == [AccountID(alice), AccountID(bob)])

    market.decide(.settings(raise))
    let (end, told) = (market.time + 60 * second, market.account(alice)?.margin)
    #expect(market.changeStates == [.announced] && told?.noticeEnd == end)
    #expect(told?.announcedMaintenance == short.first { $0.account == AccountID(alice) }?.newMaintenance)
    market.house = restarted(&market.house)
    while market.time + second < end { market.price() }
    #expect(market.house.statistics.marginCalls == 0 && market.house.defaults.liquidations.count == 0)

    let before = market.state()
    market.time = end
    market.block([], release: false)
    #expect(market.changeStates == [.inForce] && market.house.statistics.marginCalls == 2)
    #expect(market.account(alice)?.margin.maintenance == told?.announcedMaintenance)
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    #expect(market.state() == before && market.account(alice)?.margin == told)
  }

  @Test func `GOV-1: an invalid proposal names the value and its range, and changes nothing`() {
    let market = Market()
    let faults: [(MarketChange, String)] = [
      (settings(("risk.priceRangePpm", 5)), "risk.priceRangePpm is 5, but must be from 160000 to 900000"),
      (settings(("fees.takerPpm", 50)), "maker <= taker"),
      (settings(("liquidation.enabled", 0)), "liquidation.enabled is false, but must be true"),
      (settings(("liquidation.graceSeconds", .max)), "from 0 to 600"),
      (.settings([MarketSetting(code: 100, value: .names(["bank"]))]), "books its funds alone"),
      (settings(("risk.deltaPpm", 1), ("risk.deltaPpm", 2)), "only once"),
      (.settings([MarketSetting(code: 255, value: .number(0))]), "no parameter 255"),
      (.settings([MarketSetting(code: 10, value: .names(["x"]))]), "risk.priceRangePpm must be from"),
    ]
    for (change, words) in faults {
      #expect(market.house.refusal(of: change)?.reason.contains(words) == true, "\(words)")
      #expect(market.decide(change) == .badTerms)
    }
    #expect(market.house.changes.isEmpty && market.house.market.rulebook.tables.amendments.count == 0)
    market.decide(settings(("fees.takerPpm", 50), ("fees.makerPpm", 20)))
    #expect(market.changeStates == [.inForce] && market.account(alice)?.fees.rates == FeeRates(taker: 50, maker: 20))
  }

  @Test func `CUSTODY-10: added limits outlast a restart, and reach neither version 3 clients nor shards`() throws {
    let market = Market()
    market.decide(settings(("custody.accountDaily", usd(50))))
    market.price(after: 60 * second)
    market.house = restarted(&market.house)
    #expect(market.act(alice, .withdraw(amount: usd(51), destination: [1])).rejection == .dailyLimit)
    var reader = WireReader(Array(market.house.amendments.wireBytes.dropFirst(8)))
    let known: [MarketSetting] = try reader.readArray(limit: 1)
    #expect(known.isEmpty && market.house.amendments.forShards.targets(in: .custody).isEmpty)
  }

  @Test func `GOV-1: a change must fit what is announced, and the value in force cancels an announcement`() {
    let market = Market()
    market.decide(settings(("fees.makerPpm", 250)))
    #expect(market.decide(settings(("fees.takerPpm", 200))) == .badTerms)
    market.decide(settings(("fees.makerPpm", 100)))
    #expect(market.house.amendments.announced.isEmpty && market.decide(settings(("fees.takerPpm", 200))) == nil)
    market.price(after: 100 * second)
    #expect(market.account(alice)?.fees.rates == FeeRates(taker: 200, maker: 100))
  }

  @Test
  func `GOV-2: cancelling the value that offset another gives a new notice, and the warning shows the worst step`() {
    let market = Market(funds: 250_000, liquidation: LiquidationParameters())
    market.trade(contracts: 10)
    let present = market.account(alice)?.margin.maintenance ?? 0
    market.decide(settings(("risk.priceRangePpm", 360_000), ("risk.maintenancePpm", 500_000)))
    market.price(after: 50 * second)
    market.decide(settings(("risk.maintenancePpm", 800_000)))
    let (end, told) = (market.time + 60 * second, market.account(alice)?.margin)
    #expect(market.changeStates == [.announced, .inForce] && told?.noticeEnd == end)
    #expect(told?.announcedMaintenance ?? 0 > present * 3 / 2)
    market.price(after: 20 * second)
    market.decide(settings(("risk.maintenancePpm", 500_000)))
    #expect(market.account(alice)?.margin == told && market.house.statistics.marginCalls == 0)
  }

  @Test func `GOV-2: a contribution can leave the default fund before its lock is made longer`() {
    var genesis = Market.genesis()
    genesis.network = "main"
    let market = Market(genesis)
    market.decide(settings(("liquidation.fundNoticeSeconds", 365 * 86_400)))
    #expect(
      market.house.amendments.announced.first?.from == market.time + Duration64.day + genesis.liquidation.fundNotice)
  }

  @Test func `GOV-2: outside test networks a quorum cannot get around the notice by shortening it`() {
    var genesis = Market.genesis()
    genesis.network = "main"
    let market = Market(genesis)
    market.decide(settings(("governance.noticeSeconds", 1)))
    market.decide(settings(("risk.deltaPpm", 500_000)))
    #expect(market.house.amendments.announced.map(\.from) == Array(repeating: market.time + Duration64.day, count: 2))
  }

  @Test func `GOV-3: a locked batch pays the fees of its close, although the notice ends while it waits`() {
    let sealed = SealedMarket()
    sealed.market.decide(settings(("fees.takerPpm", 5_000)))
    sealed.market.price(after: 59 * second)
    sealed.market.order(bob, .sell, Market.future(), 1_000, at: 100_000)
    let order = PlaceOrder(instrument: Market.future(), side: .buy, quantity: 1_000, price: usd(100_000))
    sealed.block([sealed.envelope(alice, [.place(order)])])
    sealed.market.time += 5 * second
    sealed.block()
    #expect(sealed.house.sealLock != nil && sealed.house.terms.fees.taker == 300)
    sealed.open()
    let fees = sealed.events.compactMap { if case .trade(let trade) = $0 { trade.takerFee } else { nil } }
    #expect(fees == [usd(30)] && sealed.house.terms.fees.taker == 5_000)
  }

  @Test func `GOV-3: turning surface checks off leaves no old smile behind the marks`() {
    var genesis = Market.genesis()
    genesis.risk.surfaceMove = 150_000
    let (market, unchecked) = (Market(genesis), Market())
    market.decide(settings(("risk.surfaceMovePpm", 0)))
    for one in [market, unchecked] { one.price(90_000, after: 60 * second) }
    #expect(
      market.house.market.oracle.tables.smiles.count == 0 && market.house.instruments() == unchecked.house.instruments()
    )
  }

  @Test func `GOV-4: an added underlying is listed, priced and traded beside existing positions`() {
    let market = Market()
    market.trade(contracts: 5)
    let future = Market.future(underlying: 2)
    let listing = Action.list([Listing(instrument: future, tick: 1_000, lot: 1)])
    #expect(market.act(Market.authority, listing).rejection == .badTerms)
    let margin = market.account(alice)?.margin
    #expect([market.decide(.underlying("SOL")), market.decide(.underlying("SOL"))] == [nil, .alreadyListed])
    #expect(market.account(alice)?.margin == margin && market.act(Market.authority, listing).rejection == nil)
    market.time += second
    var observation = market.observation(100_000, 4_000)
    observation.prices.append(IndexQuote(underlying: 2, price: usd(200)))
    market.block(Market.validators.map { market.input(market.transaction($0, [.observe(observation)])) })
    market.order(bob, .sell, future, 10_000, at: 200)
    #expect(market.order(alice, .buy, future, 10_000, at: 200)?.state == .filled)
    var fresh = restarted(&market.house)
    #expect(fresh.account(AccountID(alice)) == market.account(alice))
    #expect(fresh.instrument(future)?.name == "SOL-9JAN26")
  }

  @Test func `GOV-5: the new custodian books deposits from the next block, and the former one no longer`() {
    let market = Market()
    func deposit(by signer: PublicKey) -> RejectionCode? {
      let reference = Digest(words: (market.height, 0, 0, 0))
      return market.act(signer, .deposit(Deposit(account: AccountID(bob), amount: 1, reference: reference))).rejection
    }
    #expect(market.decide(.role(.custodian, Market.validators[3])) == .validatorConflict)
    market.decide(.role(.custodian, key(77)))
    #expect([deposit(by: Market.custodian), deposit(by: key(77))] == [.notAuthorized, nil])
  }

  @Test func `GOV-6, GOV-7: fees go to the funds at any time, and to an account only while Cover 2 is funded`() {
    let market = Market(funds: 250_000, liquidation: LiquidationParameters())
    market.trade(contracts: 10)
    let (insurance, payout) = (SystemAccount.insurance.id, MarketChange.payment(usd(100), to: AccountID(carol)))
    #expect(market.act(carol, .transfer(to: insurance, amount: usd(7))).rejection == nil)
    #expect(market.act(carol, .transfer(to: SystemAccount.fees.id, amount: 1)).rejection == .unknownAccount)
    market.decide(.payment(usd(50), to: insurance))
    #expect(market.cash(insurance) == usd(57) && market.decide(.payment(usd(351), to: insurance)) == .badAmount)

    #expect(market.house.refusal(of: payout)?.reason.contains("Cover 2") == true)
    market.decide(payout)
    #expect(market.changeStates == [.refused] && market.cash(SystemAccount.fees.id) == usd(350))

    #expect(market.act(carol, .fund(amount: market.house.stressLoss() + usd(1))).rejection == nil)
    let cash = market.cash(AccountID(carol))
    market.time += 5 * second
    market.decide(payout)
    #expect(market.changeStates.isEmpty && market.house.changes.count == 1, "it waits for prices")
    market.price()
    market.submit()
    #expect(market.changeStates == [.inForce] && market.cash(AccountID(carol)) == cash + usd(100))
  }

  @Test func `GOV-7: nothing is paid out while a claim is open`() {
    let later = Market.future(expiry: Market.friday + Duration64.day)
    var genesis = Market.genesis(funds: 30_000, liquidation: LiquidationParameters())
    genesis.listings.append(Listing(instrument: later, tick: 500_000, lot: 1))
    let market = Market(genesis, version: 3)
    market.order(alice, .sell, Market.future(), 1_000, at: 100_000)
    market.order(bob, .buy, Market.future(), 1_000, at: 100_000)
    market.order(carol, .sell, later, 100, at: 100_000)
    market.order(bob, .buy, later, 100, at: 100_000)
    market.price(131_000, after: Market.friday - 5 * second - market.time)
    for _ in 0..<65 { market.price(131_000) }
    market.upgradeNow()
    #expect(market.house.statistics.claims > 0)
    #expect(market.decide(.payment(usd(1), to: AccountID(carol))) == .fundLocked)
    #expect(market.decide(.payment(usd(1), to: SystemAccount.insurance.id)) == nil)
  }

  @Test func `KEY-1: a delegated key ends at its time, however few blocks have passed`() {
    let (market, bot) = (Market(), key(50))
    let terms = Delegation(key: bot, scope: .trade, until: Delegation.anyHeight)
    func cancel() -> RejectionCode? {
      var transaction = market.transaction(bot, [.cancel(.all)])
      transaction.account = AccountID(alice)
      market.submit(transaction)
      return market.result.outcomes[0].rejection
    }
    #expect(market.act(alice, .delegate(terms, expiresAt: market.time)).rejection == .badTime)
    let end = market.time + 30 * Duration64.day
    market.act(alice, .delegate(terms, expiresAt: end))
    market.time = end - 1
    #expect(cancel() == nil && market.account(alice)?.keyExpiries == [bot: end])
    market.time = end
    #expect(cancel() == .notAuthorized && market.account(alice)?.delegations == [])
    market.act(alice, .delegate(terms))
    #expect(cancel() == nil && market.house.market.delegations.tables.keyExpiries.count == 0)
  }

  @Test func `VER-2: version 2 knows none of it`() {
    let terms = Delegation(key: bob, scope: .trade, until: 9)
    for action in [Action.proposeChange(.market(.underlying("SOL"))), .delegate(terms, expiresAt: 9)] {
      #expect((try? WireReader.decode(Action.self, from: action.wireBytes)) == action)
      #expect((try? WireReader.decode(Action.self, from: action.wireBytes, rules: ProtocolRules(version: 2))) == nil)
    }
    let gift = Action.transfer(to: SystemAccount.insurance.id, amount: 1)
    #expect(Market(Market.genesis(), version: 2).act(alice, gift).rejection == .unknownAccount)
  }
}

@Suite struct GapAllowanceTermsTests {
  private let btc = "risk.gapAllowance.BTC"

  @Test func `GAP-2: founding underlyings of a test network start at ten million, and added ones at the funds`() {
    let market = Market()
    #expect(market.decide(settings(("risk.gapAllowance.SOL", 1))) == .badTerms)
    market.decide(.underlying("SOL"))
    #expect([0, 1, 2].map(market.house.terms.gapAllowance) == [usd(10_000_000), usd(10_000_000), nil])
    market.decide(settings(("risk.gapAllowance.SOL", usd(7)), (btc, MarketParameter.funds)))
    market.house = restarted(&market.house)
    #expect([0, 1, 2].map(market.house.terms.gapAllowance) == [nil, usd(10_000_000), usd(7)])
    #expect(market.house.amendments.announced.isEmpty && market.decide(settings((btc, -2))) == .badTerms)
  }

  @Test func `GAP-2: a lower allowance applies at once, and a higher one after a notice that is no margin notice`() {
    var genesis = Market.genesis()
    (genesis.network, genesis.liquidation.insurance) = ("main", usd(1_000))
    let market = Market(genesis)
    #expect(market.house.terms.gapAllowance(of: 0) == nil)
    market.decide(settings((btc, usd(999))))
    for higher in [usd(5_000), MarketParameter.funds] {
      market.decide(settings((btc, higher)))
      #expect(market.changeStates == [.announced] && market.house.marginNoticeEnd == nil)
      #expect(market.house.terms.gapAllowance(of: 0) == usd(999))
    }
    market.price(after: Duration64.day)
    #expect(market.house.terms.gapAllowance(of: 0) == nil)
  }

  @Test func `GAP-2: version 3 knows no allowance, and its clients find none among the settings`() throws {
    let market = Market(Market.genesis(), version: 3)
    #expect(market.house.refusal(of: settings((btc, 1)))?.reason == "there is no parameter 128")
    #expect(market.decide(settings((btc, 1))) == .badTerms)
    market.upgradeNow()
    #expect(market.decide(settings((btc, 1))) == nil)
    let bytes = market.house.amendments.wireBytes
    #expect(Array(bytes[8..<16]) == [0, 0, 0, 0, 1, 0, 0, 0])
    #expect(try WireReader.decode(MarketAmendments.self, from: bytes) == market.house.amendments)
  }
}

@Suite struct PriceRangeTermsTests {
  private let btc = "risk.priceRangePpm.BTC"

  @Test func `RAISE-1: a raise survives a restart, shows in a what-if, and ends with its announcement`() throws {
    let market = Market()
    market.trade(contracts: 1)
    market.decide(settings(("risk.priceRangePpm.ETH", 500_000)))
    #expect(market.account(Market.alice)?.margin.initial == usd(19_050))
    market.decide(settings((btc, 360_000), ("risk.deltaPpm", 20_000)))
    market.house = restarted(&market.house)
    let margin = try market.house.whatIf(AccountID(Market.alice), WhatIf()).after.margin
    #expect(margin.initial == usd(38_050) && margin.maintenance == usd(14_925))
    #expect(margin.announcedMaintenance == usd(29_825))
    market.decide(settings((btc, 0), ("risk.deltaPpm", 10_000)))
    #expect(market.account(Market.alice)?.margin.initial == usd(19_050))
  }

  @Test func `RAISE-4, RAISE-1: version 3 has neither, and its clients find no range among the settings`() throws {
    let market = Market(Market.genesis(), version: 3)
    market.trade(contracts: 1)
    #expect(market.decide(settings((btc, 300_000))) == .badTerms)
    market.decide(settings(("risk.priceRangePpm", 300_000)))
    #expect(market.account(Market.alice)?.margin.initial == usd(19_050))

    let new = Market()
    for change in [settings((btc, 30)), settings(("risk.priceRangePpm.SOL", 300_000))] {
      #expect(new.decide(change) == .badTerms)
    }
    new.decide(settings((btc, 500_000)))
    new.price(after: 61 * second)
    #expect([0, 1].map(new.house.terms.leastPriceRange) == [500_000, 180_000])
    let bytes = new.house.amendments.wireBytes
    #expect(Array(bytes[8..<16]) == [0, 0, 0, 0, 1, 0, 0, 0])
    #expect(try WireReader.decode(MarketAmendments.self, from: bytes) == new.house.amendments)
  }
}

@Suite struct SafeTermsTests {
  @Test(
    arguments: [
      ("risk.maintenancePpm", 500_000, 499_999), ("risk.priceRangePpm", 160_000, 159_999),
      ("liquidation.graceSeconds", 600, 601), ("governance.noticeSeconds", 604_800, 604_801),
    ] as [(String, Int64, Int64)])
  func `SAFE-1: an unsafe value is refused, but one that version 3 accepted only warns`(
    name: String, edge: Int64, beyond: Int64
  ) {
    let market = Market(Market.genesis(), version: 3)
    #expect(market.decide(settings((name, beyond))) == nil)
    market.upgradeNow()
    #expect(market.house.unsafeValues.count == 1)
    market.price(after: 61 * second)
    let reason = market.house.refusal(of: settings((name, beyond)))?.reason ?? ""
    #expect(reason.hasPrefix("\(name) is \(beyond), but must be from") && reason.contains("\(edge)"))
    #expect(market.house.unsafeValues == [reason] && market.decide(settings((name, beyond))) == .badTerms)
    #expect(market.decide(settings(("risk.deltaPpm", 9_000))) == nil && market.decide(settings((name, edge))) == nil)
  }

  @Test func `SAFE-1: a margin notice lasts at most a week`() {
    let market = Market(Market.genesis())
    let refusals = [604_800, 604_801].map {
      market.act(Market.validators[0], .proposeChange(.parameter(ParameterValue(.marginNoticeSeconds, $0)))).rejection
    }
    #expect(refusals == [nil, .badTerms])
  }

  @Test func `SAFE-2: a lowered grace shortens a running one`() {
    var genesis = Market.genesis()
    genesis.liquidation.grace = 600 * second
    let market = Market(genesis)
    market.price(after: 20 * second)
    market.decide(settings(("governance.noticeSeconds", 1)))
    market.decide(settings(("liquidation.graceSeconds", 5)))
    market.price()
    #expect(
      market.house.market.oracle.tables.graces[FeedKey(0)]?.until == market.time + 5 * second)
  }
}
