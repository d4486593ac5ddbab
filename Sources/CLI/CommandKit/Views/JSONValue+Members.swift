// The members of an answer, for views.

import Client
package import Platform

extension JSONValue {
  /// A member as text; empty if there is none.
  package func text(_ key: String) -> String { self[key]?.scalarText ?? "" }

  /// The same as one of the API's types.
  package func decoded<Document: Decodable>(as type: Document.Type) throws(CommandFailure) -> Document {
    do {
      return try JSONText.read(type, Array(JSONText.render(self, pretty: false).utf8))
    } catch {
      throw NodeAPI.failure(.malformed("\(error)"))
    }
  }

  /// This object with the members of `document`, in place of any of the same name.
  package func merging(_ document: some Encodable) -> JSONValue {
    .object((object ?? [:]).merging(Self.members(of: document)) { $1 })
  }

  /// The named members and the given ones.
  package func keeping(_ names: [String], with others: [String: JSONValue] = [:]) -> JSONValue {
    var members = others
    for name in names { members[name] = self[name] }
    return .object(members)
  }
}
