// How many rows each list and each band of drawings gets on the live account screen.

/// Rows are given out in this order: one entry of each list, the lowest drawing, a few more entries, a taller drawing, the rest
/// of the lists, and the drawings of further underlyings. A part that is shown also pays for the gap above it.
struct RowPlan {
  /// For each list, the number of its entries that are shown.
  private(set) var listRows: [Int]
  /// The heights of the bands that are shown.
  private(set) var bandHeights: [Int] = []
  private var free: Int
  private let gap: Int
  private let lists: [CompactTable]

  /// A list gets so many entries before a drawing grows beyond its least height.
  private static let entriesBeforeGrowth: Int = 4

  init(rows: Int, gap: Int, lists: [CompactTable], bands: Int, bandHeight: ClosedRange<Int>) {
    free = rows
    self.gap = gap
    self.lists = lists
    listRows = lists.map { _ in 0 }
    extendLists(to: 1)
    if bands > 0 { addBand(bandHeight.lowerBound...bandHeight.lowerBound) }
    extendLists(to: Self.entriesBeforeGrowth)
    if let height = bandHeights.popLast() {
      free += gap + height
      addBand(bandHeight)
    }
    extendLists(to: .max)
    for _ in 1..<max(1, bands) { addBand(bandHeight) }
  }

  /// The lists take turns, so that a long one cannot crowd out the other.
  private mutating func extendLists(to limit: Int) {
    var hasGrown = true
    while hasGrown {
      hasGrown = false
      for (place, list) in lists.enumerated() where listRows[place] < min(limit, list.rows.count) {
        let shown = listRows[place]
        let cost = list.rows[shown].count + (shown == 0 ? gap + list.heading.count : 0)
        guard cost <= free else { continue }
        free -= cost
        listRows[place] += 1
        hasGrown = true
      }
    }
  }

  /// Adds as tall a band as there is room for, or none.
  private mutating func addBand(_ heights: ClosedRange<Int>) {
    let height = min(heights.upperBound, free - gap)
    guard height >= heights.lowerBound else { return }
    bandHeights.append(height)
    free -= gap + height
  }
}
