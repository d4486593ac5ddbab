// The requests of one connection, encoded before the clock starts so that sending one costs a single system call.

package import Primitives

package struct LoadScript: Sendable {
  struct Request: Sendable {
    /// Where its HTTP message is in `bytes`.
    var range: Range<Int>
    /// Zero unless it is a transaction.
    var hash: Digest
    /// Zero unless it is a transaction.
    var actions: Int
    var isSealed: Bool
  }

  package private(set) var bytes: [UInt8] = []
  private(set) var requests: [Request] = []
  /// Whether the script starts again at its end. Only idempotent requests may repeat.
  package var repeats: Bool = false

  package init() {}

  package mutating func add(transaction: [UInt8], hash: Digest, actions: Int, isSealed: Bool = false) {
    let head: String =
      "POST /v1/transactions?wait=final HTTP/1.1\r\nHost: novation\r\nContent-Type: application/octet-stream\r\n"
      + "Content-Length: \(transaction.count)\r\n\r\n"
    add(head: head, body: transaction, hash: hash, actions: actions, isSealed: isSealed)
  }

  package mutating func add(get target: String) { add(head: "GET \(target) HTTP/1.1\r\nHost: novation\r\n\r\n") }

  private mutating func add(
    head: String, body: [UInt8] = [], hash: Digest = .zero, actions: Int = 0, isSealed: Bool = false
  ) {
    let start: Int = bytes.count
    bytes.append(contentsOf: head.utf8)
    bytes.append(contentsOf: body)
    requests.append(Request(range: start..<bytes.count, hash: hash, actions: actions, isSealed: isSealed))
  }
}
