// One request and its reply.

import NIOHTTP1
import Platform
public import Primitives

public struct HTTPRequest: Sendable {
  public enum Method: String, Sendable { case get = "GET", post = "POST" }

  public var method: Method
  /// Path and query, percent-encoded: see `RequestPath`.
  public var target: String
  public var contentType: String?
  public var body: [UInt8]
  /// Sent as `KnownKeyHeader`.
  public var knownKey: PublicKey?

  public static func get(_ target: String) -> HTTPRequest {
    HTTPRequest(method: .get, target: target, contentType: nil, body: [])
  }

  public static func post(_ target: String, contentType: String, body: [UInt8]) -> HTTPRequest {
    HTTPRequest(method: .post, target: target, contentType: contentType, body: body)
  }
}

public struct HTTPReply: Sendable, Equatable {
  public var status: Int
  /// By lower-case name. Of a repeated field, the first value.
  public var headers: [String: String]
  public var body: [UInt8]

  public init(status: Int, headers: [String: String] = [:], body: [UInt8] = []) {
    self.status = status
    self.headers = headers
    self.body = body
  }

  init(_ head: HTTPResponseHead) {
    let fields: [(String, String)] = head.headers.map { ($0.name.lowercased(), $0.value) }
    self.init(status: Int(head.status.code), headers: Dictionary(fields) { first, _ in first })
  }

  public var contentType: String? { headers["content-type"] }

  /// Seconds that a Retry-After header asks for, at most a day.
  public var retryAfter: Int? { retryAfter(now: Clock.wall) }

  /// RFC 9110, section 10.2.3. A date counts from the reply's own `Date`, or else from `now`.
  public func retryAfter(now: Timestamp) -> Int? {
    guard let field = headers["retry-after"] else { return nil }
    if let seconds = UInt(field) { return Int(min(seconds, 86_400)) }
    guard let wait = Self.date(field)?.subtracting(headers["date"].flatMap(Self.date) ?? now) else { return nil }
    return Int((min(max(wait, 0), Duration64.day) + Duration64.second - 1) / Duration64.second)
  }

  /// Such as "Sun, 06 Nov 2044 08:49:37 GMT".
  private static func date(_ text: String) -> Timestamp? {
    let words = text.split(separator: " ")
    let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")
    guard words.count == 6, let month = months.firstIndex(of: words[2]) else { return nil }
    return ISO8601.parse("\(words[3])-\(month < 9 ? "0" : "")\(month + 1)-\(words[1])T\(words[4])Z")
  }
}

/// A path and query from segments that may hold anything.
public struct RequestPath: Sendable, CustomStringConvertible {
  private var path: String
  private var query = ""

  /// `segments` are encoded; "/v1" is put before them.
  public init(_ segments: String...) {
    path = (["/v1"] + segments.map(Self.encode)).joined(separator: "/")
  }

  /// Adds `name=value`; nothing if the value is nil.
  public func with(_ name: String, _ value: String?) -> RequestPath {
    guard let value else { return self }
    var copy = self
    copy.query += (query.isEmpty ? "?" : "&") + "\(name)=\(Self.encode(value))"
    return copy
  }

  public var description: String { path + query }

  /// RFC 3986, section 2.3: everything but the unreserved characters.
  private static func encode(_ text: String) -> String {
    var out: [UInt8] = []
    for byte in text.utf8 {
      switch byte {
      case 0x30...0x39, 0x41...0x5a, 0x61...0x7a, 0x2d, 0x2e, 0x5f, 0x7e: out.append(byte)
      default:
        let digits = Array("0123456789ABCDEF".utf8)
        out += [0x25, digits[Int(byte >> 4)], digits[Int(byte & 15)]]
      }
    }
    // A lone "." or ".." would be taken for a step in the path.
    let encoded = String(decoding: out, as: UTF8.self)
    return encoded == "." || encoded == ".." ? encoded.split(separator: "").map { _ in "%2E" }.joined() : encoded
  }
}
