// The views that consensus has to evaluate before a step ends.

import Primitives

/// Each view once, in the order of marking. A lagging validator holds every view since it fell behind, which may be thousands, so
/// marking a range takes linear time, and marking a part of it again takes none.
struct DirtyViews: Sendable {
  /// Up to this many views, a linear search is the fastest.
  private static let few: Int = 32

  private var views: [View] = []
  /// All views of the table from `view` on are marked, as long as the table has `held` views.
  private var range: (view: View, held: Int)?

  var isEmpty: Bool { views.isEmpty }

  mutating func mark(_ view: View) {
    if !views.contains(view) { views.append(view) }
  }

  /// Marks the views of `table` from `view` on. The table must not be pruned between two calls without a `take` between them.
  mutating func mark(from view: View, of table: ViewTable) {
    let places: Range<Int> = table.lowerBound(view)..<table.states.count
    guard places.count > Self.few else {
      for place in places { mark(table.states[place].view) }
      return
    }
    if let range, range.view <= view, range.held == table.states.count { return }
    let marked: Set<View> = Set(views)
    for place in places where !marked.contains(table.states[place].view) { views.append(table.states[place].view) }
    range = (view, table.states.count)
  }

  /// Exchanges the marked views for `batch`, which is empty, so that neither array is allocated again.
  mutating func take(into batch: inout [View]) {
    swap(&views, &batch)
    range = nil
  }
}
