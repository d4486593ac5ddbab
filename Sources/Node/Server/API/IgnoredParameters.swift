// Names the query parameters that have no effect. Refusing them would break programs that earlier releases answered.

import HTTPTypes
import Hummingbird
import HummingbirdCore
import NIOCore

struct IgnoredParameters {
  private static let header: HTTPField.Name? = HTTPField.Name("Ignored-Parameters")
  private static let namesMax: Int = 16
  private static let nameBytesMax: Int = 40

  /// They need no escaping in a header or in JSON.
  private let names: [String]

  /// Nil if there are none, or no route has matched.
  init?(of request: Request, route path: String?) {
    guard request.uri.query != nil, let path, var taken = Route.parameters[path] else { return nil }
    if Route.costs[path] == .stream { taken.subtract(StreamRequest.unusedParameters(of: request)) }
    let query = request.uri.queryParameters
    // Of a repeated parameter, only the first value counts.
    let used = Dictionary(query.lazy.filter { [taken] in taken.contains($0.key) }.map { ($0.key, $0.value) }) {
      first, _ in first
    }
    let ignored = query.filter { !$0.key.isEmpty && used[$0.key] != $0.value }
    names = Set(ignored.prefix(Self.namesMax).map { Self.plain($0.key) }).sorted()
    if names.isEmpty { return nil }
  }

  func name(in response: inout Response) {
    if let header = Self.header { response.headers[header] = names.joined(separator: ", ") }
    guard response.status.kind == .successful, response.headers[.contentType] == APIResponse.contentType,
      let length = response.body.contentLength, length > "{}\n".utf8.count
    else { return }
    let member = "\"ignoredParameters\":[" + names.map { "\"\($0)\"" }.joined(separator: ",") + "],"
    // Every document is an object in a single buffer.
    let document = response.body.map { buffer in
      var extended = ByteBuffer(string: "{" + member)
      extended.writeBytes(buffer.readableBytesView.dropFirst())
      return extended
    }
    response.body = ResponseBody(contentLength: length + member.utf8.count) { writer in
      let output: any ResponseBodyWriter = writer
      try await document.write(output)
    }
  }

  private static func plain(_ name: Substring) -> String {
    String(
      name.utf8.prefix(nameBytesMax).map { byte in
        let character = Character(Unicode.Scalar(byte))
        return character.isASCII && (character.isLetter || character.isNumber || "_-.%[]".contains(character))
          ? character : "?"
      })
  }
}
