import Clearing
import Foundation
import Governance
import Primitives
import TestSupport
import Testing

/// The helpers that `FrozenNodeTests` uses in both the quick and the release tier.
protocol FrozenNodeFixture {}

extension FrozenNodeFixture {
  /// The node has executed every recorded block: it has the first one, and the recorded root after the last.
  func expectReplay(by node: String, of network: RevivedNetwork) throws {
    let head: (height: Int, stateRoot: String) = network.frozen.head(of: "node0")
    #expect(try network.root(of: node, at: head.height) == head.stateRoot)
    #expect(try network.root(of: node, at: 1).count == 64)
  }
}
