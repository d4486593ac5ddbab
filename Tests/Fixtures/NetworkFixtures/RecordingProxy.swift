// A Unix socket in front of a node: records every request, and lets a test answer in the node's place.

import Foundation
import Glibc
import Synchronization
import Testing

final class RecordingProxy: Sendable {
  struct Request: Sendable {
    var method: String
    var target: String
    var body: [UInt8]

    var path: String { String(target.prefix { $0 != "?" }) }
  }

  /// Gives the answer to a request. `forward` gets the node's.
  typealias Handler = @Sendable (_ request: Request, _ forward: () -> Answer) -> Answer

  private let folder: TemporaryFolder
  private let listener: Int32
  private let recorded = Mutex<[Request]>([])

  var socket: String { folder.path("s") }

  init(to node: API, _ handler: @escaping Handler = { _, forward in forward() }) throws {
    folder = try #require(TemporaryFolder())
    let listener = Glibc.socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    self.listener = listener
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let path = Array(folder.path("s").utf8)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path) }
    let bound = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(listener, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
    try #require(bound == 0 && listen(listener, 16) == 0)
    Thread.detachNewThread { [self] in
      while true {
        let connection = accept(listener, nil, nil)
        if connection < 0, errno == EINTR { continue }
        guard connection >= 0 else { break }
        serve(connection, node, handler)
        close(connection)
      }
      close(listener)
    }
  }

  func stop() {
    shutdown(listener, Int32(SHUT_RDWR))
    folder.remove()
  }

  /// The requests since the last call.
  func takeRequests() -> [Request] {
    recorded.withLock { requests in
      defer { requests = [] }
      return requests
    }
  }

  private func serve(_ connection: Int32, _ node: API, _ handler: Handler) {
    guard let request = Self.request(from: connection) else { return }
    recorded.withLock { $0.append(request) }
    let answer = handler(request) {
      request.method == "GET"
        ? node.get(request.target)
        : node.post(request.target, type: "application/octet-stream", request.body)
    }
    let head = "HTTP/1.1 \(answer.status) -\r\nConnection: close\r\nContent-Length: \(answer.body.utf8.count)\r\n\r\n"
    var rest = Array((head + answer.body).utf8)[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { send(connection, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return }
      rest = rest.dropFirst(count)
    }
  }

  private static func request(from connection: Int32) -> Request? {
    var bytes: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: 65_536)
    while true {
      if let gap = bytes.firstRange(of: Array("\r\n\r\n".utf8)) {
        let head = String(decoding: bytes[..<gap.lowerBound], as: UTF8.self)
        let length = head.firstMatch(of: /Content-Length: (\d+)/).flatMap { Int($0.1) } ?? 0
        let words = head.split(separator: " ", maxSplits: 2)
        if bytes.count >= gap.upperBound + length, words.count == 3 {
          return Request(method: String(words[0]), target: String(words[1]), body: Array(bytes[gap.upperBound...]))
        }
      }
      let count = recv(connection, &chunk, chunk.count, 0)
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return nil }
      bytes += chunk[..<count]
    }
  }
}
