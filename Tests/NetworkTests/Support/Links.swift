// Links between nodes that can be slow, stand still or break: a proxy on loopback for each node that another one may dial. The
// kernel of a test machine need not be able to delay packets.

import Foundation
import Glibc

/// One thread carries everything. What it is told to do is guarded by `lock`.
final class Links: @unchecked Sendable {
  /// What a link does, in both directions and whoever of the two dialled.
  private struct Condition {
    /// Seconds that everything takes.
    var delay = 0.0
    /// Nothing passes, and neither side is told.
    var isSilent = false
    /// Its connections end; new ones can be made at once.
    var breaks = false
  }

  private let ports: [UInt16]
  private let lock = NSLock()
  private var conditions: [[Condition]]
  private var isOver = false
  /// By who dials and who is dialled; -1 from a node to itself.
  private let listeners: [[Int32]]
  private let finished = DispatchGroup()

  /// Links between all nodes that listen on these ports.
  init?(ports: [UInt16]) {
    self.ports = ports
    conditions = ports.map { _ in ports.map { _ in Condition() } }
    let listeners = ports.indices.map { from in ports.indices.map { from == $0 ? -1 : Self.listener() ?? -1 } }
    self.listeners = listeners
    guard listeners.joined().count(where: { $0 < 0 }) == ports.count else { return nil }
    finished.enter()
    Thread.detachNewThread { [self] in
      carry()
      finished.leave()
    }
  }

  /// What node `from` has to have in its configuration: the others' addresses.
  func peers(of from: Int) -> String {
    let others = ports.indices.filter { $0 != from }
    return "[" + others.map { "\"\($0)@127.0.0.1:\(Self.port(of: listeners[from][$0]))\"" }.joined(separator: ", ")
      + "]"
  }

  // MARK: Faults

  private func change(_ one: Int, _ other: Int, _ body: (inout Condition) -> Void) {
    guard one != other else { return }
    lock.withLock { body(&conditions[min(one, other)][max(one, other)]) }
  }

  func delay(_ one: Int, _ other: Int, by seconds: Double) { change(one, other) { $0.delay = seconds } }
  func silence(_ one: Int, _ other: Int) { change(one, other) { $0.isSilent = true } }
  func isolate(_ node: Int) { for other in ports.indices { silence(node, other) } }
  func breakAll() { for one in ports.indices { for other in 0..<one { change(one, other) { $0.breaks = true } } } }

  /// Nothing is silent any more.
  func heal() { for one in ports.indices { for other in 0..<one { change(one, other) { $0.isSilent = false } } } }

  func stop() {
    lock.withLock { isOver = true }
    finished.wait()
  }

  // MARK: Carrying

  /// One direction of a connection.
  private struct Stream {
    static let pieces = 256

    let source: Int32
    let target: Int32
    var queue: [(due: Double, bytes: ArraySlice<UInt8>)] = []
    var hasEnded = false

    mutating func take(due: Double) {
      while !hasEnded, queue.count < Self.pieces {
        var received = 0
        let piece = [UInt8](unsafeUninitializedCapacity: 16_384) { buffer, count in
          received = recv(source, buffer.baseAddress, buffer.count, Int32(MSG_DONTWAIT))
          count = max(0, received)
        }
        if received < 0, errno == EAGAIN { return }
        hasEnded = received <= 0
        // Nothing overtakes what came before it.
        if received > 0 { queue.append((max(due, queue.last?.due ?? 0), piece[...])) }
      }
    }

    mutating func give(at now: Double) {
      while let first = queue.first, first.due <= now {
        let sent = first.bytes.withUnsafeBytes {
          send(target, $0.baseAddress, $0.count, Int32(MSG_DONTWAIT | MSG_NOSIGNAL))
        }
        if sent < 0, errno == EAGAIN { return }
        guard sent > 0 else {
          (queue, hasEnded) = ([], true)
          return
        }
        queue[0].bytes = first.bytes.dropFirst(sent)
        if queue[0].bytes.isEmpty { queue.removeFirst() }
      }
    }
  }

  private struct Connection {
    let (low, high): (Int, Int)
    var streams: [Stream]
    var isOver: Bool { streams.contains { $0.hasEnded && $0.queue.isEmpty } }
  }

  private func carry() {
    var connections: [Connection] = []
    func end(_ connection: Connection) { for stream in connection.streams { close(stream.source) } }
    while true {
      let (conditions, isOver) = lock.withLock {
        defer { for one in ports.indices { for other in ports.indices { self.conditions[one][other].breaks = false } } }
        return (self.conditions, self.isOver)
      }
      if isOver { break }
      connections += accepted(conditions)
      for place in connections.indices {
        let condition = conditions[connections[place].low][connections[place].high]
        if condition.isSilent { continue }
        for direction in 0..<2 {
          connections[place].streams[direction].take(due: Moment.now + condition.delay)
          connections[place].streams[direction].give(at: Moment.now)
        }
      }
      for connection in connections where connection.isOver || conditions[connection.low][connection.high].breaks {
        end(connection)
      }
      connections.removeAll { $0.isOver || conditions[$0.low][$0.high].breaks }
      usleep(3_000)
    }
    for connection in connections { end(connection) }
    for listener in listeners.joined() where listener >= 0 { close(listener) }
  }

  /// Who has dialled since the last look, each connected with the node that was meant.
  private func accepted(_ conditions: [[Condition]]) -> [Connection] {
    var found: [Connection] = []
    for from in ports.indices {
      for to in ports.indices where from != to && !conditions[min(from, to)][max(from, to)].isSilent {
        let dialler = accept(listeners[from][to], nil, nil)
        guard dialler >= 0 else { continue }
        guard let dialled = Self.connection(to: ports[to]) else {
          close(dialler)
          continue
        }
        for descriptor in [dialler, dialled] { Self.set(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY) }
        found.append(
          Connection(
            low: min(from, to), high: max(from, to),
            streams: [Stream(source: dialler, target: dialled), Stream(source: dialled, target: dialler)]))
      }
    }
    return found
  }

  // MARK: Sockets

  private static func set(_ descriptor: Int32, _ level: Int32, _ option: Int32) {
    var one: Int32 = 1
    setsockopt(descriptor, level, option, &one, socklen_t(MemoryLayout<Int32>.size))
  }

  /// `body` with the loopback address of a port.
  private static func withAddress(
    _ port: UInt16, _ body: (UnsafeMutablePointer<sockaddr>, inout socklen_t) -> Int32
  ) -> (result: Int32, port: UInt16) {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
    var size = socklen_t(MemoryLayout<sockaddr_in>.size)
    let result = withUnsafeMutablePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, &size) }
    }
    return (result, UInt16(bigEndian: address.sin_port))
  }

  private static func listener() -> Int32? {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue), 0)
    guard descriptor >= 0, withAddress(0, { bind(descriptor, $0, $1) }).result == 0, listen(descriptor, 16) == 0 else {
      return nil
    }
    return descriptor
  }

  private static func port(of listener: Int32) -> UInt16 { withAddress(0) { getsockname(listener, $0, &$1) }.port }

  private static func connection(to port: UInt16) -> Int32? {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    if withAddress(port, { connect(descriptor, $0, $1) }).result == 0 { return descriptor }
    close(descriptor)
    return nil
  }
}
