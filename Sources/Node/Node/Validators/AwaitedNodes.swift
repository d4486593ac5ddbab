// Adds to what a change waits for the reason that this node can see: it has no connection to somebody who is awaited.

public import APIModel

extension ValidatorsDocument.Change {
  /// - Parameter disconnected: The names of the validators and newcomers to which this node has no connection.
  public func naming(disconnected: Set<String>) -> ValidatorsDocument.Change {
    let absent = awaited.filter(disconnected.contains)
    guard !absent.isEmpty else { return self }
    var change = self
    change.waitsFor += "; \(MarketReport.list(absent)) \(absent.count == 1 ? "is" : "are") not connected to this node"
    return change
  }
}
