// The holders of each side of each contract, in the order in which a tear-up asks them (STOP-6).
//
// Listing them reads all positions. The tear-ups of a mass default take many blocks, so the lists are kept for as long as those go
// on, and follow the positions that change. They are as new as the last call of `follow`.

import Primitives

struct HolderIndex: Sendable {
  /// The short or the long holders of one contract. Most sides are never asked, so each is sorted only when it has to be.
  private struct Side: Sendable {
    /// So many changes may wait beyond one for each unsorted holder, which bounds their memory.
    private static let changesWaitingMin: Int = 64

    private var unsorted: [RankedAccount] = []
    private var changes: [(holder: RankedAccount, isAdded: Bool)] = []
    private(set) var order: AccountOrder = AccountOrder()

    mutating func list(_ holder: RankedAccount) { unsorted.append(holder) }

    mutating func note(_ holder: RankedAccount, isAdded: Bool) {
      changes.append((holder, isAdded))
      if changes.count > unsorted.count + Self.changesWaitingMin { sort() }
    }

    mutating func sort() {
      if !unsorted.isEmpty { order = AccountOrder(sorted: unsorted.sorted()) }
      unsorted = []
      for (holder, isAdded) in changes {
        if isAdded {
          order.insert(holder)
        } else {
          let wasListed = order.remove(holder)
          invariant(wasListed, "a position has changed that the holders' index did not know")
        }
      }
      changes.removeAll(keepingCapacity: true)
    }
  }

  /// Two for each instrument: its short holders, and then its long ones.
  private var sides: [Side] = []
  /// The number of all positions.
  private(set) var positions: Int = 0

  var isListed: Bool { !sides.isEmpty }

  /// The number of the side on which these signed lots lie.
  static func side(of lots: Quantity, in number: InstrumentIndex) -> Int { 2 * number.offset + (lots > 0 ? 1 : 0) }

  /// Brings the index up to the positions, and has their further changes noted. Returns how many it had to read.
  @discardableResult mutating func follow(_ portfolios: inout Portfolios) -> Int {
    guard let changes = portfolios.takePositionChanges(more: true), isListed else {
      listAll(of: portfolios)
      return positions
    }
    for change in changes {
      note(change.before, of: change, isAdded: false)
      note(change.after, of: change, isAdded: true)
    }
    return changes.count
  }

  mutating func forget(_ portfolios: inout Portfolios) {
    self = HolderIndex()
    _ = portfolios.takePositionChanges(more: false)
  }

  /// The holders of one side. The largest position is first, and the older account wins a tie.
  mutating func holders(of side: Int) -> AccountOrder {
    guard side < sides.count else { return AccountOrder() }
    sides[side].sort()
    return sides[side].order
  }

  private mutating func listAll(of portfolios: borrowing Portfolios) {
    var listed = [Side](repeating: Side(), count: 2 * portfolios.marks.instruments.count)
    var count = 0
    portfolios.forEachPosition { held in
      listed[Self.side(of: held.quantity, in: held.instrument)].list(Self.ranked(held.account, holding: held.quantity))
      count += 1
    }
    sides = listed
    positions = count
  }

  private mutating func note(_ lots: Quantity, of change: PositionChange, isAdded: Bool) {
    guard lots != 0 else { return }
    let side = Self.side(of: lots, in: change.instrument)
    sides += repeatElement(Side(), count: max(0, side + 1 - sides.count))
    sides[side].note(Self.ranked(change.account, holding: lots), isAdded: isAdded)
    positions += isAdded ? 1 : -1
  }

  private static func ranked(_ account: AccountIndex, holding lots: Quantity) -> RankedAccount {
    RankedAccount(rank: UInt64.max - lots.magnitude, account: account)
  }
}
