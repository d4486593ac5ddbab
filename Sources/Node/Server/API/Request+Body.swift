// Reading a request's body. A route calls this after every check that needs only the head, so that a client that sent
// `Expect: 100-continue` is refused before it uploads anything.

import APIModel
import HTTPServing
import HTTPTypes
import Hummingbird
import NIOCore
import NIOHTTP1

extension Request {
  /// Nil for a chunked body.
  var declaredLength: Int? { headers[.contentLength].map { Int($0) ?? .max } }

  /// Throws 417 for any expectation but `100-continue`.
  func checkExpectation() throws(APIError) {
    guard let field = headers[.expect], HeaderList.names(in: field).contains(where: { $0 != "100-continue" }) else {
      return
    }
    throw APIError(
      HTTPResponse.Status(code: 417, reasonPhrase: "Expectation Failed"), "expectationFailed",
      "the expectation \"\(field.prefix(80))\" is not supported",
      hint: "Send Expect: 100-continue, or no Expect header.")
  }

  /// Throws 413 if the body is declared to be longer than `limit`.
  func checkDeclaredLength(limit: Int) throws(APIError) {
    if let length = declaredLength, length > limit { throw Self.tooLarge(limit) }
  }

  /// The whole body, of at most `limit` bytes. From here on the request is cancelled if its client leaves.
  func readBody(limit: Int) async throws -> ByteBuffer {
    try checkDeclaredLength(limit: limit)
    let connection: HTTPConnection? = HTTPConnection.current
    if headers.contains(.expect) { connection?.requestBody() }
    do {
      let buffer: ByteBuffer = try await body.collect(upTo: limit)
      connection?.setCancellable(true)
      return buffer
    } catch is NIOTooManyBytesError {
      throw Self.tooLarge(limit)
    } catch  where error is HTTPParserError || error is IOError {
      throw APIError.malformed(
        "the request body is incomplete or wrongly framed", hint: "Check Content-Length or the chunk sizes.")
    }
  }

  private static func tooLarge(_ limit: Int) -> APIError {
    APIError(
      .contentTooLarge, "tooLarge", "the request body is too large: the limit is \(limit) bytes",
      hint: "Split the batch, or raise limits.request_body.")
  }
}
