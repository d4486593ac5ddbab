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
    var members: [StreamMember] = []

    init(_ events: StreamEvents) { self.events = events }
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
  /// Until a full socket is tried again.
  private static let retryPause: Instant = 10 * Duration64.millisecond

  private let loop: any EventLoop
  private let encoder: StreamEncoder
  private let idleTimeout: Instant
  private let seatsMax: Int
  private let seats: Mutex<(taken: Int, newest: UInt64)> = Mutex((0, 0))
  private let delivered: Atomic<Height> = Atomic(0)

  /// Consecutive.
  private var blocks: Deque<EncodedBlock> = []
  private var events: Int = 0
  private var groups: [StreamTopics: Group] = [:]
  private var endings: [UInt64: (topics: StreamTopics, result: EventLoopPromise<StreamCursor>)] = [:]
  private var restsUntil: Instant = 0
  private var isFlushScheduled: Bool = false
  private var isRetryScheduled: Bool = false
  private var isTicking: Bool = false

  init(loop: any EventLoop, encoder: StreamEncoder, seats: Int, idleTimeout: Instant) {
    (self.loop, self.encoder, seatsMax, self.idleTimeout) = (loop, encoder, seats, idleTimeout)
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

  /// On the replica's loop, once for each stream with a seat. Only the first call for a block does anything.
  func deliver(_ item: StreamItem) {
    guard case .block(let block) = item, delivered.exchange(block.height, ordering: .relaxed) != block.height else {
      return
    }
    loop.execute { [self] in add(block) }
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
    scheduleFlush()
    startTicking()
  }

  private func scheduleFlush() {
    guard !isFlushScheduled else { return }
    isFlushScheduled = true
    loop.scheduleTask(in: .nanoseconds(max(0, restsUntil - Clock.monotonic))) { [self] in flush() }
  }

  private func flush() {
    isFlushScheduled = false
    let began = Clock.threadTime
    var (ended, isWaiting) = ([UInt64](), false)
    for group in groups.values {
      var chunks: [StreamCursor: (chunk: StreamChunk, end: StreamCursor)] = [:]
      for member in group.members {
        if !write(to: member, group.events, sharing: &chunks) { ended.append(member.id) }
        isWaiting = isWaiting || !member.isReady
      }
    }
    for id in ended { remove(id) }
    while blocks.count > 1, blocks.count > Self.blocksMax || events > Self.eventsMax {
      events -= blocks.removeFirst().block.events.count
    }
    restsUntil = Clock.monotonic + min(Self.restFactor * (Clock.threadTime - began), Self.restMax)
    guard isWaiting, !isRetryScheduled else { return }
    isRetryScheduled = true
    loop.scheduleTask(in: .nanoseconds(Self.retryPause)) { [self] in
      isRetryScheduled = false
      scheduleFlush()
    }
  }

  /// Writes until the member has every block or its socket is full. False if its stream cannot go on.
  private func write(
    to member: StreamMember, _ events: StreamEvents,
    sharing chunks: inout [StreamCursor: (chunk: StreamChunk, end: StreamCursor)]
  ) -> Bool {
    let now = Clock.monotonic
    member.resume(at: now)
    guard let first = blocks.first?.block.height else { return !member.isBroken }
    while member.isReady, (first..<first + Height(blocks.count)).contains(member.cursor.next) {
      let position = member.cursor.position
      let next = chunks[position] ?? chunk(from: position, first: first, events)
      chunks[position] = next
      member.write(next.chunk, until: next.end, at: now)
    }
    return !member.isBroken && member.cursor.next >= first
  }

  private func chunk(from position: StreamCursor, first: Height, _ events: StreamEvents)
    -> (chunk: StreamChunk, end: StreamCursor)
  {
    var (cursor, text) = (position, [UInt8]())
    for block in blocks.dropFirst(Int(position.next - first)) {
      cursor.advance(over: block, own: nil, events, into: &text)
      if text.count >= Self.chunkBytes { break }
    }
    return (StreamChunk(text), cursor)
  }
}
