// A node's sentences about underlyings that cannot be traded, as the first lines of a screen.

package import APIModel
package import Client
package import Platform

package struct MarketWarnings {
  package let sentences: [String]

  package init(_ sentences: [String]) { self.sentences = sentences }

  /// About one underlying, or about all.
  package init(status: StatusDocument?, underlying: String? = nil) {
    guard let underlying else {
      sentences = status?.marketWarnings ?? []
      return
    }
    sentences = status?.underlyings.first { $0.name == underlying }?.warning.map { [$0] } ?? []
  }

  /// For a command that asks about something else, and must not fail for want of these.
  package init(asking api: NodeAPI, underlying: String? = nil) async {
    let status = try? await api.read(StatusDocument.self, at: RequestPath("status"), timeout: .seconds(2))
    self.init(status: status, underlying: underlying)
  }

  /// Wrapped already, so that a screen can count its lines.
  package func render(_ style: Style) -> String {
    let lines = sentences.map { style(.red, "warning:") + " " + printable($0) + "\n" }
    return TextLayout.fit(lines.joined(), width: style.width)
  }
}
