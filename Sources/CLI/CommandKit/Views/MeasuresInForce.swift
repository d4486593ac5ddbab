// The measures that a node's status lists.

package import APIModel
package import Client
package import Platform

package struct MeasuresInForce {
  package private(set) var documents: [MeasureDocument]

  package init(status: StatusDocument?) { documents = status?.underlyings.flatMap(\.measures) ?? [] }

  /// For a command that asks about something else, and must not fail for want of these.
  package init(asking api: NodeAPI) async {
    self.init(status: try? await api.read(StatusDocument.self, at: RequestPath("status"), timeout: .seconds(2)))
  }

  package var sentences: [String] { documents.map { printable($0.summary) } }

  package var marginRaises: MeasuresInForce { filter { !$0.restrictsTrading } }

  package func filter(_ isIncluded: (MeasureDocument) -> Bool) -> MeasuresInForce {
    var result = self
    result.documents = documents.filter(isIncluded)
    return result
  }

  package func render(_ style: Style) -> String {
    TextLayout.fit(sentences.map { style(.yellow, "measure:") + " " + $0 + "\n" }.joined(), width: style.width)
  }
}
