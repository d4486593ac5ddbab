/// An optional value behind one pointer. Large values that are set once and read often are kept so in structs that are
/// copied often: the copy costs one reference count instead of hundreds of bytes and a count for each array inside.
///
/// ```
/// struct Slot { @Boxed var proposal: Proposal? }
/// ```
///
/// `slot.proposal?.view` copies the whole proposal to look at one field; `slot.$proposal?.value.view` does not.
@propertyWrapper @frozen public struct Boxed<Value: Sendable>: Sendable {
  public final class Box: Sendable {
    public let value: Value
    @inlinable init(_ value: Value) { self.value = value }
  }

  @usableFromInline var box: Box?

  @inlinable public init(wrappedValue: Value?) { box = wrappedValue.map(Box.init) }

  @inlinable public var wrappedValue: Value? {
    get { box?.value }
    set { box = newValue.map(Box.init) }
  }

  /// To read a part of the value where it is.
  @inlinable public var projectedValue: Box? { box }
}

/// As `Boxed`, for a value that is always there.
@propertyWrapper @frozen public struct Indirect<Value: Sendable>: Sendable {
  public final class Box: Sendable {
    public let value: Value
    @inlinable init(_ value: Value) { self.value = value }
  }

  @usableFromInline var box: Box

  @inlinable public init(wrappedValue: Value) { box = Box(wrappedValue) }

  @inlinable public var wrappedValue: Value {
    get { box.value }
    set { box = Box(newValue) }
  }

  @inlinable public var projectedValue: Box { box }
}
