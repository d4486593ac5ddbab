// What a node says about its own troubles.

import TestSupport
import Testing

extension Devnet {
  /// Those about the node, then those about prices.
  func allWarnings(_ node: Int) -> [String] {
    let status = api(node).status
    return (status["warnings"].list + status["priceWarnings"].list).map(\.text)
  }

  /// Waits for a warning that contains all these parts.
  func expectWarning(on node: Int, _ parts: String..., sourceLocation: SourceLocation = #_sourceLocation) {
    let isWarned = Moment.wait(every: 0.2) {
      allWarnings(node).contains { warning in parts.allSatisfy(warning.contains) }
    }
    #expect(isWarned, "node\(node) does not warn of \(parts): \(allWarnings(node))", sourceLocation: sourceLocation)
  }

  func gauge(_ name: String, on node: Int) -> Double? { try? Exposition(api(node).get("/metrics").body).value(name) }

  func doctor(of node: Int, _ options: [String] = []) -> Program.Result {
    run(["doctor", "--config", home(node) + "/novation.toml"] + options)
  }

  /// Pays 1 USD from Alice to Bob.
  func pay(through node: Int, _ options: [String] = []) -> Program.Result {
    ask(["transfer", "--to", account("bob"), "--amount", "1", "--key", keyPath("alice")] + options, node: node)
  }
}
