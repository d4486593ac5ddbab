// The route of server-sent events: what becomes final, from now or from a past height on.

import APIModel
import Clearing
import Execution
import Governance
import HTTPTypes
import History
import Hummingbird
import Ledger
import Node
import Platform
import Primitives
import Replica

extension APIServer {
  func stream(_ request: Request, max streamsMax: Int) async throws -> Response {
    let asked: StreamRequest = try StreamRequest(request, underlyings: underlyings)
    guard let account = asked.wanted.account else { return try await open(asked, max: streamsMax) }
    try await requireHistory(from: asked.from)
    // A stream may open before the first deposit, so a missing account is no error.
    let missing: APIError? = try await host.readSpeculative { replica in
      let isMissing = !replica.isBehind && replica.clearing.market.portfolios.find(account) == nil
      return isMissing ? APIError.noAccount(account, in: replica.clearing) : nil
    }
    var response = try await open(asked, max: streamsMax)
    if let missing, let name = HTTPField.Name("Account-Warning") {
      response.headers[name] = "\(missing.message), so its stream is empty. \(missing.hint)"
    }
    return response
  }

  private func open(_ asked: StreamRequest, max streamsMax: Int) async throws -> Response {
    let wanted: StreamTopics = asked.wanted
    let feed: StreamFeed = StreamFeed(asked, broadcaster: broadcaster)
    let snapshot: (@Sendable (Replica) -> StreamSnapshot)? =
      wanted.topics.isDisjoint(with: ["books", "orders", "instruments"])
      ? nil : { @Sendable [catalog] replica in Self.snapshot(of: wanted, in: replica, catalog) }
    var start: StreamStart = await host.subscribe(
      limit: streamsMax, from: asked.from, speculates: asked.speculates, snapshot: snapshot, deliver: feed.deliver)
    if case .gone = start, !wanted.needsEveryBlock {
      start = await host.subscribe(
        limit: streamsMax, from: nil, speculates: false, snapshot: nil, deliver: feed.deliver)
    }
    switch start {
    case .accepted(let subscriber, let backlog, let snapshot, let height):
      let slot: StreamSlot = host.slot(of: subscriber)
      return response(to: asked, from: asked.from ?? height + 1) { writer in
        defer { slot.release() }
        let pieces = snapshot.map { writer.events.pieces(of: $0, height: height) } ?? []
        try await writer.begin(snapshots: pieces.lazy.map { $0() })
        if wanted.needsEveryBlock { try await writer.write(backlog) } else { writer.skip(to: height + 1) }
        try await follow(feed, with: &writer)
      }
    case .gone:
      let past: LedgerEvents = try LedgerEvents(host.store, from: asked.from ?? 1, base: info.genesis.base)
      guard let reading = await host.beginReading(limit: streamsMax) else { throw tooManyStreams(streamsMax) }
      return response(to: asked, from: past.height) { writer in
        defer { reading.release() }
        try await writer.begin(snapshots: [])
        guard let (slot, backlog) = try await catchUp(from: past, asked, feed, with: &writer) else { return }
        defer { slot.release() }
        reading.release()
        try await writer.write(backlog)
        try await follow(feed, with: &writer)
      }
    case .full: throw tooManyStreams(streamsMax)
    case .ahead(let last):
      throw APIError(
        .serviceUnavailable, "tooOld", "the requested height is ahead of this node, which is at height \(last)",
        hint: "Retry in a moment, or use another node.")
    }
  }

  /// The wait is short, because a client gives up on a response that does not begin.
  private func requireHistory(from height: Height?) async throws {
    let final: Height = try await host.readSpeculative { $0.finalHeight }
    let coverage: HistoryCoverage = try await history.reach(final, within: 2 * Duration64.second)
    if let height, max(height, info.genesis.base + 1) < coverage.first { throw APIError.historyGone(coverage) }
  }

  private func tooManyStreams(_ most: Int) -> APIError {
    APIError(
      .tooManyRequests, "tooManyStreams", "\(most) event streams are open, or too many are replaying history",
      hint: "Wait, close a stream, use another node, or raise limits.streams.")
  }

  private func response(
    to asked: StreamRequest, from height: Height, _ write: @escaping @Sendable (inout StreamWriter) async throws -> Void
  ) -> Response {
    let body: ResponseBody = ResponseBody { body in
      try await offLoop {
        var writer: StreamWriter = StreamWriter(
          body: body, events: StreamEvents(encoder: encoder, wanted: asked.wanted),
          cursor: StreamCursor(next: height, after: asked.after), history: history, idleTimeout: limits.idleTimeout)
        try await write(&writer)
        try await writer.finish()
      }
    }
    var headers: HTTPFields = [.contentType: MediaType.eventStream, .cacheControl: "no-cache"]
    // Otherwise nginx holds events back until its buffer is full.
    if let name = HTTPField.Name("X-Accel-Buffering") { headers[name] = "no" }
    return Response(status: .ok, headers: headers, body: body)
  }

