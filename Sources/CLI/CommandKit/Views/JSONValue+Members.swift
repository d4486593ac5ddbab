// Adding to a JSON document that is printed as it came.

package import Platform

extension JSONValue {
  /// This object with the members of `document`, in place of any of the same name.
  package func merging(_ document: some Encodable) -> JSONValue {
    .object((object ?? [:]).merging(Self.members(of: document)) { $1 })
  }
}
