// Reads just enough of an HTTP reply to count it, without allocating. Not a general HTTP or JSON parser.

import Glibc
import Primitives

/// What came of a request.
enum LoadResult: Sendable {
  /// Executed at `height`; `refused` of its orders were not accepted.
  case final(height: Height, refused: Int)
  /// Final at `height`, and refused by the engine.
  case rejected(height: Height)
  /// An envelope that was refused, dropped or abandoned: none of its orders reached the engine.
  case unopened
  /// Success of a request that is not a transaction.
  case answered
  /// Told to slow down: nothing happened.
  case busy
  /// The node does not know, or the connection ended.
  case unknown
  /// Anything else: a fault of the generator or of the node.
  case failed(status: Int)
}

/// The status line and headers of a reply.
package struct ReplyHead {
  package let status: Int
  let bodyStart: Int
  /// Nil without a Content-Length.
  private(set) var bodyLength: Int?

  /// Nil until all of the head has arrived.
  package init?(_ bytes: UnsafeRawBufferPointer) {
    let lengthName: StaticString = "content-length:"
    var start: Int = 0
    while true {
      guard let end: Int = bytes.find("\r\n", from: start) else { return nil }
      if end == start { break }
      if bytes.hasName(lengthName, at: start) { bodyLength = bytes.number(at: start + lengthName.utf8CodeUnitCount) }
      start = end + 2
    }
    status = bytes.number(at: "HTTP/1.1".utf8.count) ?? 0
    bodyStart = start + 2
  }
}

extension LoadResult {
  init(status: Int, body: UnsafeRawBufferPointer, to request: LoadScript.Request) {
    switch status {
    case 200 where request.actions == 0: self = .answered
    case 200 where body.find("\"final\"", anchor: 5) == nil: self = .unknown
    case _ where (status == 200 || status == 422) && request.isSealed && body.find("\"opened\"", anchor: 2) == nil:
      self = .unopened
    case 200:
      let refused: Int = body.count(of: "\"rejected\"", anchor: 3)
      self = Self.height(in: body).map { .final(height: $0, refused: refused) } ?? .failed(status: status)
    case 422: self = Self.height(in: body).map { .rejected(height: $0) } ?? .failed(status: status)
    case 429: self = .busy
    case 503: self = .unknown
    default: self = .failed(status: status)
    }
  }

  private static func height(in receipt: UnsafeRawBufferPointer) -> Height? {
    let key: StaticString = "\"height\":"
    return receipt.find(key, anchor: 4).flatMap { receipt.number(at: $0 + key.utf8CodeUnitCount) }.map { Height($0) }
  }
}

extension UnsafeRawBufferPointer {
  /// The first offset of `needle`. The search skips to its byte at index `anchor`, which should be a rare one.
  package func find(_ needle: StaticString, from start: Int = 0, anchor: Int = 0) -> Int? {
    guard let base: UnsafeRawPointer = baseAddress else { return nil }
    let length: Int = needle.utf8CodeUnitCount
    var place: Int = start
    while place + length <= count {
      guard let hit = memchr(base + place + anchor, Int32(needle.utf8Start[anchor]), count - length - place + 1) else {
        return nil
      }
      place = UnsafeRawPointer(hit) - base - anchor
      if memcmp(base + place, needle.utf8Start, length) == 0 { return place }
      place += 1
    }
    return nil
  }

  fileprivate func count(of needle: StaticString, anchor: Int) -> Int {
    var (found, start): (Int, Int) = (0, 0)
    while let place: Int = find(needle, from: start, anchor: anchor) {
      (found, start) = (found + 1, place + needle.utf8CodeUnitCount)
    }
    return found
  }

  /// Whether the header name, given in lower case, starts at the offset in any case.
  fileprivate func hasName(_ name: StaticString, at start: Int) -> Bool {
    let length: Int = name.utf8CodeUnitCount
    return start + length <= count && (0..<length).allSatisfy { self[start + $0] | 0x20 == name.utf8Start[$0] }
  }

  /// The decimal number at the offset, after any spaces; nil if there is none or it has over 18 digits.
  package func number(at start: Int) -> Int? {
    var place: Int = start
    while place < count, self[place] == UInt8(ascii: " ") { place += 1 }
    var (value, digits): (Int, Int) = (0, 0)
    while place < count, self[place] &- UInt8(ascii: "0") < 10 {
      guard digits < 18 else { return nil }
      (value, digits) = (value * 10 + Int(self[place] - UInt8(ascii: "0")), digits + 1)
      place += 1
    }
    return digits > 0 ? value : nil
  }
}
