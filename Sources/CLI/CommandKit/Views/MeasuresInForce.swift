// The measures that a node's status lists.

package import Client
package import Platform

package struct MeasuresInForce {
  /// Each is a `MeasureDocument`.
  package private(set) var documents: [JSONValue]

  package init(status: JSONValue?) {
    documents = (status?["underlyings"]?.array ?? []).flatMap { $0["measures"]?.array ?? [] }
  }

  /// For a command that asks about something else, and must not fail for want of these.
  package init(asking api: NodeAPI) async {
    self.init(status: try? await api.read(RequestPath("status"), timeout: .seconds(2)))
  }

  package var sentences: [String] { documents.map { printable($0.text("summary")) } }

  /// Those with this value; all for nil.
  package func having(_ key: String, _ value: String?) -> MeasuresInForce {
    filter { value == nil || $0.text(key) == value }
  }

  package func filter(_ isIncluded: (JSONValue) -> Bool) -> MeasuresInForce {
    var result = self
    result.documents = documents.filter(isIncluded)
    return result
  }

  package func render(_ style: Style) -> String {
    TextLayout.fit(sentences.map { style(.yellow, "measure:") + " " + $0 + "\n" }.joined(), width: style.width)
  }
}
