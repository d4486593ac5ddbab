// What moved money and positions, by height, from the ledger on disk: gap-free and resumable.

import Clearing
import Execution
import History
import Hummingbird
import Ledger
import NIOCore
import Node
import Primitives
import Storage
import Wire

extension APIServer {
  func events(_ request: Request) async throws -> Response {
    let query = request.uri.queryParameters
    // Blocks that the ledger has already do not change.
    if try query["to"].flatMap({ Height($0) }) ?? .max > host.store.head()?.height ?? 0 { await host.flushLedger() }
    let newest = try host.store.head()
    let head = newest?.height ?? 0
    let first: Height = try firstHeightWithEvents()
    let from = try query.height("from") ?? first
    let to = try query.height("to") ?? .max
    guard from <= to || query["from"] == nil else {
      throw APIError.malformed("from (\(from)) is greater than to (\(to))", hint: "Swap the two heights.")
    }
    let last = min(head, to)
    guard from >= first else {
      throw APIError(
        .gone, "pruned", "this ledger starts at height \(first); earlier blocks were pruned",
        hint: "Start at height \(first), or use a node with ledger.history = \"full\".")
    }
    let filter = try EventFilter(request)
    let heights: Range<Height> = from..<max(from, last + 1)
    var selection: BlockSelection = .all
    if let account = filter.account {
      selection = await history.eventIndex.blocks(of: account, in: heights, limit: EventPage.blocksMax)
    }
    let page = try EventPage(filter, in: heights, selection: selection, underlyings: underlyings) { try events(at: $0) }
    let document = EventsDocument(
      events: page.events, from: from, to: (page.next ?? heights.upperBound) - 1, next: page.next, first: first,
      head: head, stateRoot: (newest?.stateRoot ?? .zero).hex, consistency: "local")
    var body = ByteBuffer(bytes: document.json())
    body.writeInteger(UInt8(ascii: "\n"))
    return APIResponse.response(body)
  }

  /// The block of the genesis has no events, and neither has that of a synced state.
  func firstHeightWithEvents() throws -> Height {
    let oldest: Height = try host.store.firstHeight() ?? 0
    return max(info.genesis.base + 1, try host.store.events(at: oldest) == nil ? oldest + 1 : oldest)
  }

  private func events(at height: Height) throws -> BlockEvents {
    guard let bytes = try host.store.events(at: height) else {
      throw APIError(
        .gone, "noEvents", "block \(height) was stored by a version that did not keep events",
        hint: "Start at a later height, or use another node.")
    }
    guard let happened = try? WireReader.decode(BlockEvents.self, from: bytes) else {
      throw StoreError(
        .damaged, "The events of block \(height) in the ledger are damaged.", advice: "Run `novation doctor`.")
    }
    return happened
  }
}
