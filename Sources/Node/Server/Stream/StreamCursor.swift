// A stream's position in the chain. It decides which events the client still lacks, and which `id` resumes without a gap or a
// repeat when no event has carried one.

import History
import Node
import Primitives

struct StreamCursor: Hashable {
  /// The first block that the client does not have completely.
  private(set) var next: Height
  /// The last event that the client has of that block.
  private var partial: String?
  /// The last `id` written to this stream.
  private var written: String?

  init(next: Height, after partial: String?) {
    self.next = next
    self.partial = partial
  }

  /// Equal for all streams that lack the same events.
  var position: StreamCursor { StreamCursor(next: next, after: partial) }

  /// Appends the block's events that the client lacks.
  mutating func advance(over block: EncodedBlock, own: AccountUpdate?, _ events: StreamEvents, into text: inout [UInt8])
  {
    guard block.block.height >= next else { return }
    var list: ArraySlice<StreamEvent> = events.events(of: block, own: own)[...]
    if let id = partial.take(), let place = list.firstIndex(where: { $0.id == id }) { list = list[(place + 1)...] }
    next = block.block.height + 1
    written = list.last?.id ?? written
    for event in list { StreamEvent.append(id: event.id, name: event.name, data: event.data, to: &text) }
  }

  /// The stream gets the text over which `other` advanced from this one's position.
  mutating func follow(_ other: StreamCursor) {
    (next, partial, written) = (other.next, other.partial, other.written ?? written)
  }

  /// The `id` line of the position; nil if the client has it already.
  mutating func unwrittenID() -> String? {
    let id: String = partial ?? String(max(next, 1) - 1)
    guard id != written else { return nil }
    written = id
    return "id: \(id)\n"
  }
}
