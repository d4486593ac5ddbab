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

  /// Runs until the task is cancelled. Failures are ignored: the pool reports a node that is away.
  func run(to pool: NodePool) async {
    await withDiscardingTaskGroup { group in
      for node in pool.nodes where node.client.endpoint.socketPath != nil {
        group.addTask {
          while !Task.isCancelled {
            await Self.send(self.duty.withLock { $0 }, to: node)
            try? await Task.sleep(for: Self.interval)
          }
        }
      }
    }
  }

  private static func send(_ duty: DutyDocument, to node: NodeAPI) async {
    let body = Array(JSONText.render(duty, pretty: false).utf8)
    _ = try? await node.client.send(
      .post(RequestPath("duties").description, contentType: MediaType.json, body: body), timeout: .seconds(2))
  }
}
