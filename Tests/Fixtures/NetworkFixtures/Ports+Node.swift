// Reserves the port that a node is configured with.

import TestSupport

extension Ports {
  /// Keeps the peer port of a stopped node for its restart.
  static func reserve(forNodeAt home: String) {
    let configuration: String = TemporaryFolder.contents(of: home + "/novation.toml")
    guard let port = configuration.firstMatch(of: /\nlisten = "127\.0\.0\.1:(\d+)"/).flatMap({ UInt16($0.1) }) else {
      return
    }
    reserve(port)
  }
}
