// SEAL-2: what a client accepts as the sealing key.

import ProofFixtures
import Consensus
import Execution
import Platform
import Primitives
import Sodium
import Testing
import Verifier

@Suite struct ProvenSealingTests {
  private let fixture: ProofFixture
  private let verifier: ProofVerifier
  private let document: JSONValue

  init() throws {
    fixture = try ProofFixture()
    verifier = try fixture.verifier
    document = fixture.sealingDocument()
  }

  private func terms(_ document: JSONValue, after age: Int64 = 0) throws -> ProvenSealingTerms {
    try verifier.sealingTerms(in: document.bytes, now: fixture.header.timestamp + age)
  }

  @Test func theKeyAndTheTermsAreProven() throws {
    let report = try verifier.verify(document.bytes)
    #expect(report.kind == .sealing && Set(report.unproven.map(\.field)) == ["committee", "consistency", "holders"])
    let terms = try terms(document)
    #expect(terms.isEnabled && terms.key == ProofFixture.sealingKey && terms.fee == 250_000 && terms.height == 5)
  }

  @Test func `SEAL-2 a proof is good for a minute on either side of the clock`() throws {
    for age in [Duration64.minute, -Duration64.minute] {
      #expect(try terms(document, after: age).key != nil)
      #expect(throws: ProofFault.self) { try terms(document, after: age + age.signum()) }
    }
    for now in [Timestamp.min, .max] {
      #expect(throws: ProofFault.self) { try verifier.sealingTerms(in: document.bytes, now: now) }
    }
  }

  @Test func `SEAL-2 a substituted key is refused`() throws {
    let other = fixture.keys[0].publicKey.hex
    #expect(verifier.refuses(document.replacing("key", with: .string(other)), "key is printed as"))
    let value = try #require(document["proof"]?["records"]?.array?[0]["value"]?.string)
    let forged = document.replacing("key", with: .string(other))
      .replacing("proof", "records", "0", "value", with: .string(other + value.dropFirst(64)))
    #expect(verifier.refuses(forged, "is not under the certified state root"))
    #expect(throws: ProofFault.self) { try terms(forged) }
    for stranger in [
      try ProofVerifier(chain: fixture.genesis.chain, groupKey: fixture.keys[0].publicKey),
      try ProofVerifier(chain: .zero, groupKey: fixture.group.publicKey),
    ] {
      #expect(throws: ProofFault.self) { try stranger.sealingTerms(in: document.bytes, now: fixture.header.timestamp) }
    }
    #expect(throws: ProofFault.self) { try terms(fixture.accountDocument()) }
    #expect(throws: ProofFault.self) { try terms(document.replacing("proof", with: .null)) }
  }

  @Test func aChangedFigureIsRefused() {
    for (field, value) in [
      ("enabled", false), ("reason", "notActive"), ("generation", 5), ("threshold", 3), ("fee", "0.010000"),
      ("windowMilliseconds", 0), ("queued", 3), ("locked", false), ("height", 6), ("key", .null),
    ] as [(String, JSONValue)] {
      #expect(verifier.refuses(document.replacing(field, with: value), "\(field) is printed as"))
    }
  }

  @Test func aRecordCanBeNeitherLeftOutNorDenied() throws {
    let records = try #require(document["proof"]?["records"]?.array)
    for place in records.indices {
      var fewer = records
      fewer.remove(at: place)
      #expect(verifier.refuses(document.replacing("proof", "records", with: .array(fewer)), "lacks the record"))
      guard records[place]["value"] != .null else { continue }
      #expect(verifier.refuses(document.replacing("proof", "records", "\(place)", "value", with: .null), "not under"))
    }
  }

  @Test func thatThereIsNoKeyIsProvenToo() throws {
    let generating = try terms(fixture.sealingDocument(hasKey: false))
    #expect(generating.isEnabled && generating.key == nil)
    // The state in which sealing is turned off may still hold the key.
    for hasKey in [false, true] {
      let off = try terms(fixture.sealingDocument(isEnabled: false, hasKey: hasKey))
      #expect(!off.isEnabled && off.key == nil)
    }
  }
}
