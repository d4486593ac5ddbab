// Writes the final blocks to all streams of market data, on a thread of its own (docs/spec/operations/http.md).
//
// Streams with equal topics and positions share one buffer. A stream holds no queue, only its position among the recent blocks and
// one chunk, so a slow client costs little and delays nobody.

import DequeModule
import HTTPServing
import NIOCore
import Node
import Platform
import Primitives
import ServiceLifecycle
import Synchronization

/// Confined to its loop, except for `reserve`, `deliver` and `run`.
final class StreamBroadcaster: @unchecked Sendable {
  /// The right to be written by the broadcaster, which takes a second descriptor.
  final class Seat: Sendable {
    fileprivate let id: UInt64
    let broadcaster: StreamBroadcaster

    fileprivate init(id: UInt64, of broadcaster: StreamBroadcaster) { (self.id, self.broadcaster) = (id, broadcaster) }
    deinit { broadcaster.seats.withLock { $0.taken -= 1 } }
  }

  /// The stream cannot be ended in order.
  struct Interrupted: Error {}

  private final class Group {
    let events: StreamEvents
    let isQuiet: Bool
    var members: [StreamMember] = []

    init(_ events: StreamEvents) { (self.events, isQuiet) = (events, events.wanted.isQuiet) }
  }

  /// A stream that is further behind than this ends, and its client resumes it.
  private static let blocksMax: Int = 1_024
  private static let eventsMax: Int = 50_000
  /// A chunk ends with the block that makes it so large.
  private static let chunkBytes: Int = 128 << 10
  /// After writing, the thread rests this many times as long as it worked, within `restMax`. Blocks then share a write where
  /// there are many clients, and wait for nothing where there are few.
  private static let restFactor: Int64 = 9
  private static let restMax: Instant = 50 * Duration64.millisecond
  /// The most that quiet streams count as work. The sampler paces their Greeks, and a long rest would delay the books.
  private static let quietWorkMax: Instant = Duration64.millisecond / 2
  /// Until a full socket is tried again.
  private static let retryPause: Instant = 10 * Duration64.millisecond
  /// So many blocks in `inbox` wake the thread, whatever they hold.
  private static let inboxMax: Int = 128

  let sampler: GreeksSampler
  private let loop: any EventLoop
  private let encoder: StreamEncoder
  private let idleTimeout: Instant
  private let seatsMax: Int
  private let seats: Mutex<(taken: Int, newest: UInt64)> = Mutex((0, 0))
  private let delivered: Atomic<Height> = Atomic(0)
  private let announced: Atomic<Height> = Atomic(0)
  private let inbox: Mutex<[StreamBlock]> = Mutex([])

  /// Consecutive.
  private var blocks: Deque<EncodedBlock> = []
  private var events: Int = 0
  private var groups: [StreamTopics: Group] = [:]
  private var endings: [UInt64: (topics: StreamTopics, result: EventLoopPromise<StreamCursor>)] = [:]
  private var restsUntil: Instant = 0
  private var isFlushScheduled: Bool = false
  private var isRetryScheduled: Bool = false
  private var isTicking: Bool = false

  init(loop: any EventLoop, encoder: StreamEncoder, sampler: GreeksSampler, seats: Int, idleTimeout: Instant) {
    (self.loop, self.encoder, seatsMax, self.idleTimeout) = (loop, encoder, seats, idleTimeout)
    self.sampler = sampler
    _ = sampler.watch { [weak self] in self?.wake() }
  }

  // MARK: From any thread

  /// Nil if there is none left.
  func reserve() -> Seat? {
    let id: UInt64? = seats.withLock { seats in
      guard seats.taken < seatsMax else { return nil }
      seats = (seats.taken + 1, seats.newest + 1)
      return seats.newest
    }
    return id.map { Seat(id: $0, of: self) }
  }

  /// On the replica's loop, once for each stream with a seat. While all streams are quiet, a block of orders wakes no thread.
  func deliver(_ block: StreamBlock, isQuiet: Bool) {
    var isUrgent = !isQuiet
    if delivered.exchange(block.height, ordering: .relaxed) != block.height {
      let waiting = inbox.withLock { inbox in
        inbox.append(block)
        return inbox.count
      }
      isUrgent = isUrgent || waiting >= Self.inboxMax || block.changesInstruments
    }
    if isUrgent, announced.exchange(block.height, ordering: .relaxed) != block.height { wake() }
  }

  private func wake() {
    guard seats.withLock({ $0.taken }) > 0 else { return }
    loop.execute { [self] in
      scheduleFlush()
      startTicking()
    }
  }

  /// Writes the blocks from `cursor` on, until the client falls behind, the task is cancelled or the node stops. Returns the
  /// position then.
  func run(_ seat: Seat, _ events: StreamEvents, from cursor: StreamCursor, on connection: HTTPConnection) async throws
    -> StreamCursor
  {
    let id = seat.id
    let result = try await connection.lendSocket(
      onInputClosed: { [self] in loop.execute { [self] in probe(id) } },
      to: { socket in loop.flatSubmit { [self] in join(StreamMember(id: id, socket: socket, cursor: cursor), events) } }
    )
    let leave: @Sendable () -> Void = { [self] in loop.execute { [self] in remove(id) } }
    return try await withTaskCancellationOrGracefulShutdownHandler {
      try await result.get()
    } onCancelOrGracefulShutdown: {
      leave()
    }
  }

  // MARK: Members

