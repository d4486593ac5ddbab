// An array for millions of elements, whose growth never stops the event loop.

/// An array that grows by pages instead of by copying.
///
/// A full `Array` copies its elements into a buffer of twice the size. For the state tree of a million accounts that takes
/// more than a second, and twice the memory meanwhile. A large `PagedArray` has the kernel extend its mapping instead. The
/// elements stay contiguous, so reading one costs what it costs in an `Array`.
///
///     var squares: PagedArray<Int> = PagedArray()
///     for number in 0..<10_000_000 { squares.append(number * number) }
///
/// It is a value: copies share their memory until one of them writes, which then copies all elements. An empty one allocates
/// nothing. Elements are moved as bytes, so they must not contain weak references.
@frozen public struct PagedArray<Element>: RandomAccessCollection, MutableCollection {
  /// Frees the elements when the last array that shares them is gone.
  @_fixed_layout @usableFromInline final class Owner {
    // Only an array that is the sole reference writes these.
    @exclusivity(unchecked) @usableFromInline var count: Int = 0
    @exclusivity(unchecked) @usableFromInline var capacity: Int
    @exclusivity(unchecked) @usableFromInline var memory: PageMemory

    init(_ memory: PageMemory) {
      self.memory = memory
      capacity = memory.bytes / MemoryLayout<Element>.stride
    }

    deinit {
      memory.start.assumingMemoryBound(to: Element.self).deinitialize(count: count)
      memory.free()
    }
  }

  // The address and the count repeat what the owner knows, so that a read does not have to load them from there.
  @usableFromInline var base: UnsafeMutablePointer<Element>
  @usableFromInline var length: Int
  @usableFromInline var owner: Owner?

  @inlinable public init() {
    // An aligned address that is never read, since no index is valid.
    base = UnsafeMutablePointer(bitPattern: MemoryLayout<Element>.alignment).unsafelyUnwrapped
    length = 0
    owner = nil
  }

  @inlinable public var startIndex: Int { 0 }
  @inlinable public var endIndex: Int { length }
  @inlinable public var count: Int { length }
  @inlinable public var indices: Range<Int> { Range(uncheckedBounds: (0, length)) }

  @inlinable public subscript(index: Int) -> Element {
    @inline(__always) unsafeAddress {
      check(index)
      return UnsafePointer(base + index)
    }
    @inline(__always) unsafeMutableAddress {
      check(index)
      makeUnique()
      return base + index
    }
  }

  @inlinable public mutating func append(_ element: consuming Element) {
    if !isKnownUniquelyReferenced(&owner) || length == owner.unsafelyUnwrapped.capacity {
      reallocate(capacity: Swift.max(1, 2 * length))
    }
    (base + length).initialize(to: element)
    setCount(length &+ 1)
  }

  @inlinable @discardableResult public mutating func removeLast() -> Element {
    check(length &- 1)
    makeUnique()
    setCount(length &- 1)
    return (base + length).move()
  }

  @inlinable public mutating func reserveCapacity(_ capacity: Int) {
    if capacity > owner?.capacity ?? 0 { reallocate(capacity: capacity) }
  }

  /// The buffer is valid during the call.
  @inlinable @inline(__always)
  public func withUnsafeBufferPointer<R>(_ body: (UnsafeBufferPointer<Element>) -> R) -> R {
    defer { _fixLifetime(owner) }
    return body(UnsafeBufferPointer(start: base, count: length))
  }

  /// The buffer is valid during the call.
  @inlinable @inline(__always)
  public mutating func withUnsafeMutableBufferPointer<R>(_ body: (UnsafeMutableBufferPointer<Element>) -> R) -> R {
    if length > 0 { makeUnique() }
    defer { _fixLifetime(owner) }
    return body(UnsafeMutableBufferPointer(start: base, count: length))
  }

  /// Starts to load an element into the processor's cache. An index that is out of range does no harm.
  @inlinable public func prefetch(at index: Int) { Prefetch.line(at: base + index) }

  // MARK: Memory

  @inlinable @inline(__always) func check(_ index: Int) {
    precondition(UInt(bitPattern: index) < UInt(bitPattern: length), "index out of range")
  }

  @inlinable @inline(__always) mutating func makeUnique() {
    if _slowPath(!isKnownUniquelyReferenced(&owner)) { reallocate(capacity: length) }
  }

  @inlinable @inline(__always) mutating func setCount(_ count: Int) {
    length = count
    owner.unsafelyUnwrapped.count = count
  }

  /// Afterwards this array alone has its memory, with room for `capacity` elements. All element types share this code.
  @usableFromInline @inline(never) @_semantics("optimize.no.crossmodule")
  mutating func reallocate(capacity: Int) {
    precondition(_isBitwiseTakable(Element.self) && MemoryLayout<Element>.alignment <= PageMemory.alignment)
    let stride = MemoryLayout<Element>.stride
    guard isKnownUniquelyReferenced(&owner), let owner else {
      let copy = Owner(PageMemory(bytes: capacity * stride))
      withUnsafeBufferPointer { [base] in
        _ = copy.memory.start.initializeMemory(as: Element.self, from: base, count: $0.count)
      }
      return adopt(copy, count: length)
    }
    owner.memory = owner.memory.grown(to: capacity * stride, keeping: length * stride)
    owner.capacity = owner.memory.bytes / stride
    adopt(owner, count: length)
  }

  private mutating func adopt(_ new: Owner, count: Int) {
    base = new.memory.start.bindMemory(to: Element.self, capacity: new.capacity)
    owner = new
    setCount(count)
  }
}

// Sendable for the reason that `Array` is: memory that is shared is never written.
extension PagedArray: @unchecked Sendable where Element: Sendable {}

extension PagedArray where Element == UInt64 {
  /// So many zeros. A large array of them takes neither time nor memory until it is written.
  init(zeros count: Int) {
    self.init()
    adopt(Owner(PageMemory(bytes: count * MemoryLayout<UInt64>.stride, isZeroed: true)), count: count)
  }
}
