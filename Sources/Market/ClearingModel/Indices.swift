// Where the engine keeps an account or an instrument in memory.

public import Primitives

/// An account's number, in order of opening. It is the same on every node, so rules may sort by it.
public struct AccountIndex: WordHashable, Comparable, Sendable {
  @usableFromInline let raw: Int32

  @inlinable public init(_ offset: Int) { raw = Int32(truncatingIfNeeded: offset) }
  /// The house's own accounts are opened first.
  @inlinable public init(_ account: SystemAccount) { raw = Int32(truncatingIfNeeded: account.rawValue) - 1 }

  @inlinable public var offset: Int { Int(raw) }
  @inlinable public var wordHash: UInt64 { WordHash.hash(UInt64(truncatingIfNeeded: raw)) }
  @inlinable public static func == (a: Self, b: Self) -> Bool { a.raw == b.raw }
  @inlinable public static func < (a: Self, b: Self) -> Bool { a.raw < b.raw }

  @inlinable public static var external: Self { Self(SystemAccount.external) }
  @inlinable public static var fees: Self { Self(SystemAccount.fees) }
  @inlinable public static var insurance: Self { Self(SystemAccount.insurance) }
  @inlinable public static var variation: Self { Self(SystemAccount.variation) }
  @inlinable public static var withdrawals: Self { Self(SystemAccount.withdrawals) }
  @inlinable public static var houseCapital: Self { Self(SystemAccount.houseCapital) }
  @inlinable public static var defaultFund: Self { Self(SystemAccount.defaultFund) }
}

/// It differs between nodes and is reused, so it has no order: rules sort by `InstrumentID`.
public struct InstrumentIndex: Hashable, Sendable {
  @usableFromInline let raw: Int32

  @inlinable public init(_ offset: Int) { raw = Int32(truncatingIfNeeded: offset) }

  @inlinable public var offset: Int { Int(raw) }
  @inlinable public static func == (a: Self, b: Self) -> Bool { a.raw == b.raw }
}
