// Why a node says that a key or a change would be refused.

import Clearing
import Governance
import Primitives
import Server
import Testing

@testable import EngineFixtures

@Suite struct ChangeRefusalTests {
  private func refusal(of action: Action, by signer: PublicKey, in chamber: Chamber) throws -> String {
    let code = try #require(chamber.house.refusal(of: action, by: signer))
    return RefusalReason(to: signer, in: chamber.house).message(for: code, of: action)
  }

  @Test func `ATTEST-2 An attestation key that votes is told whose it is, until it is revoked`() throws {
    let chamber = Chamber()
    #expect(chamber.propose(.attestationKey(key(7)), by: 1) == nil)
    for action in [Action.approveChange(1), .proposeChange(.attestationKey(key(8)))] {
      #expect(try refusal(of: action, by: key(7), in: chamber).contains("attestation key of v1, and can only attest"))
    }
    #expect(chamber.propose(.attestationKey(nil), by: 1) == nil)
    let revoked = try refusal(of: .approveChange(1), by: key(7), in: chamber)
    #expect(revoked.hasSuffix("It is not a current validator's attestation key either."))
  }

  @Test func `ATTEST-2 A standby's attestation key is told that it needs a seat`() throws {
    let chamber = Chamber()
    let standby = chamber.standBy(7, of: "Acme")
    #expect(chamber.market.act(standby.key, .proposeChange(.attestationKey(key(8)))).rejection == nil)
    #expect(
      try refusal(of: .approveChange(1), by: key(8), in: chamber).contains("of new 7, which can attest only while"))
  }

  @Test func `ATTEST-1 A key in use and the daily limit are named`() throws {
    let chamber = Chamber()
    let taken = try refusal(of: .proposeChange(.attestationKey(chamber.keys[1])), by: chamber.keys[0], in: chamber)
    #expect(taken.hasPrefix("The key is already the identity key"))
    for number in 0..<UInt64(GovernanceLimits.maxAttestationKeysPerDay) {
      #expect(chamber.propose(.attestationKey(key(500 + number))) == nil)
    }
    let tooMany = try refusal(of: .proposeChange(.attestationKey(key(7))), by: chamber.keys[0], in: chamber)
    #expect(tooMany.contains("at most 16 attestation keys in a day"))
  }

  @Test(arguments: [4, newestProtocolVersion])
  func `SERVICE-3 From version 5 a shard's removal does not count on an addition that may fail`(
    version: ProtocolVersion
  )
    throws
  {
    let chamber = Chamber(5, version: version)
    try chamber.decide(.add(Chamber.new(7)))
    let staying = StayingValidators(after: [.remove(chamber.keys[4])], in: chamber.house) { _ in true }
    #expect(staying.keys == chamber.keys.prefix(4) + (version == 4 ? [key(7)] : []))
  }

  @Test func `SERVICE-3 A removal counts on the addition that it needs, but not on a validator without a bond leaving`()
    throws
  {
    let four = Chamber()
    try four.decide(.add(Chamber.new(7)))
    let swapped = StayingValidators(after: [.remove(four.keys[3])], in: four.house) { _ in true }
    #expect(swapped.keys == four.keys.prefix(3) + [key(7)])

    let six = Chamber(6)
    try six.decide(.remove(six.keys[0]))
    let staying = StayingValidators(after: [.remove(six.keys[5])], in: six.house) { $0 != six.keys[0] }
    #expect(staying.keys == Array(six.keys.prefix(5)))
  }
}
