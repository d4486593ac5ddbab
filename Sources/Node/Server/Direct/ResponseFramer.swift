// Puts a JSON body and its HTTP/1.1 head into one buffer, with the fields that Hummingbird sends, in the same order.

import Glibc
import HTTPTypes
import NIOCore
import NIOHTTP1

struct ResponseFramer {
  private static let okHead: String = head(.ok)
  private static let keptBytesMax: Int = 16 << 10

  /// From the end of the `Content-Length` value to the body, for the second in `dated`.
  private var tail: String = ""
  private var dated: time_t = -1
  /// Most responses are written at once, so the next one can have their memory.
  private var buffer: ByteBuffer = ByteBuffer()

  /// Adds the line feed that ends every document.
  mutating func frame(_ status: HTTPResponse.Status, json: UnsafeRawBufferPointer) -> ByteBuffer {
    let now: time_t = time(nil)
    if now != dated { (dated, tail) = (now, "\r\nDate: \(Self.date(now))\r\nServer: \(APIServer.name)\r\n\r\n") }
    buffer.clear(minimumCapacity: json.count + 192)
    defer { if buffer.capacity > Self.keptBytesMax { buffer = ByteBuffer() } }
    buffer.writeString(status.code == 200 ? Self.okHead : Self.head(status))
    buffer.writeString(String(json.count + 1))
    buffer.writeString(tail)
    buffer.writeBytes(json)
    buffer.writeInteger(UInt8(ascii: "\n"))
    return buffer
  }

  private static func head(_ status: HTTPResponse.Status) -> String {
    // The phrase is NIO's, as on the other path.
    let phrase: String = HTTPResponseStatus(statusCode: status.code, reasonPhrase: status.reasonPhrase).reasonPhrase
    return "HTTP/1.1 \(status.code) \(phrase)\r\nContent-Type: \(APIResponse.contentType)\r\nContent-Length: "
  }

  /// RFC 9110, section 5.6.7. The process never leaves the C locale.
  private static func date(_ time: time_t) -> String {
    var time: time_t = time
    var parts: tm = tm()
    gmtime_r(&time, &parts)
    return String(unsafeUninitializedCapacity: 64) { text in
      text.withMemoryRebound(to: CChar.self) { text in
        text.baseAddress.map { strftime($0, text.count, "%a, %d %b %Y %H:%M:%S GMT", &parts) } ?? 0
      }
    }
  }
}
