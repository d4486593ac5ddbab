import Curve
import Primitives
import Sodium
import Testing
import Threshold
import Wire

/// Known answers, computed with PyNaCl from docs/spec/protocol/sealing.md. The key's polynomial is 5 + 3i.
@Suite struct VectorTests {
  let committee = Holders(count: 4, coefficients: [Scalar25519(5), Scalar25519(3)])

  /// "buy 1" under "label", with r = 7 and k = 11.
  static let payload = """
    6f52d665ad7a182fb90b8579d6a98116a4afec06079646fc65377cc8b65696c43d1a9faee0d0f3d503a0be211c35b31b3db3\
    73e1490370d59d5df6754855418843e9551b5472274267d3813e4a7a2cc1a0ceaad8cd66e6caf2df36b1f1047d0f52699691\
    aecda5becc1abfe3cf7cfdca64a6abeca0cf4c8ca31f80d89b226b0cc35a9d293034ca17da0553cd0b252f447938ff554135\
    6cca6585cdff894c314652e108200e834eb25861612b80e0034451c7e8242ec3df2a3ea850bdfe148e8a5397ddaa5d4b59ee\
    3b22dec048468ad3fc6aa7e37fa38343fb6ba19e90e588c583e05568c699b22280d9781ff54c1781f06b2321be48e2cff403\
    2979f88cd3928de02a5f263a1004a6b82c385fec0c97b6d1c6dc2c634bc929a8f2a7ce4e9570a692a0acd28fe13ff0b38317\
    360c4bb3e437db4a8e3111adb0e028a01a9895c19de4f4477a723395753b1eb8a57ddbdfc54faaf7799bca89c3db3f188d99\
    d80b6a75607d826e044a695995a2916ef05f6441ce08c68f424281040338c9be65a12767953954e029bb41b97e8466538aad
    """

  /// Of holder 2, for that payload and `second()`.
  static let bundle = """
    0200000026c431acff84e9327744be6ed53b88e8c12e055239159b063bc56bce6be2c34207439d492c9093382c8ffd2b53c7\
    8d15d85141f16507f11a619201952482d04a9f97bcf3baf05c516df4e385a55c8f513938d778e86e78912b7d9471525d2409\
    7cbc19b98b78796dea2fdfdde3b57caacf7dd7a9c8561ce17f2b213d530dbf04
    """

  func second() throws -> [UInt8] {
    try SealedPayload(sealing: bytes("sell 2"), label: bytes("second"), key: committee.key, seed: seed(9)).bytes
  }

  @Test func theSecondGeneratorIsThePublishedOne() {
    #expect(Forger.generator.encoding.hex == "530391e7037067c57df76f5c56784039495fbecc279363e17c5c318328f66d68")
  }

  @Test func sealingGivesTheKnownPayload() throws {
    #expect(Blake2b.hash(try second()).hex == "ba7c0e8e03a2877278e1307993fe891a87fa10c0b378fe29cb2108287cd8d5ff")
  }

  @Test func anotherClientsPayloadIsValidAndOpensWithTheKnownBundle() throws {
    let payload = try #require(Hex.decode(Self.payload))
    #expect(Blake2b.hash(payload).hex == "0497b30a73e4fe9d315c2a628efd7295a67867899fb63746e113d7e6f41a68de")
    #expect(isValid(payload, label: bytes("label"), key: committee.key))
    let batch = committee.batch([
      .init(label: bytes("label"), payload: payload), .init(label: bytes("second"), payload: try second()),
    ])
    #expect(Hex.encode(try committee.bundle(2, batch).wireBytes) == Self.bundle)
    #expect(batch.open(with: try committee.shares([2, 4], batch)) == [bytes("buy 1"), bytes("sell 2")])
  }
}
