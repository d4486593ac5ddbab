// Orders at a steady rate, with the time that each one waited for its receipt.

import Clearing
import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

/// Shared between the threads of the clients; guarded by `lock`.
final class PacedOrders: @unchecked Sendable {
  struct Wait {
    /// When the order was due. An order that is sent late, because the one before it was slow, waits from then too.
    let from: Double
    let seconds: Double
    /// The answer, unless the order was executed.
    let refusal: String?
  }

  private let lock = NSLock()
  private let finished = DispatchGroup()
  private var isStopping = false
  private var waits: [Wait] = []

  /// Each client keeps a connection to one of `nodes`, and sends an order every `period` seconds. The orders neither trade nor rest.
  init(_ devnet: Devnet, nodes: [Int], perSecond: Double, period: Double) throws {
    let future = try devnet.future()
    let traders = try ["maker1", "maker2"].map { try Sealer(devnet, $0, instrument: future.name) }
    let began = Moment.now
    for client in 0..<Int(perSecond * period) {
      // Only the client's thread uses it.
      nonisolated(unsafe) let connection = try #require(Socket(unix: devnet.socket(nodes[client % nodes.count])))
      finished.enter()
      Thread.detachNewThread { [self] in
        let trader = traders[client % 2]
        var due = began + Double(client) / perSecond
        while !lock.withLock({ isStopping }),
          let order = try? trader.order(.buy, at: future.mark / 2, sealedTo: nil, timeInForce: .ioc)
        {
          usleep(UInt32(max(0, due - Moment.now) * 1e6))
          let refusal = Self.send(order, over: connection)
          let wait = Wait(from: due, seconds: Moment.now - due, refusal: refusal)
          lock.withLock { waits.append(wait) }
          due += period
        }
        finished.leave()
      }
    }
  }

  /// Returns the answer unless the order was executed. It parses nothing, because the nodes share the processors with this test.
  private static func send(_ order: Sealer.Signed, over connection: Socket) -> String? {
    let head =
      "POST /v1/transactions?wait=final&timeout=20 HTTP/1.1\r\nHost: node\r\nContent-Type: application/octet-stream\r\n"
      + "Content-Length: \(order.bytes.count)\r\n\r\n"
    connection.send(Array(head.utf8) + order.bytes)
    let answer = connection.receive { $0.suffix(2) == Array("}\n".utf8) }.bytes
    return answer.starts(with: "HTTP/1.1 200".utf8) ? nil : String(decoding: answer, as: UTF8.self)
  }

  func stop() -> [Wait] {
    lock.withLock { isStopping = true }
    finished.wait()
    return lock.withLock { waits }
  }
}
