// `value == nil` and `value != nil` look at the tag alone. The standard library has such operators too, but where the value
// is `Equatable` the compiler prefers the comparison of two whole values, and copies both of them for it: of a vote or a
// certificate that is hundreds of bytes and a few reference counts for one bit.

extension Optional where Wrapped: Equatable {
  @inlinable @inline(__always)
  public static func == (value: Wrapped?, _: _OptionalNilComparisonType) -> Bool {
    if case .none = value { true } else { false }
  }

  @inlinable @inline(__always)
  public static func != (value: Wrapped?, _: _OptionalNilComparisonType) -> Bool {
    if case .none = value { false } else { true }
  }
}
