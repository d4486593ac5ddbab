// A stream's position in the chain. It decides which events the client still lacks, and which `id` resumes without a gap or a
// repeat when no event has carried one.

import History
import Node
import Primitives

struct StreamCursor: Hashable {
  private enum Greeks: Hashable {
    case unwanted
    /// The client lacks every expiry, and must get none from before this height.
    case lacking(since: Height)
    case known(Height)
  }

  /// The first block that the client does not have completely.
  private(set) var next: Height
  /// The last event that the client has of that block.
  private var partial: String?
  /// The last `id` written to this stream.
  private var written: String?
  private var greeks: Greeks = .unwanted

  init(next: Height, after partial: String?) {
    self.next = next
    self.partial = partial
  }

  /// Equal for all streams that lack the same events.
  var position: StreamCursor {
    var position = self
    position.written = nil
    return position
  }

  /// Passes over the blocks before `height`, which have nothing for this stream.
  mutating func skip(to height: Height) {
    if height > next { (next, partial) = (height, nil) }
  }

  mutating func beginGreeks() { greeks = .lacking(since: max(next, 1) - 1) }

  func lacks(_ chain: ChainGreeks) -> Bool {
    switch greeks {
    case .unwanted: false
    case .lacking(let height): chain.height >= height
    case .known(let height): chain.height > height
    }
  }

  /// Appends the expiries that the client lacks.
  mutating func advance(over chain: ChainGreeks, _ events: StreamEvents, into text: inout [UInt8]) {
    guard lacks(chain) else { return }
    let known: Height? = if case .known(let height) = greeks { height } else { nil }
    chain.append(changedAfter: known, events, to: &text)
    greeks = .known(chain.height)
  }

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
    (next, partial, greeks, written) = (other.next, other.partial, other.greeks, other.written ?? written)
  }

  /// The `id` line of the position; nil if the client has it already.
  mutating func unwrittenID() -> String? {
    let id: String = partial ?? String(max(next, 1) - 1)
    guard id != written else { return nil }
    written = id
    return "id: \(id)\n"
  }
}
