// The load generator's event loop: one thread drives all connections through one `LoadPlan`. It sleeps until a reply arrives
// or the next request is due, and has no periodic tick.

import Platform
import Primitives

struct LoadDriver: ~Copyable {
  private let pacing: Pacing
  private let processes: [Int32]
  private let measuresThreads: Bool
  private let poller: LoadPoller
  private let connections: [LoadConnection]
  private let watch: SpeculationWatch?
  private let buffer: UnsafeMutableRawBufferPointer
  private let started: Instant
  private let window: Range<Instant>
  private var outcome: LoadOutcome = LoadOutcome()
  private var inFlight: Int = 0
  /// Closed loop: the connections that wait to send, earliest first.
  private var paused: [(until: Instant, connection: LoadConnection)] = []
  /// Open loop: the requests sent so far, and the connection that sent the last.
  private var issued: Int = 0
  private var turn: Int = 0

  /// How long after the window a reply may still arrive.
  private static let patience: Int64 = 20 * Duration64.second
  /// How long after the window an overdue request is still sent.
  private static let grace: Int64 = 2 * Duration64.second
  private static let pauseWhenBusy: Int64 = 5 * Duration64.millisecond

  /// Connects, and starts the clock.
  init(_ plan: LoadPlan) throws {
    let poller: LoadPoller = try LoadPoller()
    let connections: [LoadConnection] = try plan.scripts.enumerated().map { number, script in
      let node: Int = number % plan.endpoints.count
      let connection: LoadConnection = try LoadConnection(node: node, to: plan.endpoints[node], script: script)
      try poller.watch(connection.socket.descriptor, as: number)
      return connection
    }
    let watch: SpeculationWatch? = plan.speculates ? try SpeculationWatch(of: plan.endpoints[0]) : nil
    if let watch { try poller.watch(watch.socket.descriptor, as: connections.count) }
    self.poller = poller
    self.connections = connections
    self.watch = watch
    pacing = plan.pacing
    processes = plan.processes
    measuresThreads = plan.measuresThreads
    buffer = .allocate(byteCount: 256 << 10, alignment: 8)
    started = Clock.monotonic
    let start: Instant = started + plan.warmup
    window = start..<start + Int64(plan.seconds * Double(Duration64.second))
  }

  deinit { buffer.deallocate() }

  mutating func run(progress: (Int) -> Void) -> LoadOutcome {
    if pacing.due(0) == nil { paused = connections.map { (started, $0) } }
    drive(until: window.lowerBound, progress)
    let meter: ProcessorMeter = ProcessorMeter(processes)
    let threads: ThreadMeter = ThreadMeter(measuresThreads ? processes : [])
    drive(until: window.upperBound, progress)
    (outcome.generatorCores, outcome.processCores) = meter.cores()
    outcome.threadCores = threads.cores()
    paused.removeAll()
    drive(until: window.upperBound + Self.patience, progress)

    outcome.start = window.lowerBound
    let length: Int64 = max(Duration64.millisecond, min(Clock.monotonic, window.upperBound) - window.lowerBound)
    outcome.seconds = Double(length) / Double(Duration64.second)
    outcome.unknown += inFlight
    if case .open(let rate) = pacing {
      let scheduled: Double = Double(window.upperBound - started) / Double(Duration64.second) * rate
      outcome.unsent = max(0, Int(scheduled) - issued)
    }
    outcome.speculation = watch?.recording
    return outcome
  }

  /// Returns early once no request is under way or can follow, except that an open loop lasts for its whole window.
  private mutating func drive(until end: Instant, _ progress: (Int) -> Void) {
    let poller: LoadPoller = self.poller
    var report: Instant = Clock.monotonic + Duration64.second
    while true {
      let now: Instant = Clock.monotonic
      guard now < end else { return }
      if now >= report {
        progress(outcome.answered)
        report = now + Duration64.second
      }
      let next: Instant? = sendDue(at: now)
      guard next != nil || inFlight > 0 else { return }
      poller.wait(until: min(next ?? .max, report, end)) { read($0) }
    }
  }

  /// Sends what is due. Returns when to look again, or nil if only a reply can lead to another request.
  private mutating func sendDue(at now: Instant) -> Instant? {
    guard pacing.due(0) != nil else {
      while let first = paused.first, first.until <= now { sendNext(on: paused.removeFirst().connection) }
      return paused.first?.until
    }
    while true {
      let due: Instant = started.saturatingAdding(pacing.due(issued) ?? .max)
      guard due < window.upperBound else { return now < window.upperBound ? window.upperBound : nil }
      guard due <= now else { return due }
      guard now < window.upperBound + Self.grace, let connection: LoadConnection = nextFree() else { return nil }
      issued += 1
      send(on: connection, since: due)
    }
  }

  private mutating func nextFree() -> LoadConnection? {
    guard inFlight < connections.count else { return nil }
    for _ in connections.indices {
      turn = (turn + 1) % connections.count
      if connections[turn].canSend { return connections[turn] }
    }
    return nil
  }

  private mutating func sendNext(on connection: LoadConnection) {
    if connection.hasRunOut { outcome.ranOut = true }
    if connection.canSend { send(on: connection, since: Clock.monotonic) }
  }

  private mutating func send(on connection: LoadConnection, since: Instant) {
    outcome.sent += 1
    if connection.send(since: since) { inFlight += 1 } else { outcome.unknown += 1 }
  }

  private mutating func read(_ token: Int) {
    guard token < connections.count else {
      watch?.receive(using: buffer)
      return
    }
    let connection: LoadConnection = connections[token]
    guard let (flight, result) = connection.receive(using: buffer) else { return }
    let now: Instant = Clock.monotonic
    inFlight -= 1
    record(result, of: flight, node: connection.node, at: now)
    guard now < window.upperBound else { return }
    switch (pacing, result) {
    case (.open, _): break
    case (.single(let pause), _): paused.append((now + pause, connection))
    case (.closed, .busy), (.closed, .unopened): paused.append((now + Self.pauseWhenBusy, connection))
    case (.closed, _): sendNext(on: connection)
    }
  }

  private mutating func record(_ result: LoadResult, of flight: LoadConnection.Flight, node: Int, at now: Instant) {
    outcome.answered += 1
    switch result {
    case .final(let height, let refused):
      outcome.refusedOrders += refused
      outcome.acknowledged.append(Acknowledgement(hash: flight.request.hash, height: height, node: node, at: now))
      count(flight, at: now)
    case .rejected(let height):
      outcome.rejected += 1
      outcome.acknowledged.append(Acknowledgement(hash: flight.request.hash, height: height, node: node, at: now))
      count(flight, at: now)
    case .answered: count(flight, at: now)
    case .unopened: outcome.unopened += 1
    case .busy: outcome.busy += 1
    case .unknown: outcome.unknown += 1
    case .failed(let status):
      outcome.failed += 1
      outcome.lastFailure = status
    }
  }

  /// Throughput counts the replies within the window. Latency also counts later ones, which would be the slowest in a stall.
  private mutating func count(_ flight: LoadConnection.Flight, at now: Instant) {
    outcome.allActions += flight.request.actions
    if now >= window.lowerBound { outcome.latencies.add(now - flight.since) }
    guard window.contains(now) else { return }
    outcome.finals += 1
    outcome.actions += flight.request.actions
  }
}
