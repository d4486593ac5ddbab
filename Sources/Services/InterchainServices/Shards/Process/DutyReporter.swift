// Tells a service's nodes which blocks to keep, and when they must not stop.

import APIModel
import Client
import Platform
import ServiceRuntime
import Synchronization

final class DutyReporter: Sendable {
  private static let interval: Duration = .milliseconds(250)

  private let duty: Mutex<DutyDocument>

  init(_ duty: DutyDocument) { self.duty = Mutex(duty) }

  func update(_ change: (inout DutyDocument) -> Void) { duty.withLock { change(&$0) } }

  /// Runs until the task is cancelled. Failures are ignored: the pool reports a node that is away, and an older release lacks
  /// the route.
  func run(to pool: NodePool) async {
    await withDiscardingTaskGroup { group in
      for node in pool.nodes where node.client.endpoint.socketPath != nil {
        group.addTask {
          while !Task.isCancelled {
            var duty = self.duty.withLock { $0 }
            if await !Self.send(duty, to: node), duty.anchor != nil {
              // Release 0.3.0 takes only 1 KiB, and must still keep the blocks.
              duty.anchor = nil
              _ = await Self.send(duty, to: node)
            }
            try? await Task.sleep(for: Self.interval)
          }
        }
      }
    }
  }

  private static func send(_ duty: DutyDocument, to node: NodeAPI) async -> Bool {
    let body = Array(JSONText.render(duty, pretty: false).utf8)
    let reply = try? await node.client.send(
      .post(RequestPath("duties").description, contentType: MediaType.json, body: body), timeout: .seconds(2))
    return reply?.status == 200
  }
}
