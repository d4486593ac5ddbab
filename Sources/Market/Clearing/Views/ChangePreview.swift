// What new market parameters would mean for the accounts, at present prices and positions.

public import Governance
public import Primitives

/// A copy of the house under terms that are not in force yet. It can be read on any thread.
public struct ChangePreview: Sendable {
  /// An account that would not cover its initial margin, and needs more than it does now.
  public struct Shortfall: Hashable, Sendable {
    public let account: AccountID
    public let equity: Amount
    public let initial: Amount
    public let maintenance: Amount
    public let newInitial: Amount
    public let newMaintenance: Amount
  }

  public private(set) var present: ClearingHouse
  /// With the settings, and with everything that is announced.
  public private(set) var future: ClearingHouse

  /// Nil if the settings are invalid.
  public init?(of settings: [MarketSetting], in house: ClearingHouse) {
    var record = house.amendments
    guard
      record.announce(settings, of: 0, at: house.market.now, from: house.start(of: settings), after: house.terms)
        == nil
    else {
      return nil
    }
    (present, future) = (house, house)
    future.market.adopt(record.announcedTerms(after: house.terms))
  }

  /// Those furthest below their maintenance margin first. It goes through all holdings.
  public mutating func shortfalls() -> [Shortfall] {
    var found: [Shortfall] = []
    for number in future.market.portfolios.all where future.market.portfolios[number].holdingCount > 0 {
      let new = future.market.portfolios.statement(number)
      future.market.portfolios.leaveCells(of: number)
      guard new.excess < 0 else { continue }
      let old = present.market.portfolios.statement(number)
      guard new.initial > old.initial || new.maintenance > old.maintenance else { continue }
      found.append(
        Shortfall(
          account: future.market.portfolios[number].id, equity: new.equity, initial: old.initial,
          maintenance: old.maintenance, newInitial: new.initial, newMaintenance: new.maintenance))
    }
    return found.sorted {
      (Int128($0.equity) - Int128($0.newMaintenance), $0.account)
        < (Int128($1.equity) - Int128($1.newMaintenance), $1.account)
    }
  }
}
