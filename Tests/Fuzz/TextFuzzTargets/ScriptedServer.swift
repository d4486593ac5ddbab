// A server that answers each connection with given bytes, whatever is asked. It need not speak HTTP.

import Glibc
import Synchronization

enum ScriptedServer {
  /// For the client. No reply is ever held back, so nothing should take this long.
  static let timeout: Duration = .seconds(120)

  private final class Outcome<Value: Sendable>: Sendable {
    let result: Mutex<Result<Value, any Error>?> = Mutex(nil)
  }

  /// Runs `call` with a Unix socket's path, and gives its connections the replies in turn. Later connections are closed without
  /// one. Blocks its thread, which must not be one that tasks run on. Traps if the call hangs.
  static func serve<Value: Sendable>(
    _ replies: [[UInt8]], to call: @escaping @Sendable (String) async throws -> Value
  ) throws -> Value {
    let path = "/tmp/novation-fuzz.\(UInt64.random(in: 0...UInt64.max))"
    let listener = listen(at: path)
    defer {
      close(listener)
      unlink(path)
    }
    return try serve(replies, after: [], on: listener) { try await call(path) }
  }

  /// On each connection, the client's first messages get the answers of `opening`.
  static func serve<Value: Sendable>(
    _ replies: [[UInt8]], after opening: [[UInt8]], on listener: Int32,
    to call: @escaping @Sendable () async throws -> Value
  ) throws -> Value {
    var ends: [Int32] = [0, 0]
    precondition(pipe(&ends) == 0, "no pipe")
    let (finished, running) = (ends[0], ends[1])
    defer { close(finished) }
    let outcome = Outcome<Value>()
    Task.detached {
      let result: Result<Value, any Error>
      do { result = .success(try await call()) } catch { result = .failure(error) }
      outcome.result.withLock { $0 = result }
      close(running)
    }
    var replies = replies[...]
    while true {
      wait(for: [listener, finished])
      if let result = outcome.result.withLock({ $0 }) { return try result.get() }
      answer(accept(listener, nil, nil), with: replies.popFirst() ?? [], after: opening)
    }
  }

  private static func listen(at path: String) -> Int32 {
    let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
    let bound = withUnsafeBytes(of: address) {
      bind(descriptor, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
    }
    precondition(bound == 0 && Glibc.listen(descriptor, 4) == 0, "cannot listen at \(path)")
    return descriptor
  }

  private static func answer(_ connection: Int32, with reply: [UInt8], after opening: [[UInt8]]) {
    defer { close(connection) }
    var request = [UInt8](repeating: 0, count: 4096)
    for answer in opening {
      wait(for: [connection])
      recv(connection, &request, 4096, 0)
      send(connection, answer, answer.count, Int32(MSG_NOSIGNAL))
    }
    wait(for: [connection])
    // The reply leaves with the shutdown. A TCP client that closed first would keep its port for a minute.
    send(connection, reply, reply.count, Int32(MSG_NOSIGNAL | MSG_MORE))
    shutdown(connection, Int32(SHUT_WR))
    // Closing with a request unread would reset the connection.
    repeat { wait(for: [connection]) } while recv(connection, &request, 4096, 0) > 0
  }

  private static func wait(for descriptors: [Int32]) {
    precondition(Loopback.wait(for: descriptors), "the client hangs")
  }
}