  /// Writes blocks from the ledger until the node's memory continues them, and subscribes there. Nil if the node stops.
  private func catchUp(
    from beginning: LedgerEvents, _ asked: StreamRequest, _ feed: StreamFeed, with writer: inout StreamWriter
  ) async throws -> (slot: StreamSlot, backlog: [StreamBlock])? {
    var past: LedgerEvents = beginning
    while true {
      try Task.checkCancellation()
      let start: StreamStart = await host.subscribe(
        limit: .max, from: past.height, speculates: asked.speculates, snapshot: nil, deliver: feed.deliver)
      switch start {
      case .accepted(let subscriber, let backlog, _, _): return (host.slot(of: subscriber), backlog)
      case .gone:
        try past.skip(to: try await nextBlock(for: asked.wanted, from: past.height))
        writer.skip(to: past.height)
        let began: Int64 = Clock.threadTime
        let blocks: [StreamBlock] = try past.next()
        try await ReadBudget.current?.rest(afterScanning: Clock.threadTime - began)
        if blocks.isEmpty {
          await host.flushLedger()
          try await Task.sleep(for: .milliseconds(5))
        }
        try await writer.write(blocks)
        try await writer.tick()
      case .full, .ahead: return nil
      }
    }
  }

  /// No block from `height` to just before the result has anything for the stream. Only a stream of one account can skip any.
  private func nextBlock(for wanted: StreamTopics, from height: Height) async throws -> Height {
    // The index lists the events without a user under accounts of the house.
    guard wanted.topics.isSubset(of: StreamTopics.byAccount), let party = wanted.party, party != .zero else {
      return height
    }
    var next: Height = .max
    if wanted.has("account") { next = try await history.nextUpdate(of: party, from: height) }
    if wanted.topics != ["account"] {
      var selection = await history.eventIndex.blocks(of: party, in: height..<next, limit: 1)
      next = selection.advance(to: height)
    }
    return next
  }

  private func follow(_ feed: StreamFeed, with writer: inout StreamWriter) async throws {
    if let sampler = feed.sampler { writer.beginGreeks(from: sampler) }
    if let seat = feed.seat { return try await writer.broadcast(from: seat) }
    try await writeGreeks(with: &writer)
    try await feed.run { entry in
      guard case .item(let item) = entry else {
        if let chain = feed.sampler?.latest { try await writer.write(chain) }
        return try await writer.tick()
      }
      try await writer.write(item)
      if case .block(let block) = item, block.hasPrices { try await writeGreeks(with: &writer) }
    }
  }

  /// Of named instruments in the newest state, after every block that has prices.
  private func writeGreeks(with writer: inout StreamWriter) async throws {
    let events: StreamEvents = writer.events
    guard events.wanted.has("greeks"), !events.wanted.hasChainGreeks else { return }
    let greeks = try await host.readLocal { replica in
      events.wanted.instruments.compactMap { replica.clearing.greeks($0) }.map {
        InstrumentGreeksDocument(
          greeks: GreeksDocument($0, underlyings: events.underlyings), height: replica.finalHeight,
          stateRoot: replica.finalRoot.hex, consistency: "local")
      }
    }
    try await writer.write(greeks.flatMap(events.event))
  }

  private static func snapshot(of wanted: StreamTopics, in replica: Replica, _ catalog: InstrumentCatalog)
    -> StreamSnapshot
  {
    var snapshot = StreamSnapshot()
    if wanted.has("books") || wanted.has("orders") {
      snapshot.books =
        wanted.instruments.isEmpty
        ? replica.clearing.books(where: wanted.concerns)
        : wanted.instruments.filter(wanted.concerns).compactMap { replica.clearing.book($0, depth: .max) }
    }
    guard wanted.has("instruments") else { return snapshot }
    let records = replica.clearing.trading.tables.instruments
    for var view in catalog.views(of: replica.clearing, root: replica.finalRoot) where wanted.concerns(view.id) {
      // Events change the record's state. None would end the halt that stale prices add to it.
      view.state = records[view.id]?.state ?? view.state
      snapshot.instruments.append(view)
    }
    snapshot.measures = replica.clearing.terms.controls.measures.filter {
      wanted.concerns($0.measure.underlying, expiry: nil)
    }
    return snapshot
  }
}
