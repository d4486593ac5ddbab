// Orders at a steady rate, with the time that each one waited for its receipt.

import Clearing
import Foundation
import Glibc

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

  /// Each client sends an order every `period` seconds, to one of `nodes`. The orders neither trade nor rest.
  init(_ devnet: Devnet, nodes: [Int], perSecond: Double, period: Double) throws {
    let future = try devnet.future()
    let traders = try ["maker1", "maker2"].map { try Sealer(devnet, $0, instrument: future.name) }
    let began = Moment.now
    for client in 0..<Int(perSecond * period) {
      finished.enter()
      Thread.detachNewThread { [self] in
        let (api, trader) = (devnet.api(nodes[client % nodes.count]), traders[client % 2])
        var due = began + Double(client) / perSecond
        while !lock.withLock({ isStopping }),
          let order = try? trader.order(.buy, at: future.mark / 2, sealedTo: nil, timeInForce: .ioc)
        {
          usleep(UInt32(max(0, due - Moment.now) * 1e6))
          let answer = api.send(order, "wait=final&timeout=20", isDirect: true)
          let wait = Wait(from: due, seconds: Moment.now - due, refusal: answer.status == 200 ? nil : answer.body)
          lock.withLock { waits.append(wait) }
          due += period
        }
        finished.leave()
      }
    }
  }

  func stop() -> [Wait] {
    lock.withLock { isStopping = true }
    finished.wait()
    return lock.withLock { waits }
  }
}
