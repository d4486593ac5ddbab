// Accounts in the order of a rank.

/// An account with its place in some order. The lower rank comes first, and the older account wins a tie.
struct RankedAccount: Comparable, Sendable {
  let rank: UInt64
  let account: AccountIndex

  static var first: RankedAccount { RankedAccount(rank: 0, account: AccountIndex(0)) }

  /// The least value that comes after this one.
  var successor: RankedAccount { RankedAccount(rank: rank, account: AccountIndex(account.offset + 1)) }

  static func < (a: Self, b: Self) -> Bool { a.rank != b.rank ? a.rank < b.rank : a.account < b.account }
}

typealias AccountOrder = SortedSet<RankedAccount>
