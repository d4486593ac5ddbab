// Secret scalars in pooled memory: separate while they live, and wiped when they are released.

import Primitives
import Sodium
import Testing

@Suite struct SecretPoolTests {
  private final class Owner {
    let scalar: SecretScalar
    init(_ number: Int, domain: String) {
      scalar = SecretScalar(seed: SecretPoolTests.seed, domain: domain, context: Array("\(number)".utf8))
    }

    var memory: UnsafeRawBufferPointer { scalar.withBytes { $0 } }
    var bytes: [UInt8] { scalar.withBytes { Array($0) } }
  }

  private static let seed: SecretBytes = SecretBytes(copying: Array(1...32))

  @Test func scalarsKeepTheirValuesWhileSlotsAreReused() {
    // Several pages, with every other slot released and taken again.
    var owners: [Owner] = (0..<600).map { Owner($0, domain: "reuse") }
    let values: [[UInt8]] = owners.map(\.bytes)
    #expect(Set(values).count == owners.count)
    for number in stride(from: 0, to: owners.count, by: 2) { owners[number] = Owner(number, domain: "other") }
    for number in owners.indices { #expect((owners[number].bytes == values[number]) == (number % 2 == 1)) }
  }

  @Test func releasedSlotIsWiped() throws {
    var owner: Owner? = Owner(1, domain: "wipe")
    let value: [UInt8] = try #require(owner?.bytes)
    // The pool never unmaps a page, so the slot stays readable. Another test may have taken it by then.
    let slot: UnsafeRawBufferPointer = try #require(owner?.memory)
    withExtendedLifetime(owner) { #expect(Array(slot) == value) }
    owner = nil
    #expect(zip(slot, value).count { $0 == $1 } < 8)
  }

  @Test func isolatedCopyHasItsOwnMemory() {
    let owner: Owner = Owner(1, domain: "isolate")
    let copy: SecretScalar = SecretScalar(isolating: owner.scalar)
    let isShared: Bool = copy.withBytes { $0.baseAddress } == owner.scalar.withBytes { $0.baseAddress }
    let copied: [UInt8] = copy.withBytes { Array($0) }
    #expect(!isShared && copied == owner.bytes)
  }
}
