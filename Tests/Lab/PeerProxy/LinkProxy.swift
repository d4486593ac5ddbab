// Links between local nodes that can be slow, fall silent or break: a loopback proxy for each node that another may dial. It needs
// no help from the kernel, and no privileges.

import CPoll
import Dispatch
import Glibc
public import Primitives
import Synchronization

/// One thread carries all links, and sleeps until bytes arrive or fall due. The methods may be called from any thread.
public final class LinkProxy: Sendable {
  /// What a link does, in both directions and whichever end dialled.
  private struct Condition {
    var delay: Instant = 0
    var jitter: Instant = 0
    var isSilent: Bool = false
    /// Raised to end the link's connections.
    var generation: Int = 0
  }

  private struct Connection {
    let link: Int
    let generation: Int
    var streams: [DelayedStream]
  }

  private struct Listener {
    let from: Int
    let to: Int
    let descriptor: Int32
  }

  /// The longest that a change of conditions goes unnoticed.
  private static let tick: Instant = 20 * Duration64.millisecond

  private let ports: [UInt16]
  private let listeners: [Listener]
  private let timer: Int32
  /// By `link`; nil once the proxy is stopped.
  private let conditions: Mutex<[Condition]?>
  private let queue: DispatchQueue = DispatchQueue(label: "link-proxy")

  /// Links between the nodes that listen on these loopback ports. Nil if there are not enough descriptors.
  public init?(ports: [UInt16], seed: UInt64 = 1) {
    let listeners: [Listener] = ports.indices.flatMap { (from: Int) in
      ports.indices.filter { $0 != from }.map { Listener(from: from, to: $0, descriptor: Loopback.listen()) }
    }
    let timer: Int32 = cpoll_timer_create()
    let descriptors: [Int32] = listeners.map(\.descriptor) + [timer]
    guard descriptors.allSatisfy({ $0 >= 0 }) else {
      for descriptor in descriptors where descriptor >= 0 { close(descriptor) }
      return nil
    }
    self.ports = ports
    self.listeners = listeners
    self.timer = timer
    conditions = Mutex(Array(repeating: Condition(), count: ports.count * ports.count))
    queue.async { [self] in carry(seed: seed) }
  }

  /// The entries of `network.peers` that send a node's connections through the proxy.
  public func peers(of node: Int) -> [String] {
    listeners.filter { $0.from == node }.map { "\($0.to)@127.0.0.1:\(Loopback.port(of: $0.descriptor))" }
  }

  /// Ends all connections, and returns when the thread has.
  public func stop() {
    conditions.withLock { $0 = nil }
    queue.sync {}
  }

  // MARK: Conditions

  /// One way, in nanoseconds. Each read gets an additional delay that is uniform below `jitter`; bytes stay in order.
  public func delay(_ one: Int, _ other: Int, by delay: Instant, jitter: Instant = 0) {
    change([link(one, other)]) { ($0.delay, $0.jitter) = (delay, max(jitter, 0)) }
  }

  /// The same one-way delay on every link.
  public func delayAll(by delay: Instant) { change(allLinks) { ($0.delay, $0.jitter) = (delay, 0) } }

  /// Nothing passes, and neither end is told.
  public func silence(_ one: Int, _ other: Int) { change([link(one, other)]) { $0.isSilent = true } }

  public func isolate(_ node: Int) { change(ports.indices.map { link(node, $0) }) { $0.isSilent = true } }

  /// Ends a node's connections, and isolates it so that it cannot make new ones.
  public func disconnect(_ node: Int) {
    change(ports.indices.map { link(node, $0) }) { ($0.isSilent, $0.generation) = (true, $0.generation + 1) }
  }

  public func restore(_ one: Int, _ other: Int) { change([link(one, other)]) { $0.isSilent = false } }

  /// No link is silent any more.
  public func heal() { change(allLinks) { $0.isSilent = false } }

  /// Ends every connection. New ones can be made at once.
  public func breakAll() { change(allLinks) { $0.generation += 1 } }

  private var allLinks: [Int] { Array(0..<ports.count * ports.count) }

  private func link(_ one: Int, _ other: Int) -> Int { min(one, other) * ports.count + max(one, other) }

  private func change(_ links: [Int], _ body: (inout Condition) -> Void) {
    conditions.withLock { (conditions: inout [Condition]?) in
      guard var changed: [Condition] = conditions else { return }
      for link in links { body(&changed[link]) }
      conditions = changed
    }
  }

  // MARK: Carrying

  private func carry(seed: UInt64) {
    var random: SeededRandom = SeededRandom(seed: seed)
    var connections: [Connection] = []
    var readable: Set<Int32> = []
    while let conditions: [Condition] = conditions.withLock({ $0 }) {
      for listener in listeners where readable.contains(listener.descriptor) {
        if let connection: Connection = accept(listener, conditions) { connections.append(connection) }
      }
      for index in connections.indices where !conditions[connections[index].link].isSilent {
        let condition: Condition = conditions[connections[index].link]
        for direction in 0..<2 {
          if readable.contains(connections[index].streams[direction].source) {
            let due: Instant = Self.now + condition.delay + Instant(random.below(UInt64(condition.jitter)))
            connections[index].streams[direction].read(due: due)
          }
          connections[index].streams[direction].write(at: Self.now)
        }
      }
      connections.removeAll { (connection: Connection) in
        let isOver: Bool =
          connection.generation != conditions[connection.link].generation
          || connection.streams.contains(where: \.isOver)
        if isOver { for stream in connection.streams { close(stream.source) } }
        return isOver
      }
      readable = wait(connections, conditions)
    }
    for descriptor in connections.flatMap(\.streams).map(\.source) + listeners.map(\.descriptor) + [timer] {
      close(descriptor)
    }
  }

  /// Returns the descriptors that can be read.
  private func wait(_ connections: [Connection], _ conditions: [Condition]) -> Set<Int32> {
    let streams: [DelayedStream] = connections.filter { !conditions[$0.link].isSilent }.flatMap(\.streams)
    let open: [Listener] = listeners.filter { !conditions[link($0.from, $0.to)].isSilent }
    let read: [Int32] = streams.filter(\.hasRoom).map(\.source) + open.map(\.descriptor) + [timer]
    var watched: [pollfd] = read.map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    watched += streams.filter(\.isBlocked).map { pollfd(fd: $0.target, events: Int16(POLLOUT), revents: 0) }
    cpoll_timer_set(timer, streams.reduce(Self.now + Self.tick) { min($0, $1.nextDue ?? .max) })
    _ = poll(&watched, nfds_t(watched.count), -1)
    return Set(watched.prefix(read.count).filter { $0.revents != 0 }.map(\.fd))
  }

  private func accept(_ listener: Listener, _ conditions: [Condition]) -> Connection? {
    let link: Int = link(listener.from, listener.to)
    guard !conditions[link].isSilent, let dialler: Int32 = Loopback.accept(listener.descriptor) else { return nil }
    guard let dialled: Int32 = Loopback.connect(to: ports[listener.to]) else {
      close(dialler)
      return nil
    }
    return Connection(
      link: link, generation: conditions[link].generation,
      streams: [DelayedStream(source: dialler, target: dialled), DelayedStream(source: dialled, target: dialler)])
  }

  private static var now: Instant { Instant(DispatchTime.now().uptimeNanoseconds) }
}
