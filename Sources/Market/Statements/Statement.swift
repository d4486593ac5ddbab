// One account's day.

public import Clearing
public import Primitives

public struct Statement: Sendable {
  public let account: AccountID
  public internal(set) var closing: Amount
  /// By `CashMovement.Kind`: what the account received, less what it paid.
  public internal(set) var movements: [Amount] = Statement.still
  /// What its perpetuals received during the day; negative if they paid. It is no movement of cash, which follows as `variation`
  /// or `settlements` when a position closes.
  public internal(set) var funding: Amount = 0
  /// Ascending by instrument.
  public private(set) var positions: [Valuer.Position] = []

  /// Shared until an account moves.
  private static let still: [Amount] = CashMovement.Kind.allCases.map { _ in 0 }

  public init(account: AccountID, closing: Amount) { (self.account, self.closing) = (account, closing) }

  public var opening: Amount { movements.reduce(closing, &-) }
  /// A private book's pool counts as a client.
  public var isHouse: Bool { account.isReserved && !account.isPool }

  public subscript(kind: CashMovement.Kind) -> Amount { movements[kind.rawValue] }

  public mutating func addCash(of other: Statement) {
    closing &+= other.closing
    for line in movements.indices { movements[line] &+= other.movements[line] }
  }

  mutating func add(_ lots: Quantity, of instrument: InstrumentID, entry: Amount) {
    let place = positions.partitionPoint { $0.instrument < instrument }
    if place == positions.count || positions[place].instrument != instrument {
      positions.insert(Valuer.Position(instrument), at: place)
    }
    positions[place].lots &+= lots
    if instrument.kind == .future { positions[place].entry &+= entry }
    if positions[place].lots == 0, positions[place].entry == 0 { positions.remove(at: place) }
  }
}
