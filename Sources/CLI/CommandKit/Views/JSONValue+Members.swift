// The members of an answer, for views.

package import Platform

extension JSONValue {
  /// A member as text; empty if there is none.
  package func text(_ key: String) -> String { self[key]?.scalarText ?? "" }

  /// The named members and the given ones.
  package func keeping(_ names: [String], with others: [String: JSONValue] = [:]) -> JSONValue {
    var members = others
    for name in names { members[name] = self[name] }
    return .object(members)
  }
}
