/// The house or one of its parts, lent to other code for the length of a call.
@propertyWrapper public struct Lent<Value> {
  public let pointer: UnsafeMutablePointer<Value>

  @inlinable public init(_ pointer: UnsafeMutablePointer<Value>) { self.pointer = pointer }

  public var wrappedValue: Value {
    @_transparent unsafeAddress { UnsafePointer(pointer) }
    @_transparent nonmutating unsafeMutableAddress { pointer }
  }

  /// Reads it in place. A function that is called on `wrappedValue` and does not mutate gets a copy of the whole value.
  @inlinable public func callAsFunction<Result>(_ body: (inout Value) -> Result) -> Result { body(&pointer.pointee) }

  /// The path must consist of stored properties.
  @inlinable public subscript<Part>(path: WritableKeyPath<Value, Part>) -> Lent<Part> {
    Lent<Part>(pointer.pointer(to: path).unsafelyUnwrapped)
  }
}
