// A client of a trading listener at an address of its own, and networks that have such listeners.

import Foundation
import Glibc
import Testing

struct RemoteClient {
  let port: UInt16
  /// The last byte of its loopback address. A devnet trusts 127.0.0.1 as a proxy.
  let source: UInt8
  var forwardedFor: String?

  init(_ devnet: Devnet, node: Int = 0, from source: UInt8, forwardedFor: String? = nil) {
    port = devnet.url(node).split(separator: ":").last.flatMap { UInt16($0) } ?? 0
    self.source = source
    self.forwardedFor = forwardedFor
  }

  func connect() throws -> Socket { try #require(Socket(loopbackPort: port, from: source)) }

  /// Sends a request, a POST if it has a body, and leaves the answer to the caller.
  func open(_ target: String, body: [UInt8]? = nil) throws -> Socket {
    var head = "\(body == nil ? "GET" : "POST") \(target) HTTP/1.1\r\nHost: node\r\nConnection: close\r\n"
    if let forwardedFor { head += "X-Forwarded-For: \(forwardedFor)\r\n" }
    if let body { head += "Content-Type: application/octet-stream\r\nContent-Length: \(body.count)\r\n" }
    let socket = try connect()
    socket.send(Array((head + "\r\n").utf8) + (body ?? []))
    return socket
  }

  func ask(_ target: String, body: [UInt8]? = nil) throws -> Answer {
    Answer(try open(target, body: body).receive().bytes)
  }

  /// The first 429 among repetitions of a request.
  func exhaust(_ target: String, body: [UInt8]? = nil) throws -> Answer {
    var answer = Answer()
    for _ in 0..<2_000 where answer.status != 429 { answer = try ask(target, body: body) }
    try #require(answer.status == 429, answer.summary)
    return answer
  }
}

/// Gives a suite one validator, with `observers`, that has a trading listener with these further `settings`.
struct TradingDevnetTrait: SuiteTrait, TestScoping {
  var observers = 0
  var settings: String?

  func provideScope(for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void)
    async throws
  {
    let devnet = try Devnet(
      ["--trading", "--validators", "1", "--observers", String(observers)], nodes: 1 + observers)
    defer { devnet.tearDown() }
    if let settings {
      try #require(devnet.signal(SIGTERM, 0))
      try devnet.configure(0, "\n[trading]\n", "\n[trading]\n\(settings)\n")
      let restarted = devnet.restart(0)
      try #require(restarted.code == 0, restarted.summary)
    }
    try await Devnet.$shared.withValue(devnet) { try await function() }
  }
}
