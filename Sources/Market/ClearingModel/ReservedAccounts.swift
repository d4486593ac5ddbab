// Accounts that no key controls: the escrow, the fees of sealed orders and the pools of private books (POOL-1).

public import Primitives

extension AccountID {
  /// Holds all swap locks, link escrows, vaults, shard bonds and stakes. Its first use opens it.
  public static var escrow: AccountID { AccountID(words: (0, 0, 0, 11)) }

  /// SEAL-5: holds the fees of queued and locked envelopes. The first fee opens it, so other ledgers keep their account numbers.
  public static var sealFees: AccountID { AccountID(words: (0, 0, 0, 10)) }

  public static let poolsMax: Int = 192
  private static let firstPool: UInt64 = 64

  /// The pool of a book. For a number of `poolsMax` or more it is `zero`, which is no account.
  public static func pool(_ book: UInt8) -> AccountID {
    Int(book) < poolsMax ? AccountID(words: (0, 0, 0, firstPool + UInt64(book))) : .zero
  }

  public var isPool: Bool { isReserved && words.3 >= Self.firstPool }

  /// The book whose pool this is.
  public var poolNumber: UInt8? { isPool ? UInt8(truncatingIfNeeded: words.3 - Self.firstPool) : nil }
}
