// What an account's next expiry is predicted to do, against what the engine does when it comes.

import Clearing
import Primitives
import Survival
import Testing

@testable import SurvivalFixtures

@Suite struct ExpiryOutlookTests {
  private static let hour = Duration64.hour
  private static let expiry = Venue.start + hour
  /// A round then takes the market clock a minute on.
  private static let fastClock: Int64 = 60
  /// Five expiring calls in the money hedge five later futures.
  private static var hedged: [Leg] { [.call(90_000, 5, life: hour), .future(-5)] }
  /// The scale of a delta.
  private static let oneContract: Int64 = 1_000_000_000_000

  private func future(_ contracts: Double, life: Int64, underlying: UnderlyingID = 0) -> Leg {
    Leg(kind: .future, strike: 0, contracts: contracts, underlying: underlying, life: life)
  }

  private func predict(_ venue: Venue) throws -> ExpiryOutlook {
    let portfolio = try #require(venue.house.portfolio(of: venue.account))
    let outlook = AccountOutlook(portfolio, pause: {})
    return try #require(outlook.expiry)
  }

  private func run(_ venue: Venue, until marketTime: Timestamp, indices: [Double] = Venue.indices) {
    while venue.house.marketTime(at: venue.time) < marketTime { venue.publish(indices: indices) }
  }

