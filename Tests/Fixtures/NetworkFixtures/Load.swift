// Orders from several clients at once, each waiting for finality, with a record of what was acknowledged.

import Foundation
import Glibc
import TestSupport

/// Shared between the threads of the clients; guarded by `lock`.
final class Load: @unchecked Sendable {
  struct Acknowledgement: Sendable {
    var transaction: String
    var height: Int
    var at: Double
  }

  private let lock = NSLock()
  private var stopping = false
  private var acknowledged: [Acknowledgement] = []
  private var refusals: [String] = []
  private let finished = DispatchGroup()

  /// One client for each pair of key and node; orders rest far below the market and never trade. Each client waits `pause`
  /// seconds between its orders.
  init(_ devnet: Devnet, clients: [(key: String, node: Int)], instrument: String, price: String, pause: Double = 0) {
    for (number, client) in clients.enumerated() {
      finished.enter()
      Thread.detachNewThread { [self] in
        var next = (number + 1) * 1_000_000
        while !isStopping {
          next += 1
          let result = Program.run(
            [
              "order", "place", "--side", "buy", "--instrument", instrument, "--quantity", "0.001", "--price", price,
              "--client-id", String(next), "--key", devnet.keyPath(client.key), "--socket", devnet.socket(client.node),
              "--json",
            ], home: devnet.folder.directory)
          record(result)
          usleep(UInt32(max(pause, result.code == 3 ? 0.05 : 0) * 1e6))
        }
        finished.leave()
      }
    }
  }

  private var isStopping: Bool { lock.withLock { stopping } }

  private func record(_ result: Program.Result) {
    let receipt = result.json
    lock.withLock {
      if result.code == 0, receipt["status"].text == "final" {
        acknowledged.append(
          .init(transaction: receipt["transaction"].text, height: receipt["height"].integer, at: Moment.now))
      } else if TestVolume.isFull || !result.hasStalePrice {
        refusals.append("\(result.code): \(result.error.prefix(300))")
      }
    }
  }

  var count: Int { lock.withLock { acknowledged.count } }

  /// Ends the load and returns what was acknowledged, and why the rest was not. Stale prices count as a refusal only at
  /// full volume, since a busy machine causes them.
  func stop() -> (acknowledged: [Acknowledgement], refusals: [String]) {
    lock.withLock { stopping = true }
    finished.wait()
    return lock.withLock { (acknowledged, refusals) }
  }
}
