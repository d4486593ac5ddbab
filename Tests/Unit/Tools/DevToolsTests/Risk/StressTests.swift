// Stress tests of a real engine, and the file of moves.

import Clearing
import DevTools
import Primitives
import Stress
import Testing

@Suite struct StressTests {
  private let trader: PublicKey = PublicKey(words: (2, 0, 0, 0))
  private let maker: PublicKey = PublicKey(words: (3, 0, 0, 0))
  private let other: PublicKey = PublicKey(words: (4, 0, 0, 0))
  private let header: String = "move,underlying,spot,volatility,days\n"

  private func usd(_ dollars: Int64) -> Amount { dollars * 1_000_000 }

  private func instrument(_ kind: InstrumentKind, _ strike: Int64 = 0, days: Int64 = 0) throws -> InstrumentID {
    try #require(
      InstrumentID(underlying: 0, kind: kind, expiry: FlatMarket.expiry + days * Duration64.day, strike: usd(strike)))
  }

  /// The trader has bought these contracts from the maker at their marks, without fees.
  private func market(_ legs: [(InstrumentID, Int64)], version: ProtocolVersion = newestProtocolVersion) throws
    -> OfflineMarket
  {
    var market = try OfflineMarket(
      FlatMarket.snapshot(100_000), symbols: ["BTC"], instruments: Set(legs.map(\.0)), version: version
    ) { genesis in
      genesis.accounts = [(trader, usd(10_000_000)), (maker, usd(100_000_000)), (other, usd(23_000))].map {
        FundedAccount(account: AccountID($0.0), amount: $0.1)
      }
      genesis.fees = FeeSchedule(taker: 0, maker: 0)
      (genesis.liquidation.houseCapital, genesis.liquidation.insurance) = (usd(5_000), usd(20_000))
    }
    for (id, contracts) in legs { try buy(contracts, id, for: trader, &market) }
    return market
  }

  private func buy(_ contracts: Int64, _ id: InstrumentID, for buyer: PublicKey, _ market: inout OfflineMarket) throws {
    let price = try #require(market.house.instrument(id)?.markPrice)
    for (key, side) in [(maker, Side.sell), (buyer, .buy)] {
      try send(.place(PlaceOrder(instrument: id, side: side, quantity: contracts * 1_000, price: price)), key, &market)
    }
  }

  private func send(_ action: Action, _ key: PublicKey, _ market: inout OfflineMarket) throws {
    let succeeded = market.execute([(key, [action])])
    try #require(succeeded, "\(action)")
  }

  private func outcome(_ market: OfflineMarket, percent: Int64, top: Int = 10) throws -> StressOutcome {
    let move = try #require(StressMove(name: "", changes: [WhatIf.Move(underlying: 0, spot: percent * 10_000)]))
    return StressTest(HouseSnapshot(market.house)).outcome(of: move, top: top)
  }

  /// On a flat smile it makes no difference that a what-if query moves the smile with the forward.
  @Test func equityAgreesWithTheWhatIfQuery() throws {
    let house = try market([
      (instrument(.future, days: 40), 2), (instrument(.put, 99_000), 3), (instrument(.call, 110_000, days: 10), 5),
    ]).house
    let snapshot = HouseSnapshot(house)
    #expect(snapshot.accounts.map(\.owner) == [AccountID(trader), AccountID(maker)])
    for move in StressMove.builtIn(for: house.genesis.underlyings) {
      var question = WhatIf()
      question.moves = move.changes
      let expected = try snapshot.accounts.map { try house.whatIf($0.owner, question).after.margin.equity }
      #expect(snapshot.equities(after: move.changes) == expected, "\(move.name)")
    }
  }

  @Test func builtInMovesFindALossBetweenTheScenariosOfVersionTwo() throws {
    var market = try market([(instrument(.future), 100), (instrument(.put, 97_750), 400)], version: 2)
    let cash = try market.house.whatIf(AccountID(trader), WhatIf()).before.cash
    try send(.transfer(to: AccountID(maker), amount: cash - usd(100)), trader, &market)
    let test = StressTest(HouseSnapshot(market.house))
    let outcomes = StressMove.builtIn(for: market.house.genesis.underlyings).map { test.outcome(of: $0) }
    let worst = try #require(outcomes.max { $0.uncovered < $1.uncovered })
    #expect(worst.name == "spot -2%, 1 day")
    #expect(worst.uncovered == usd(199_900))
    #expect(worst.owners.map(\.id) == [AccountID(trader)])
  }

  @Test func `LIQ-9: stress losses add up by owner and go down the waterfall`() throws {
    let future = try instrument(.future, days: 40)
    var market = try market([(future, 2)])
    try buy(1, future, for: other, &market)
    try send(.fund(amount: usd(1_000)), other, &market)
    try send(.fund(amount: usd(10_000)), maker, &market)
    for number: SubAccountNumber in [1, 2] {
      try send(.openSubAccount(number), trader, &market)
      let transfer = PositionTransfer(
        account: AccountID(subAccount: number, of: AccountID(trader)),
        positions: [MovedPosition(instrument: future, quantity: 1_000)], cash: usd(25_000))
      try send(.transferPositions(transfer), trader, &market)
    }
    let reached = try [-22, -23, -25, -30, -35, -38, -50].map { try outcome(market, percent: $0).reaches }
    #expect(reached == [nil, .ownShares, .houseCapital, .insurance, .defaultFund, .assessment, .otherTraders])
    // The millions in the trader's main account cover nothing.
    let crash = try outcome(market, percent: -50)
    #expect(crash.owners.map(\.id) == [AccountID(trader), AccountID(other)])
    #expect(crash.owners.map(\.uncovered) == [50_000, 28_000].map(usd))
    #expect(crash.owners.map(\.accounts) == [2, 1])
    #expect(crash.waterfall.map(\.used) == [1_000, 5_000, 20_000, 10_000, 10_000, 32_000].map(usd))
    let short = try outcome(market, percent: -50, top: 1)
    #expect(short.owners.map(\.id) == [AccountID(trader)])
    #expect(short.uncovered == usd(78_000))
  }

  @Test func pricesAgeEvenWithoutBlocks() throws {
    let house = try market([(instrument(.future), 1)]).house
    let test = StressTest(HouseSnapshot(house))
    #expect(test.stalePrices(at: house.timestamp + Limits.freshFor).isEmpty)
    #expect(test.stalePrices(at: house.timestamp + Duration64.minute).map(\.age) == [Duration64.minute])
  }

  @Test func aRowForOneUnderlyingOverridesTheRowForAll() throws {
    let scratch = try ScratchDirectory()
    defer { withExtendedLifetime(scratch) {} }
    let path = try scratch.write("f", header + "crash,eth,-0.45,,\ncrash,,-30%,40%,0.5\n")
    let expected = [
      WhatIf.Move(underlying: 0, spot: -300_000, volatility: 400_000, time: Duration64.day / 2),
      WhatIf.Move(underlying: 1, spot: -450_000),
    ]
    var warnings: [String] = []
    let moves = try StressMove.read(path, symbols: ["BTC", "ETH"]) { warnings.append($0) }
    #expect(moves.map(\.changes) == [expected])
    #expect(warnings.count { $0.hasSuffix("not as the value in the row for all") } == 2)
  }

  @Test(arguments: [
    ("@#1 crash,all,-50%,40%,0\ncalm,all,1%,0,0", 2, "is read as a name"),
    ("@#1 crash,all,-50%\ncalm,all,1%,0,0", 1, "skipped 1 comment row, starting at line 2"),
    ("crash,all,-50%,40%,0\n@calm,all,1%,0,0", 1, "skipped 1 line above the header"),
    ("@Flash crash,BTC,-50%,0,0\nflash-crash,ETH,-50%,0,0", 2, "is a separate move"),
    ("@crash,BTC,-50%,0,0\n\u{ff43}r\u{200b}ash.,ETH,-50%,0,0", 2, "is a separate move"),
    ("@crash,BTC,-50%,0,0\ncrahs,ETH,-50%,0,0\ncase A,all,0,0,1\ncase B,all,0,0,2", 4, "from \"crash\""),
    ("@rally,BTC,9%,0,0\nraly,ETH,9%,0,0\nup 1.5,all,1.5%,0,0\nup 15,all,15%,0,0", 4, "from \"rally\""),
    ("move,underlying,spot (%),volatility,days (h)\na,all,1,0,2", 1, "the unit in \"days (h)\""),
    ("@by -5,all,N/A,0,0\nby 5,all,5%,,", 2, "counts as zero"),
    ("skew,@1,a,all,1%,0,0", 1, "columns not used: skew"),
    ("move,underlying,spot,volatility,days,\na,all,1%,0,0,5", 1, "columns without a name"),
  ])
  func whatMayWeakenAMoveGetsOneWarning(text: String, count: Int, warning: String) throws {
    let scratch = try ScratchDirectory()
    defer { withExtendedLifetime(scratch) {} }
    var warnings: [String] = []
    let path = try scratch.write("f", text.replacing("@", with: header))
    let moves = try StressMove.read(path, symbols: ["BTC", "ETH"]) { warnings.append($0) }
    #expect(moves.count == count)
    #expect(warnings.map { $0.contains(warning) } == [true], "\(warnings)")
  }

  @Test(arguments: [
    ("b,all,5,0,0", "spot"), ("b,all,-100%,0,0", "spot"), ("b,all,0,1e300%,0", "volatility"), ("b,all,0,0,-1", "days"),
    ("b,SOL,0,0,0", "underlying"), ("a,,0,0,1", "underlying"), (",all,0,0,0", "move"), ("Total,all,1%,0,0", "the row"),
  ])
  func aBadMoveIsRefusedWithItsLine(row: String, cause: String) throws {
    let error = try FlatMarket.refusal(of: header + "a,all,1%,0,0\n" + row) {
      try StressMove.read($0, symbols: ["BTC"]) { _ in }
    }
    #expect(error.hasPrefix("f:3: \(cause)"))
  }
}
