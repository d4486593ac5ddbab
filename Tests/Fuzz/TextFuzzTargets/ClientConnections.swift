// The HTTP client over TCP, where it also decompresses and uses proxies. Server and proxy are one port of this process,
// and no address comes from the input.

import Client
import FuzzTargets
import Platform
import Primitives

extension FuzzTarget {
  /// An input is a route, a call, and the last answer on the connection.
  static let httpClient: FuzzTarget = FuzzTarget("http-client", seeds: Conversation.seeds) { bytes in
    guard bytes.count >= 2 else { return }
    _ = Conversation.outcome(of: bytes)
  }
}

private enum Conversation {
  /// What the input answers.
  enum Route: UInt8, CaseIterable {
    case direct, forwarded, connect, socksMethod, socksLogin, socksConnect, tunnelled

    var opening: [[UInt8]] { Array(socks.prefix(max(0, Int(rawValue) - Int(Route.socksMethod.rawValue)))) }
    var proxy: String? { self == .direct ? nil : self == .forwarded || self == .connect ? "http" : "socks5h" }
  }

  enum Call: UInt8, CaseIterable { case read, stream, submit }

  private static let listener: (descriptor: Int32, port: UInt16) = Loopback.listen()
  private static let replyLimit: Int = 2048
  private static let socks: [[UInt8]] = [[5, 2], [1, 0], [5, 0, 0, 1, 0, 0, 0, 0, 0, 0]]

  @Sendable static func seeds() -> [[UInt8]] {
    func seed(_ route: Route, _ call: Call, _ text: String = "", _ rest: [UInt8] = [], gives: String) -> [UInt8] {
      let input = [route.rawValue, call.rawValue] + Array(text.utf8) + rest
      let outcome = outcome(of: input)
      precondition(outcome.contains(gives), "a seed gives \"\(outcome)\" instead of \"\(gives)\"")
      return input
    }
    let (ok, events) = ("HTTP/1.1 200 OK\r\n", "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n")
    let chunks = "Transfer-Encoding: chunked\r\n\r\n5;a=b\r\ndata:\r\n5\r\nabc\n\n\r\n0\r\nA: b\r\n\r\n"
    let refusal = #"{"error":{"code":"noQuorum","message":"abc","hint":"b"}}"#
    let dates = "Date: Wed, 25 Mar 2026 09:00:00 GMT\r\nRetry-After: Wed, 25 Mar 2026 09:01:00 GMT\r\n\r\n"
    // 4,096 zeros.
    let deflated = Hex.decode("789cedc1010d000000c2a0f74f6d0f0714000000f06e10000001") ?? []
    return [
      seed(.direct, .read, ok + "Content-Length: 3\r\n\r\nabc", gives: "abc"),
      seed(.direct, .read, ok + "Content-Encoding: gzip\r\n\r\n", Sample.compressed, gives: "strike"),
      seed(.direct, .read, ok + "Content-Encoding: deflate\r\n\r\n", deflated, gives: "limit"),
      seed(.direct, .read, "HTTP/1.1 429 Slow\r\n" + dates + "abc", gives: "abc"),
      seed(.direct, .stream, events + "\r\nid: 7.1\nevent: a\ndata: abc\n\n: alive\n\nid: 8\n\n", gives: "abc"),
      seed(.direct, .stream, "HTTP/1.1 410 Gone\r\n\r\n" + refusal, gives: "abc"),
      seed(.direct, .submit, "HTTP/1.0 503 Busy\r\n\r\n" + refusal, gives: "abc"),
      seed(
        .direct, .submit, ok + "\r\n" + #"{"transaction":"a","status":"final","orders":[],"fills":[]}"#,
        gives: "receipt"),
      seed(.forwarded, .read, "HTTP/1.1 100 Continue\r\n\r\n" + ok + chunks, gives: "abc"),
      seed(.connect, .read, ok + "Via: a\r\n\r\n", gives: "cannot"),
      seed(.connect, .read, "HTTP/1.0 407 Who\n\n", gives: "cannot"),
      seed(.socksMethod, .read, "", [5, 0], gives: "closed"), seed(.socksLogin, .read, "", [1, 1], gives: "password"),
      seed(.socksConnect, .read, "", [5, 0, 0, 3, 1, 97, 0, 0], gives: "closed"),
      seed(.tunnelled, .stream, events + chunks, gives: "abc"),
    ]
  }

  /// What was read, or why nothing was.
  static func outcome(of input: [UInt8]) -> String {
    let route = Route.allCases[Int(input[0]) % Route.allCases.count]
    let call = Call.allCases[Int(input[1]) % Call.allCases.count]
    let server = "127.0.0.1:\(listener.port)"
    let endpoint = sure { try Endpoint(url: (route == .connect ? "https://" : "http://") + server) }
    let proxy = route.proxy.map { "\($0)://user:secret@\(server)" }
    let client = HTTPClient(endpoint, replyLimit: replyLimit, environment: { $0 == "all_proxy" ? proxy : nil })
    let start = ContinuousClock.now
    defer { precondition(.now - start < ScriptedServer.timeout, "the client waits on a closed connection") }
    do {
      return try ScriptedServer.serve([Array(input[2...])], after: route.opening, on: listener.descriptor) {
        try await perform(call, with: client)
      }
    } catch {
      return shown("\(error)")
    }
  }

  private static func perform(_ call: Call, with client: HTTPClient) async throws -> String {
    let timeout = ScriptedServer.timeout
    switch call {
    case .read: return text(of: try await client.send(.get("/"), timeout: timeout))
    case .submit:
      let submission = await NodeAPI(client: client)
        .submit([1], hash: .zero, wait: .final, timeoutSeconds: timeout.components.seconds)
      return shown(submission.failure?.message ?? "receipt")
    case .stream:
      switch try await client.events("/", withPositions: true, timeout: timeout, silenceMax: timeout) {
      case .refused(let reply): return text(of: reply)
      case .events(let events): return try await events.reduce("") { $0 + $1.data }
      }
    }
  }

  private static func text(of reply: HTTPReply) -> String {
    precondition(reply.status >= 200, "an interim response was taken for the reply")
    precondition(reply.body.count <= replyLimit, "a reply beyond the limit")
    precondition((0...86_400).contains(reply.retryAfter ?? 0), "a server silences the client")
    return String(decoding: reply.body, as: UTF8.self)
  }

  private static func shown(_ message: String) -> String {
    precondition(message.unicodeScalars.allSatisfy { $0.value >= 0x20 }, "a server controls the terminal")
    return message
  }
}
