// Looks up acknowledged transactions on a different node from the one that acknowledged them. A receipt that is missing is
// lost, unless that node has stored the receipt's block and pruned it since.

import APIModel
import Client
import Platform
import Primitives

package struct ReceiptAudit {
  package struct Tally {
    var found: Int = 0
    package var lost: Int = 0
    package var pruned: Int = 0

    package var checked: Int { found + lost }
  }

  let sockets: [String]
  let progress: @Sendable (String) -> Void

  private static let spreadMax: Int = 400
  private static let newestMax: Int = 100
  /// How long all nodes together may take to store the blocks in question.
  private static let patience: Int64 = 15 * Duration64.second

  /// An even spread of the list, and its end, which even a pruning node still has.
  package static func sample(of all: [Acknowledgement]) -> [Acknowledgement] {
    let older: Int = max(0, all.count - newestMax)
    let count: Int = min(older, spreadMax)
    return (0..<count).map { all[$0 * older / count] } + all[older...]
  }

  package func check(_ sample: [Acknowledgement]) async -> Tally {
    let clients: [HTTPClient] = sockets.map { HTTPClient(socket: $0) }
    defer { for client in clients { client.close() } }
    let deadline: Instant = Clock.monotonic + Self.patience
    var stored: [Int: Height] = [:]
    var tally: Tally = Tally()
    // Newest first, before they are pruned too.
    for (place, entry) in sample.sorted(by: { $0.height > $1.height }).enumerated() {
      progress("re-reading receipts: \(place) of \(sample.count)")
      let other: Int = (entry.node + 1) % clients.count
      if stored[other] == nil { stored[other] = await wait(for: entry.height, on: clients[other], until: deadline) }
      guard entry.height <= stored[other] ?? 0 else {
        tally.lost += 1
        continue
      }
      switch await status(of: RequestPath("transactions", entry.hash.hex), on: clients[other]) {
      case 200: tally.found += 1
      case nil:
        // A node that does not answer is not asked again: every request could take a whole timeout.
        stored[other] = 0
        tally.lost += 1
      case 404:
        // The block is read after the receipt: if it is still there, it was there when the receipt was missing.
        let isPruned: Bool = await status(of: RequestPath("blocks", String(entry.height)), on: clients[other]) == 404
        if isPruned { tally.pruned += 1 } else { tally.lost += 1 }
      default: tally.lost += 1
      }
    }
    return tally
  }

  /// The node's stored height once it reaches `height`, or at the deadline.
  private func wait(for height: Height, on client: HTTPClient, until deadline: Instant) async -> Height {
    while true {
      let reply: HTTPReply? = try? await client.send(.get("/v1/status"), timeout: .seconds(5))
      let stored: Height = reply.flatMap { JSONText.parse(StatusDocument.self, $0.body) }?.storedHeight ?? 0
      if stored >= height || Clock.monotonic >= deadline { return stored }
      progress("waiting for a node at height \(stored) to store block \(height)")
      try? await Task.sleep(for: .milliseconds(20))
    }
  }

  private func status(of path: RequestPath, on client: HTTPClient) async -> Int? {
    let target: String = path.with("consistency", "local").description
    return (try? await client.send(.get(target), timeout: .seconds(5)))?.status
  }
}
