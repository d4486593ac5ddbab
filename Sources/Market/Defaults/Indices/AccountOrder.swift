// A sorted set of accounts, from which a block takes the first few without reading the others.

/// An account with its place in some order. The lower rank comes first, and the older account wins a tie.
struct RankedAccount: Comparable, Sendable {
  let rank: UInt64
  let account: AccountIndex

  static var first: RankedAccount { RankedAccount(rank: 0, account: AccountIndex(0)) }

  /// The least value that comes after this one.
  var successor: RankedAccount { RankedAccount(rank: rank, account: AccountIndex(account.offset + 1)) }

  static func < (a: Self, b: Self) -> Bool { a.rank != b.rank ? a.rank < b.rank : a.account < b.account }
}

/// The elements lie in sorted pages, so each operation is two binary searches, and moves at most one page.
struct AccountOrder: Sendable {
  private static let pageSizeMax: Int = 512

  /// None of them is empty.
  private var pages: [[RankedAccount]] = []

  init() {}

  /// The elements must be ascending, without repeats.
  init(sorted elements: [RankedAccount]) {
    pages = stride(from: 0, to: elements.count, by: Self.pageSizeMax).map {
      Array(elements[$0...].prefix(Self.pageSizeMax))
    }
  }

  var isEmpty: Bool { pages.isEmpty }

  /// The least element that is not before `bound`.
  func first(from bound: RankedAccount = .first) -> RankedAccount? {
    let (page, index) = position(of: bound)
    return page < pages.count ? pages[page][index] : nil
  }

  /// The element must not be there yet.
  mutating func insert(_ element: RankedAccount) {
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
  @discardableResult mutating func remove(_ element: RankedAccount) -> Bool {
    let (page, index) = position(of: element)
    guard page < pages.count, pages[page][index] == element else { return false }
    pages[page].remove(at: index)
    if pages[page].isEmpty { pages.remove(at: page) }
    return true
  }

  /// Where the least element lies that is not before `bound`. If there is none, the page is one past the last.
  private func position(of bound: RankedAccount) -> (page: Int, index: Int) {
    let page = pages.partitionPoint { $0[$0.count - 1] < bound }
    guard page < pages.count else { return (page, 0) }
    return (page, pages[page].partitionPoint { $0 < bound })
  }
}