  /// Lets the expiry come, and compares the account with the outlook to within a dollar.
  private func expectComesTrue(_ outlook: ExpiryOutlook, in venue: Venue, indices: [Double] = Venue.indices) throws {
    run(venue, until: outlook.expiry.time, indices: indices)
    try #require(venue.house.nextExpiry(of: venue.account) != outlook.expiry)
    let real = try venue.margin()
    let after = outlook.after
    let pairs = [
      (after.equity, real.equity), (after.initial, real.initial), (after.maintenance, real.maintenance),
      (after.stop ?? 0, real.stopLevel ?? 0),
    ]
    for (predicted, found) in pairs { #expect(abs(predicted - found) <= usd(1), "\(after) against \(real)") }
    let totals = try #require(venue.house.greeks(of: venue.account)).totals
    #expect(outlook.greeksAfter.map(\.underlying) == totals.map(\.underlying))
    for (predicted, found) in zip(outlook.greeksAfter, totals) {
      #expect(abs(predicted.delta - found.delta) <= Self.oneContract / 10_000)
    }
  }

  @Test func `Five expiring calls leave five futures with the margin that was predicted`() throws {
    let venue = try Venue(Self.hedged, clockRate: Self.fastClock)
    let outlook = try predict(venue)
    #expect(outlook.expiry.time == Self.expiry && outlook.breach == nil)
    #expect(outlook.after.initial == usd(96_250) && outlook.after.maintenance == usd(75_125))
    #expect(outlook.greeksAfter.map(\.delta) == [-5 * Self.oneContract])
    try expectComesTrue(outlook, in: venue)
  }

  @Test func `An account far above its margin is warned, and gets the margin call while its hedge fades`() throws {
    let venue = try Venue(Self.hedged, clockRate: Self.fastClock)
    let before = try venue.margin()
    try venue.setBuffer(.liquidation, to: 2.5 * Double(before.initial) / 1e6)
    let outlook = try predict(venue)
    let breach = try #require(outlook.breach)
    #expect(breach.level == .maintenance && breach.amount == usd(75_125))
    #expect(outlook.expiry.fadeStart == Self.expiry - 30 * Duration64.minute)

    run(venue, until: outlook.expiry.fadeStart)
    let atFadeStart = try venue.margin()
    #expect(abs(atFadeStart.maintenance - before.maintenance) < usd(100))
    while try venue.margin().mode == .standard, venue.house.marketTime(at: venue.time) < Self.expiry { venue.publish() }
    #expect(try venue.margin().mode == .marginCall && venue.house.marketTime(at: venue.time) < Self.expiry)
  }

  @Test func `Underlyings that expire together settle together, and later options decay meanwhile`() throws {
    let ether: [Leg] = [future(50, life: Self.hour, underlying: 1), .future(-50, underlying: 1)]
    let bitcoin: [Leg] = [.call(100_000, 5, life: Self.hour), .call(100_000, -5, life: 26 * Self.hour)]
    let venue = try Venue(ether + bitcoin, clockRate: Self.fastClock)
    let outlook = try predict(venue)
    #expect(outlook.greeksAfter.last?.delta == -50 * Self.oneContract)
    try expectComesTrue(outlook, in: venue)
    #expect(venue.house.nextExpiry(of: venue.account)?.time == Venue.start + 26 * Self.hour)
  }

  @Test func `In the settlement window, the part of the price that is fixed already counts`() throws {
    let venue = try Venue([future(1, life: Self.hour), .future(-1)], clockRate: Self.fastClock)
    let equity = try venue.margin().equity
    let fallen: [Double] = [97_000, 4_000]
    run(venue, until: Self.expiry - 16 * Duration64.minute)
    run(venue, until: Self.expiry - 10 * Duration64.minute, indices: fallen)
    let outlook = try predict(venue)
    // Half of the window has the lower price, so the long future loses half of what the short one gains.
    #expect(abs(outlook.after.equity - equity - usd(1_500)) <= usd(1))
    try expectComesTrue(outlook, in: venue, indices: fallen)
  }

  @Test func `Orders in expiring contracts and their combos go, and later ones stay`() throws {
    let (first, later) = (future(1, life: Self.hour), Leg.future(1))
    let venue = try Venue([first, later], clockRate: Self.fastClock)
    let legs = [ComboLeg(instrument: first.id, ratio: 1), ComboLeg(instrument: later.id, ratio: -1)]
    venue.block([(Venue.trader, .createCombo(legs))])
    let combo = try #require(venue.house.combos().first).id
    for (id, price) in [(first.id, usd(99_000)), (later.id, usd(99_000)), (combo, usd(-10))] {
      venue.block([(Venue.trader, .place(PlaceOrder(instrument: id, side: .buy, quantity: 1_000, price: price)))])
    }
    try #require(venue.house.orderNumbers(of: venue.account).count == 3)
    try expectComesTrue(try predict(venue), in: venue)
    #expect(venue.house.orderNumbers(of: venue.account).count == 1)
  }

  @Test func `Short options that expire too can bring a margin call that the margin afterwards would not`() throws {
    let venue = try Venue(Self.hedged + [.call(150_000, -40, life: Self.hour)])
    try venue.setBuffer(.liquidation, to: 80_000)
    let outlook = try predict(venue)
    let breach = try #require(outlook.breach)
    #expect(outlook.after.maintenance == usd(75_125) && outlook.after.equity > usd(75_125))
    // The maintenance margin has 60 % of a charge of 500 for each of the 40 calls.
    #expect(breach.level == .maintenance && abs(breach.amount - usd(75_125 + 12_000)) < usd(50))
  }

  @Test func `A fully collateralised account gets its collateral back, and no warning`() throws {
    let puts: [Leg] = [.put(100_000, -1, life: Self.hour), .put(80_000, -1)]
    let venue = try Venue(puts, clockRate: Self.fastClock, isCollateralised: true)
    try venue.setBuffer(.liquidation, to: 180_001)
    let outlook = try predict(venue)
    #expect(outlook.after.initial == usd(80_000) && outlook.after.maintenance == 0 && outlook.breach == nil)
    try expectComesTrue(outlook, in: venue)
  }

  @Test func `After its last expiry an account needs no margin, and has no next one`() throws {
    let venue = try Venue([future(1, life: Self.hour)], clockRate: Self.fastClock)
    let outlook = try predict(venue)
    #expect(outlook.after.initial == 0 && outlook.greeksAfter.isEmpty)
    try expectComesTrue(outlook, in: venue)
    let portfolio = try #require(venue.house.portfolio(of: venue.account))
    #expect(ExpiryOutlook(portfolio) == nil)
  }

  @Test func `A perpetual is never the next expiry, and has no curve at expiry`() throws {
    let venue = try Venue([.perpetual(-5)])
    let portfolio = try #require(venue.house.portfolio(of: venue.account))
    let outlook = AccountOutlook(portfolio, pause: {})
    #expect(venue.house.nextExpiry(of: venue.account) == nil && outlook.expiry == nil)
    #expect(outlook.moves.map(\.expiry) == [nil] && outlook.moves.map(\.atExpiry) == [[]])
  }

  @Test func `A perpetual outlasts the expiry of its hedge, and follows the index until then`() throws {
    let venue = try Venue([future(5, life: Self.hour), .perpetual(-5)], clockRate: Self.fastClock)
    let portfolio = try #require(venue.house.portfolio(of: venue.account))
    let curve = try #require(AccountOutlook(portfolio, pause: {}).moves.first)
    #expect(curve.expiry == Self.expiry && Set(curve.atExpiry.map(\.value)).count == 1)
    let outlook = try predict(venue)
    #expect(outlook.expiry.time == Self.expiry && outlook.greeksAfter.map(\.delta) == [-5 * Self.oneContract])
    try expectComesTrue(outlook, in: venue)
  }

  @Test func `An expiry can be more than a year away`() throws {
    let year = 365 * Duration64.day
    let outlook = try predict(Venue([future(5, life: 2 * year), future(-5, life: 3 * year)]))
    #expect(outlook.expiry.time == Venue.start + 2 * year && outlook.after.maintenance == usd(75_125))
  }

  @Test func `Under version 1 hedges do not fade, so the margin changes only with the expiry`() throws {
    let venue = try Venue([future(1, life: Self.hour)], version: 1)
    #expect(try predict(venue).expiry.fadeStart == Self.expiry)
  }
}
