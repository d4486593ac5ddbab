import Foundation
import Glibc
import TestSupport
import Testing

/// The helpers that `CrashTests` uses in both the quick and the release tier.
protocol CrashFixture {
  var devnet: Devnet { get }
  var future: (name: String, mark: Int, low: String) { get }
}

extension CrashFixture {
  func load(_ clients: [(key: String, node: Int)]) -> Load {
    Load(
      devnet, clients: clients, instrument: future.name, price: future.low,
      pause: TestVolume.choose(quick: 0.2, full: 0))
  }

  /// Every acknowledged transaction is final on `node`, at the height that was acknowledged.
  func expectAll(
    _ acknowledged: [Load.Acknowledgement], on node: Int, location: SourceLocation = #_sourceLocation
  ) {
    let lost = devnet.api(node).lost(of: acknowledged)
    #expect(lost.isEmpty, "of \(acknowledged.count) acknowledged transactions \(lost)", sourceLocation: location)
  }
}
