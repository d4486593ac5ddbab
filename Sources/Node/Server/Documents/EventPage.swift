// One page of `/v1/events`: which blocks it reads, and where it ends.

package import ClearingModel
package import History
package import Primitives

package struct EventPage {
  /// A page ends before the next block once it has read this many blocks, or has read or listed this many events.
  package static let blocksMax: Int = 2_000
  private static let eventsReadMax: Int = 100_000
  private static let eventsMax: Int = 5_000

  package private(set) var events: [EventDocument] = []
  /// Where the next page begins, or nil if this one has all of its heights.
  package private(set) var next: Height?

  /// Calls `read` for each of the selected blocks among `heights`, until the page is full.
  package init(
    _ filter: EventFilter, in heights: Range<Height>, selection: BlockSelection, underlyings: [UnderlyingTerms],
    read: (Height) throws -> BlockEvents
  ) throws {
    var selection = selection
    var (blocksRead, eventsRead) = (0, 0)
    var height = selection.advance(to: heights.lowerBound)
    while height < heights.upperBound {
      guard blocksRead < Self.blocksMax, eventsRead < Self.eventsReadMax, events.count < Self.eventsMax else {
        next = height
        break
      }
      let block = try read(height)
      blocksRead += 1
      eventsRead += block.events.count
      events += EventDocuments(block, height: height, underlyings: underlyings, filter: filter).documents
      height = selection.advance(to: height + 1)
    }
  }
}
