// A set in ascending order, from which a block takes the first few elements without reading the others.

/// The elements lie in sorted pages, so each operation is two binary searches, and moves at most one page.
struct SortedSet<Element: Comparable & Sendable>: Sendable {
  /// A place from which the elements are read in their order. Any change of the set spoils it.
  struct Cursor {
    fileprivate var page: Int = 0
    fileprivate var index: Int = 0

    static var start: Cursor { Cursor() }
  }

  private static var pageSizeMax: Int { 512 }

  /// None of them is empty.
  private var pages: [[Element]] = []

  init() {}

  /// The elements must be ascending, without repeats.
  init(sorted elements: [Element]) {
    pages = stride(from: 0, to: elements.count, by: Self.pageSizeMax).map {
      Array(elements[$0...].prefix(Self.pageSizeMax))
    }
  }

  var isEmpty: Bool { pages.isEmpty }

  /// The least element.
  func first() -> Element? { pages.first?.first }

  /// The least element that is not before `bound`.
  func first(from bound: Element) -> Element? {
    let (page, index) = position(of: bound)
    return page < pages.count ? pages[page][index] : nil
  }

  /// Returns the element at a cursor, and moves the cursor to the next. There is none at a cursor that is nil.
  func next(at cursor: inout Cursor?) -> Element? {
    guard let place = cursor, place.page < pages.count else { return nil }
    let isLastOfPage = place.index + 1 == pages[place.page].count
    cursor = isLastOfPage ? Cursor(page: place.page + 1) : Cursor(page: place.page, index: place.index + 1)
    return pages[place.page][place.index]
  }

  /// The element must not be there yet.
  mutating func insert(_ element: Element) {
    var (page, index) = position(of: element)
    if page == pages.count {
      if pages.isEmpty { pages.append([]) }
      page = pages.count - 1
      index = pages[page].count
    }
    pages[page].insert(element, at: index)
    guard pages[page].count > Self.pageSizeMax else { return }
    let upperHalf = Array(pages[page].suffix(Self.pageSizeMax / 2))
    pages[page].removeLast(upperHalf.count)
    pages.insert(upperHalf, at: page + 1)
  }

  /// Returns whether the element was there.
  @discardableResult mutating func remove(_ element: Element) -> Bool {
    let (page, index) = position(of: element)
    guard page < pages.count, pages[page][index] == element else { return false }
    pages[page].remove(at: index)
    if pages[page].isEmpty { pages.remove(at: page) }
    return true
  }

  /// Where the least element lies that is not before `bound`. If there is none, the page is one past the last.
  private func position(of bound: Element) -> (page: Int, index: Int) {
    let page = pages.partitionPoint { $0[$0.count - 1] < bound }
    guard page < pages.count else { return (page, 0) }
    return (page, pages[page].partitionPoint { $0 < bound })
  }
}
