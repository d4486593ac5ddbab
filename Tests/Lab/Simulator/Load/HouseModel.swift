// The actions of the simulated custodian and listing authority. The informed ones keep the market open: they list new
// expiries, reopen suspended instruments and close withdrawals.

import Clearing
import Primitives

struct HouseModel {
  /// Validators quote surfaces for at most six expiries of each underlying.
  private static let expiriesWanted: Int = 5
  /// The authority waits this long for one listing to execute before it sends another.
  private static let listingPause: Instant = 3 * Duration64.second

  private var random: SeededRandom
  private let accounts: [AccountID]
  private let options: LoadOptions
  private var lastReference: UInt64 = 0
  private var lastClosed: UInt64 = 0
  /// The latest expiry that was listed, in hours after the genesis, and when.
  private var listedHours: Int64 = 8
  private var listedAt: Timestamp = 0

  init(accounts: [AccountID], options: LoadOptions, random: SeededRandom) {
    self.accounts = accounts
    self.options = options
    self.random = random
  }

  // MARK: Custodian

  /// A careless deposit repeats the previous reference.
  mutating func deposit(isCareless: Bool) -> Action {
    if !isCareless { lastReference += 1 }
    return .deposit(
      Deposit(
        account: random.element(of: accounts) ?? .zero, amount: random.between(1, options.funds / 20),
        reference: Digest(words: (0, 0, 1, lastReference))))
  }

  /// Pays or refuses the next open withdrawal; nil if there is none. Now and then it looks for those that it has missed.
  mutating func closeWithdrawal(in market: MarketSnapshot) -> Action? {
    let first: UInt64 = random.below(16) == 0 ? 0 : lastClosed + 1
    guard let open = market.clearing.withdrawals(from: first, limit: 1).first else { return nil }
    lastClosed = max(lastClosed, open.number)
    return .closeWithdrawal(number: open.number, paid: random.below(3) != 0)
  }

  mutating func closeAnyWithdrawal(in market: MarketSnapshot) -> Action {
    .closeWithdrawal(number: random.below(market.clearing.statistics.nextWithdrawal) + 1, paid: random.below(3) != 0)
  }

  // MARK: Listing authority

  /// Lists another expiry if too few are left. The faster the market clock runs, the further apart they are.
  mutating func listExpiry(in market: MarketSnapshot) -> Action? {
    guard market.expiries.count < Self.expiriesWanted, market.wall - listedAt >= Self.listingPause else { return nil }
    listedAt = market.wall
    listedHours = max(listedHours, hoursPassed(market) + 1) + 1 + random.between(0, options.clockRate / 50)
    return .list(Self.listings(hours: listedHours))
  }

  /// An expiry that is listed already, or has passed.
  mutating func listCarelessly(in market: MarketSnapshot) -> Action {
    .list(Self.listings(hours: random.below(2) == 0 ? listedHours : hoursPassed(market)))
  }

  /// Reopens a suspended instrument, or suspends one; nil if none is listed.
  mutating func changeState(in market: MarketSnapshot) -> Action? {
    if let instrument = random.element(of: market.suspended), random.below(4) != 0 {
      return .setState(instrument, .open)
    }
    return random.element(of: market.listed).map { .setState($0, random.below(2) == 0 ? .cancelOnly : .halted) }
  }

  /// Any instrument of the genesis or of the latest listing, expired or not.
  mutating func anyInstrument() -> InstrumentID {
    let hours: Int64 = random.below(4) == 0 ? listedHours : [1, 2, 4, 8][Int(random.below(4))]
    let listings: [Listing] = Self.listings(hours: hours)
    return listings[Int(random.below(UInt64(listings.count)))].instrument
  }

  private func hoursPassed(_ market: MarketSnapshot) -> Int64 {
    (market.marketTime - Identities.epoch) / Duration64.hour
  }

  private static func listings(hours: Int64) -> [Listing] {
    Identities.listings(expiry: Identities.epoch + hours * Duration64.hour)
  }
}
