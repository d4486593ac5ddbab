import Clearing
import Foundation
import Glibc
import Primitives
import TestSupport
import Testing

/// The helpers that `SealedRecoveryTests` uses in both the quick and the release tier.
protocol SealedRecoveryFixture {}

extension SealedRecoveryFixture {
  func load(_ devnet: Devnet, on nodes: [Int], wait: String = "final") throws -> SealedLoad {
    let future = try devnet.future()
    _ = try devnet.sealingKey()
    return try SealedLoad(devnet, nodes: nodes, instrument: future.name, price: future.mark / 2, wait: wait)
  }

  func expectHealthy(_ devnet: Devnet, _ node: Int, location: SourceLocation = #_sourceLocation) {
    let result = devnet.run(["doctor", "--config", devnet.home(node) + "/novation.toml", "--json"])
    #expect(result.code == 0, result.summary, sourceLocation: location)
  }
}
