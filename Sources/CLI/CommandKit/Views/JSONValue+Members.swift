// The members of an answer, for views.

package import Platform

extension JSONValue {
  /// A member as text; empty if there is none.
  package func text(_ key: String) -> String { self[key]?.scalarText ?? "" }

  /// This object with the members of `document`, in place of any of the same name.
  package func merging(_ document: some Encodable) -> JSONValue {
    .object((object ?? [:]).merging(Self.members(of: document)) { $1 })
  }
}
