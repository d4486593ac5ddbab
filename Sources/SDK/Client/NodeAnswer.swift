// An answer for commands that show it to people, or print it as the node wrote it.

package import Platform

/// A node's answer as one of the API's types, together with the JSON that it came as.
package struct NodeAnswer<Document: Decodable> {
  package let document: Document
  /// Nil unless the answer names both the height and the consistency of the state that it describes.
  package let state: (height: Int64, consistency: String)?
  package let bytes: [UInt8]

  /// The document and its state, which one pass over the bytes decodes.
  private struct Parts: Decodable {
    struct State: Decodable {
      let height: Int64
      let consistency: String
    }

    let document: Document
    let state: State?

    init(from decoder: any Decoder) throws {
      document = try decoder.singleValueContainer().decode(Document.self)
      state = try? State(from: decoder)
    }
  }

  package init(_ bytes: [UInt8]) throws(CommandFailure) {
    let parts: Parts
    do {
      parts = try JSONText.read(Parts.self, bytes)
    } catch {
      throw NodeAPI.failure(.malformed("\(error)"))
    }
    self.document = parts.document
    self.state = parts.state.map { ($0.height, $0.consistency) }
    self.bytes = bytes
  }

  /// With the members that this release does not know. Each use parses the answer again.
  package var json: JSONValue { JSONText.parse(JSONValue.self, bytes) ?? .null }
}

extension NodeAnswer: Sendable where Document: Sendable {}

/// Prints as the node wrote it.
extension NodeAnswer: Encodable {
  package func encode(to encoder: any Encoder) throws { try json.encode(to: encoder) }
}

extension ServerSentEvent {
  /// Nil if its data is not of that type.
  package func document<Document: Decodable>(_ type: Document.Type) -> Document? {
    JSONText.parse(type, Array(data.utf8))
  }
}

extension NodeAPI {
  /// The document at `path`, for a caller that may also print the node's JSON.
  package func answer<Document: Decodable>(_ type: Document.Type, at path: RequestPath, timeout: Duration)
    async throws(CommandFailure) -> NodeAnswer<Document>
  {
    try NodeAnswer(await body(.get(Self.limited(path, timeout)), timeout))
  }

  /// What the node answers to a question.
  package func answer<Document: Decodable>(
    _ type: Document.Type, at path: RequestPath, to question: some Encodable, timeout: Duration
  ) async throws(CommandFailure) -> NodeAnswer<Document> {
    let bytes = Array(JSONText.render(question, pretty: false).utf8)
    let request = HTTPRequest.post(Self.limited(path, timeout), contentType: "application/json", body: bytes)
    return try NodeAnswer(await body(request, timeout))
  }
}
