// Lane messages under mutation.

import TestSupport
import Gossip
import Primitives
import Sodium
import Testing
import Wire

@testable import GossipFixtures

@Suite struct LaneDecodingTests: LaneDecodingFixture {
  @Test func d9MutatedBytesAreRefusedOrHandledAndNeverTrap() {
    var random = SeededRandom(seed: 42)
    var network = LaneNetwork(n: 4)
    network.isCut = { _, _, _ in true }
    var decoded = 0
    for _ in 0..<20_000 {
      var bytes = Self.samples[Int(random.below(UInt64(Self.samples.count)))].wireBytes
      for _ in 0..<(1 + random.below(3)) {
        bytes[Int(random.below(UInt64(bytes.count)))] = UInt8(truncatingIfNeeded: random.next())
      }
      if random.below(8) == 0 { bytes.removeLast(Int(random.below(UInt64(bytes.count)))) }
      guard let message = try? WireReader.decode(LaneMessage.self, from: bytes) else { continue }
      decoded += 1
      #expect(message.wireBytes == bytes)
      network.step(0, .message(from: ValidatorIndex(random.below(6)), message))
    }
    #expect(decoded > 1000)
  }
}
