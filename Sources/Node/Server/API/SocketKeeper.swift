// FILES-1: serves the API's socket, and binds it again when it has been deleted.

import Dispatch
import Logging
import Node
import Platform
import Primitives
import ServiceLifecycle

/// A listener cannot get another name once its own is gone, so a second server starts beside it. The first keeps its connections.
struct SocketKeeper: Service {
  /// Each server keeps a descriptor until the node stops.
  private static let serversMax: Int = 64

  let socket: APISocket
  /// Binds the socket and publishes it each time that it runs.
  let server: any Service
  let log: Logger

  func run() async throws {
    let (losses, continuation) = AsyncStream.makeStream(of: String?.self, bufferingPolicy: .bufferingNewest(1))
    // The looks have a queue of their own, because the socket's disk may not answer.
    let timer = DispatchSource.makeTimerSource(queue: DispatchQueue(label: "novation.socket-keeper"))
    timer.setEventHandler { @Sendable in
      do {
        if try socket.reclaimIfLost() { continuation.yield(nil) }
      } catch {
        continuation.yield("\(error)")
      }
    }
    timer.schedule(deadline: .now() + 2, repeating: 2)
    timer.resume()
    defer { timer.cancel() }
    try await withThrowingDiscardingTaskGroup { group in
      group.addTask {
        defer { continuation.finish() }
        try await server.run()
      }
      var servers = 1
      var lines = LogLimit(interval: 10 * Duration64.minute)
      for await obstacle in losses where !Task.isShuttingDownGracefully {
        if let obstacle = obstacle ?? (servers < Self.serversMax ? nil : "it is deleted again and again") {
          if lines.allows(at: Clock.monotonic) {
            log.error("clients cannot reach this node's socket any more", metadata: ["reason": "\(obstacle)"])
          }
          continue
        }
        servers += 1
        log.warning("the API's socket had been deleted; listening there again")
        group.addTask {
          do {
            try await server.run()
          } catch is CancellationError {
          } catch {
            log.error("cannot listen at the API's socket again; restart the node", metadata: ["reason": "\(error)"])
          }
        }
      }
    }
  }
}
