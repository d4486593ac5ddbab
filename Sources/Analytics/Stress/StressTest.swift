// What the accounts of a house could not pay after a move, and who would pay instead (LIQ-9).

public import Clearing
public import Primitives

/// Layers 2 to 6 of the default waterfall, and then what traders pay: layer 7, and before version 4 also layer 8.
public enum WaterfallLayer: String, CaseIterable, Sendable {
  case ownShares, houseCapital, insurance, defaultFund, assessment, otherTraders

  public func title(under rules: ProtocolRules) -> String {
    switch self {
    case .ownShares: "defaulters' fund shares"
    case .houseCapital: "house capital"
    case .insurance: "insurance fund"
    case .defaultFund: "default fund"
    case .assessment: "assessment of members"
    case .otherTraders: rules.curesAtStopLevel ? "step's winners" : "other traders"
    }
  }
}

public struct StressOutcome: Sendable {
  public struct Owner: Sendable {
    public let id: AccountID
    public fileprivate(set) var uncovered: Amount = 0
    /// Its accounts with negative equity.
    public fileprivate(set) var accounts: Int = 0
  }

  public struct Draw: Sendable {
    public let layer: WaterfallLayer
    /// Nil for the last layer, which takes whatever is left.
    public let available: Amount?
    public let used: Amount
  }

  public let name: String
  /// The sum of all negative equity, and the number of accounts that have some.
  public fileprivate(set) var uncovered: Amount = 0
  public fileprivate(set) var accounts: Int = 0
  /// Largest loss first.
  public fileprivate(set) var owners: [Owner] = []
  public fileprivate(set) var waterfall: [Draw] = []

  /// The last layer that pays.
  public var reaches: WaterfallLayer? { waterfall.last { $0.used > 0 }?.layer }
}

/// A move costs one pricing for each held instrument, and one multiplication for each position.
public struct StressTest {
  public static let defaultTop: Int = 10
  public static let topRange: ClosedRange<Int> = 1...100

  private let house: HouseSnapshot
  private var owners: [StressOutcome.Owner] = []
  /// For each account, an index into `owners`.
  private var ownerIndices: [Int] = []

  public init(_ house: HouseSnapshot) {
    self.house = house
    var indices = [AccountID: Int](minimumCapacity: house.accounts.count)
    for account in house.accounts {
      let index = indices[account.owner] ?? owners.count
      if index == owners.count {
        indices[account.owner] = index
        owners.append(StressOutcome.Owner(id: account.owner))
      }
      ownerIndices.append(index)
    }
  }

  /// The underlyings whose prices are too old for new risk at a real time. The age is nil if a price is missing.
  public func stalePrices(at now: Timestamp) -> [(underlying: UnderlyingID, age: Int64?)] {
    house.pricedAt.filter { now - $0.value > Limits.freshFor }.sorted { $0.key < $1.key }
      .map { ($0.key, $0.value > 0 ? now - $0.value : nil) }
  }

  /// Every account with negative equity defaults at once, and none pays for another (U3). Lists the `top` owners.
  public func outcome(of move: StressMove, top: Int = StressTest.defaultTop) -> StressOutcome {
    let equities = house.equities(after: move.changes)
    var outcome = StressOutcome(name: move.name)
    var owners = owners
    for (equity, owner) in zip(equities, ownerIndices) where equity < 0 {
      let debt = Amount(clamping: equity.magnitude)
      owners[owner].uncovered = owners[owner].uncovered.saturatingAdding(debt)
      owners[owner].accounts += 1
      outcome.uncovered = outcome.uncovered.saturatingAdding(debt)
      outcome.accounts += 1
    }
    for owner in owners where owner.uncovered > 0 {
      let rank = (outcome.owners.lastIndex { $0.uncovered >= owner.uncovered } ?? -1) + 1
      guard rank < top else { continue }
      outcome.owners.insert(owner, at: rank)
      if outcome.owners.count > top { outcome.owners.removeLast() }
    }
    outcome.waterfall = waterfall(paying: outcome.uncovered, equities)
    return outcome
  }

  private func waterfall(paying loss: Amount, _ equities: [Amount]) -> [StressOutcome.Draw] {
    var (own, mutual, assessment): (Amount, Amount, Amount) = (0, 0, 0)
    for (account, equity) in zip(house.accounts, equities) where account.fundShare > 0 {
      let spent = -min(0, max(equity, -account.fundShare))
      own += spent
      mutual += account.fundShare - spent
      assessment += max(0, min(account.fundShare, account.cash, equity))
    }
    let sizes: [Amount?] = [own, max(0, house.houseCapital), max(0, house.insurance), mutual, assessment, nil]
    var left = loss
    return zip(WaterfallLayer.allCases, sizes).map { layer, size in
      let used = min(left, size ?? left)
      left -= used
      return StressOutcome.Draw(layer: layer, available: size, used: used)
    }
  }
}
