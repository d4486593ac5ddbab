// What moved money and positions, by height, from the ledger on disk: gap-free and resumable.

import Clearing
import Execution
import Hummingbird
import Ledger
import NIOCore
import Node
import Primitives
import Storage
import Wire

extension APIServer {
  /// Blocks and events that one answer looks at, and events that it tells, after which it ends with the block it is in.
  private static let eventBlocksMax: Height = 2_000
  private static let eventsReadMax = 100_000
  private static let eventsMax = 5_000
  static let eventTypes: Set<String> = InterchainEventDocument.types.union([
    "deposit", "withdrawal", "withdrawalPaid", "withdrawalRefused", "transfer", "trade", "settlement", "positionMoved",
    "gain", "depositWaiting", "depositStopped",
    "waterfall", "fundShare", "claimPaid", "bond", "offence", "positionsTransferred", "outageAddOn", "marketChange",
    "measure", "validatorChange",
    "sealQueued", "sealResolved", "sealClosed", "sealOpened", "sealAbandoned", PrivateBookEventDocument.type,
  ])
  /// A request that names no types gets those that concern an account.
  private static let defaultEventTypes: Set<String> = eventTypes.subtracting([
    "outageAddOn", "marketChange", "measure", "validatorChange", "sealClosed", "sealOpened", "sealAbandoned",
  ])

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
    let account: AccountID? = try query.account("account")
    let types = Set((query["types"] ?? "").split(separator: ",").map(String.init))
    guard types.isSubset(of: Self.eventTypes) else {
      throw APIError.malformed(
        "unknown type in \"\(types.sorted().joined(separator: ",").prefix(80))\"",
        hint: "Choose from \(Self.eventTypes.sorted().joined(separator: ", ")).")
    }
    let wanted: Set<String> = types.isEmpty ? Self.defaultEventTypes : types
    var document = EventsDocument(
      events: [], from: from, to: from.subtracting(1) ?? 0, next: nil, first: first, head: head,
      stateRoot: (newest?.stateRoot ?? .zero).hex, consistency: "local")
    var height = from
    var read = 0
    while height <= last {
      guard height - from < Self.eventBlocksMax, read < Self.eventsReadMax, document.events.count < Self.eventsMax
      else {
        document.next = height
        break
      }
      let happened = try events(at: height)
      read += happened.events.count
      let found = EventDocuments(happened, height: height, underlyings: underlyings).documents
      document.events += found.filter { event in
        (account == nil || event.account == account?.hex) && wanted.contains(event.type)
      }
      document.to = height
      height += 1
    }
    return APIResponse.json(document)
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