  private func join(_ member: StreamMember, _ events: StreamEvents) -> EventLoopFuture<StreamCursor> {
    let result = loop.makePromise(of: StreamCursor.self)
    let group = groups[events.wanted] ?? Group(events)
    group.members.append(member)
    groups[events.wanted] = group
    endings[member.id] = (events.wanted, result)
    scheduleFlush()
    startTicking()
    return result.futureResult
  }

  private func remove(_ id: UInt64) {
    guard let (topics, result) = endings.removeValue(forKey: id), let group = groups[topics],
      let index = group.members.firstIndex(where: { $0.id == id })
    else { return }
    let member = group.members.remove(at: index)
    if group.members.isEmpty { groups[topics] = nil }
    if member.isReady { result.succeed(member.cursor) } else { result.fail(Interrupted()) }
  }

  /// A client that has closed answers a comment with a reset, and one that only stopped sending ignores it.
  private func probe(_ id: UInt64) {
    guard let member = endings[id].flatMap({ groups[$0.topics] })?.members.first(where: { $0.id == id }) else { return }
    member.tick(silence: 0, at: Clock.monotonic)
    if member.isBroken { remove(id) }
  }

  private func startTicking() {
    guard !isTicking else { return }
    isTicking = true
    loop.scheduleTask(in: .nanoseconds(StreamWriter.tickInterval)) { [self] in tick() }
  }

  private func tick() {
    if !isFlushScheduled { flush() }
    let (now, silence) = (Clock.monotonic, StreamWriter.silence(idleTimeout: idleTimeout))
    for member in groups.values.flatMap(\.members) {
      member.tick(silence: silence, at: now)
      if member.isBroken || now - member.lastProgress > idleTimeout { remove(member.id) }
      if !member.isReady { scheduleFlush() }
    }
    isTicking = false
    if seats.withLock({ $0.taken }) > 0 { startTicking() } else { (blocks, events) = ([], 0) }
  }

  // MARK: Blocks

  private func add(_ block: StreamBlock) {
    // Nobody listened in between.
    if blocks.last?.block.height != block.height - 1 { (blocks, events) = ([], 0) }
    blocks.append(encoder.shared(block))
    events += block.events.count
  }

  private func scheduleFlush() {
    guard !isFlushScheduled else { return }
    isFlushScheduled = true
    loop.scheduleTask(in: .nanoseconds(max(0, restsUntil - Clock.monotonic))) { [self] in flush() }
  }

  private func flush() {
    isFlushScheduled = false
    for block in inbox.withLock({ exchange(&$0, with: []) }) { add(block) }
    var (ended, isWaiting) = ([UInt64](), false)
    func flush(_ group: Group) {
      let chain = group.events.wanted.hasChainGreeks ? sampler.latest : nil
      var chunks: [StreamCursor: (chunk: StreamChunk, end: StreamCursor)] = [:]
      for member in group.members {
        if !write(to: member, group.events, chain, sharing: &chunks) { ended.append(member.id) }
        isWaiting = isWaiting || !member.isReady
      }
    }
    let began = Clock.threadTime
    for group in groups.values where !group.isQuiet { flush(group) }
    let worked = Clock.threadTime - began
    for group in groups.values where group.isQuiet { flush(group) }
    let counted = min(Clock.threadTime - began, worked + Self.quietWorkMax)
    restsUntil = Clock.monotonic + min(Self.restFactor * counted, Self.restMax)
    for id in ended { remove(id) }
    while blocks.count > 1, blocks.count > Self.blocksMax || events > Self.eventsMax {
      events -= blocks.removeFirst().block.events.count
    }
    guard isWaiting, !isRetryScheduled else { return }
    isRetryScheduled = true
    loop.scheduleTask(in: .nanoseconds(Self.retryPause)) { [self] in
      isRetryScheduled = false
      scheduleFlush()
    }
  }

  /// Writes until the member has every block or its socket is full. False if its stream cannot go on.
  private func write(
    to member: StreamMember, _ events: StreamEvents, _ chain: ChainGreeks?,
    sharing chunks: inout [StreamCursor: (chunk: StreamChunk, end: StreamCursor)]
  ) -> Bool {
    let now = Clock.monotonic
    member.resume(at: now)
    let first = blocks.first?.block.height ?? member.cursor.next
    if member.cursor.next < first {
      guard !events.wanted.needsEveryBlock else { return false }
      member.skip(to: first)
    }
    while member.isReady, member.cursor.next < first + Height(blocks.count) || chain.map(member.cursor.lacks) == true {
      let position = member.cursor.position
      let next = chunks[position] ?? chunk(from: position, first: first, events, chain)
      chunks[position] = next
      member.write(next.chunk, until: next.end, at: now)
    }
    return !member.isBroken
  }

  /// The Greeks follow the block of their height.
  private func chunk(from position: StreamCursor, first: Height, _ events: StreamEvents, _ chain: ChainGreeks?)
    -> (chunk: StreamChunk, end: StreamCursor)
  {
    var (cursor, text) = (position, [UInt8]())
    for block in blocks.dropFirst(Int(position.next - first)) {
      if let chain, chain.height < cursor.next { cursor.advance(over: chain, events, into: &text) }
      cursor.advance(over: block, own: nil, events, into: &text)
      if text.count >= Self.chunkBytes { return (StreamChunk(text), cursor) }
    }
    if let chain { cursor.advance(over: chain, events, into: &text) }
    return (StreamChunk(text), cursor)
  }
}
