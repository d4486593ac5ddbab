// Offline verification: what is printed is recomputed, and one changed digit anywhere is noticed.

import ProofFixtures
import Consensus
import Foundation
import Ledger
import Platform
import Primitives
import Sodium
import Testing
import Verifier
import Wire

@Suite struct ProofVerifierTests {
  let fixture: ProofFixture
  let verifier: ProofVerifier

  init() throws {
    fixture = try ProofFixture()
    verifier = try fixture.verifier
  }

  @Test func aCertificateIsProvenWhole() throws {
    let report = try verifier.verify(fixture.certificate().bytes)
    #expect(report.kind == .certificate)
    #expect(report.height == 5)
    #expect(report.stateRoot == fixture.tree.root.hex)
    #expect(report.groupKey == fixture.group.publicKey.hex)
    #expect(report.unproven.isEmpty)
    #expect(
      Set(report.proven).isSuperset(of: ["height", "header", "stateRoot", "signature", "message", "groupKey", "view"]))
  }

  @Test func everyFieldOfACertificateCounts() throws {
    let document = fixture.certificate()
    #expect(verifier.refuses(document.replacing("height", with: 6), "height is printed as 6"))
    #expect(verifier.refuses(document.replacing("view", with: 6), "view is printed as 6"))
    #expect(
      verifier.refuses(document.replacing("stateRoot", with: .string(Digest.zero.hex)), "group signature is invalid"))
    #expect(verifier.refuses(document.replacing("chainId", with: .string(Digest.zero.hex)), "chainId"))
    #expect(verifier.refuses(document.replacing("message", with: "00"), "message"))
    #expect(verifier.refuses(document.replacing("header", with: "zz"), "header is not hexadecimal"))
    #expect(verifier.refuses(document.replacing("signature", with: "00"), "signature is not 128"))
    #expect(verifier.refuses(document.replacing("groupKey", with: .string(Digest.zero.hex)), "not under the trusted"))
    let other = try #require(SigningKey(seed: [UInt8](repeating: 98, count: 32)))
    #expect(verifier.refuses(fixture.certificate(by: other), "not under the trusted"))
    let forged = document.replacing("signature", with: .string(other.sign([1]).hex))
    #expect(verifier.refuses(forged, "group signature is invalid"))
  }

  @Test func aFieldThatIsNotUnderstoodIsNamed() throws {
    let report = try verifier.verify(fixture.certificate().replacing("comment", with: "hello").bytes)
    #expect(report.unproven.map(\.field) == ["comment"])
  }

  @Test func `VER-3: the genesis verifies votes of its validators after an upgrade`() throws {
    let upgraded = try ProofFixture(epoch: 1)
    #expect(try upgraded.strict.verify(upgraded.certificate(voters: [0, 1, 3]).bytes).voters == 3)
  }

  @Test func t9VotesAreHeldAgainstTheGenesis() throws {
    let strict = try fixture.strict
    let whole = fixture.certificate(voters: [0, 1, 3])
    let report = try strict.verify(whole.bytes)
    #expect(report.voters == 3)
    // Whoever prints a document can make a key of its own.
    #expect(Set(report.unproven.map(\.field)) == ["groupKey", "signature", "message"])
    for (document, part) in [
      (fixture.certificate(voters: [0, 1]), "fewer than 3 valid validator signatures"),
      (fixture.certificate(voters: [0, 1, 3], forging: true), "fewer than 3 valid validator signatures"),
      (whole.replacing("votes", "1", "publicKey", with: "00"), "votes.1.publicKey"),
      (whole.replacing("votes", with: []), "votes has 0 entries in the document but 3"),
      (whole.replacing("certificate", with: "00"), "certificate is not a valid quorum certificate"),
      (fixture.certificate(), "has no votes: give --group-key"),
    ] {
      do throws(ProofFault) {
        _ = try strict.verify(document.bytes)
        Issue.record("accepted: \(part)")
      } catch {
        #expect(error.description.contains(part), "\(error)")
      }
    }
    // Without the genesis nobody knows whose votes they are.
    let named = try verifier.verify(whole.bytes).unproven.map(\.field)
    #expect(Set(named) == ["votes", "certificate"], "\(named)")
  }

  @Test func theGenesisMustBeThatOfTheChain() {
    #expect(throws: ProofFault.self) { try ProofVerifier(chain: .zero, groupKey: nil, genesis: fixture.genesis) }
    #expect(throws: ProofFault.self) { try ProofVerifier(chain: .zero, groupKey: nil) }
  }

  @Test func anAccountIsProvenButForWhatIsComputed() throws {
    let report = try verifier.verify(fixture.accountDocument().bytes)
    #expect(report.kind == .account)
    #expect(Set(report.proven).isSuperset(of: ["account", "balances", "margin.mode", "height", "stateRoot", "proof"]))
    #expect(
      Set(report.unproven.map(\.field))
        == [
          "consistency", "margin.equity", "margin.excess", "margin.initial", "margin.maintenance", "positions",
          "orders",
        ])
  }

  @Test func aChangedAccountIsRefused() {
    #expect(
      verifier.refuses(fixture.accountDocument(cash: "1001.500000"), "balances.USD is printed as \"1001.500000\""))
    #expect(verifier.refuses(fixture.accountDocument(of: AccountID(words: (8, 8, 8, 8))), "belongs to another account"))
    let document = fixture.accountDocument()
    #expect(verifier.refuses(document.replacing("height", with: 4), "height"))
    #expect(verifier.refuses(document.replacing("margin", "mode", with: "marginCall"), "margin.mode"))
    #expect(
      verifier.refuses(
        document.replacing("positions", with: [["instrument": "BTC-27MAR26"]]), "positions has 1 entries"))
    #expect(
      verifier.refuses(
        document.replacing("proof", "records", "0", "value", with: "00"), "not under the certified state root"))
    #expect(verifier.refuses(document.replacing("proof", "records", with: []), "proof.records is not a list"))
    #expect(verifier.refuses(document.replacing("proof", with: .null), "has no proof"))
    #expect(
      verifier.refuses(
        document.replacing("proof", "certificate", with: fixture.certificate(root: .zero)),
        "not under the certified state root"))
  }

  @Test func theBalanceIsInTheSumOfWhatIsOwed() throws {
    let document = fixture.accountDocument()
    #expect(
      verifier.refuses(document.replacing("proof", "solvency", "owed", with: "1000.500000"), "proof.solvency.owed"))
    #expect(verifier.refuses(document.replacing("proof", "solvency", "held", with: "9"), "proof.solvency.held"))
    #expect(
      verifier.refuses(
        document.replacing("proof", "solvency", "path", with: "00"), "proof.solvency.path does not decode"))
    var other = fixture.solvencyPath
    other.number += 1
    let path = JSONValue.string(Hex.encode(other.wireBytes))
    #expect(
      verifier.refuses(
        document.replacing("proof", "solvency", "path", with: path), "not included in the total liabilities"))
    // Without it the account is proven all the same.
    #expect(try verifier.verify(document.replacing("proof", "solvency", with: .null).bytes).kind == .account)
  }

  @Test(arguments: 0..<5) func aReceiptIsProvenWhole(place: Int) throws {
    let receipt = fixture.receipt(at: place)
    let report = try verifier.verify(receipt.bytes)
    #expect(report.kind == .receipt && report.unproven.isEmpty, "\(report.unproven)")
    #expect(Set(report.proven).isSuperset(of: ["transaction", "height", "index", "status", "stateRoot", "orders"]))
    #expect(verifier.refuses(receipt.replacing("height", with: 6), "height"))
    #expect(
      verifier.refuses(receipt.replacing("index", with: .integer(Int64((place + 1) % 5))), "not the receipt at index"))
    #expect(verifier.refuses(receipt.replacing("status", with: "rejected"), "status"))
    #expect(verifier.refuses(receipt.replacing("transaction", with: .string(Digest.zero.hex)), "transaction"))
    #expect(verifier.refuses(receipt.replacing("proof", "receipt", "path", with: []), "not the receipt at index"))
    #expect(verifier.refuses(receipt.replacing("proof", "receipt", "record", with: "00"), "record"))
    #expect(
      verifier.refuses(
        receipt.replacing(
          "proof", "receipt", "outcome", with: .string(Hex.encode(fixture.receipts[(place + 1) % 5]))),
        "not the receipt at index"))
  }

  @Test func aLaterCertificateSaysNothingAboutAReceipt() throws {
    let receipt = fixture.receipt(at: 0).replacing("proof", with: fixture.certificate())
    #expect(verifier.refuses(receipt.replacing("height", with: 4), "has no certificate of its own"))
    #expect(verifier.refuses(receipt.replacing("height", with: 6), "above the certified height 5"))
  }

  @Test func nothingIsThereTwice() {
    let document = fixture.accountDocument()
    let text = String(decoding: document.bytes, as: UTF8.self)
    let doubled = text.replacingOccurrences(
      of: "\"balances\"", with: "\"b\\u0061lances\" : {\"USD\" : \"9.000000\"}, \"balances\"")
    do throws(ProofFault) {
      _ = try verifier.verify(Array(doubled.utf8))
      Issue.record("accepted")
    } catch {
      #expect(error.description.contains("duplicate key \"balances\""), "\(error)")
    }
    let records = document["proof"]?["records"]?.array ?? []
    #expect(verifier.refuses(document.replacing("proof", "records", with: .array(records + records)), "appears twice"))
  }

  @Test func anythingElseIsRefused() {
    #expect(verifier.refuses([], "not a JSON object"))
    #expect(verifier.refuses(["height": 1], "is not a certificate"))
    #expect(throws: ProofFault.self) { try verifier.verify([0x7b, 0xff]) }
  }

  @Test func randomDamageNeverTraps() throws {
    let whole = fixture.accountDocument().bytes
    var random = SeededRandom(seed: 3)
    for _ in 0..<200 {
      var bytes = whole
      bytes[Int(random.below(UInt64(bytes.count)))] = UInt8(truncatingIfNeeded: random.next())
      // Damage is either refused or leaves what is proven as it was.
      if let report = try? verifier.verify(bytes) { #expect(report.stateRoot == fixture.tree.root.hex) }
    }
  }

  @Test func x7AWithdrawalIsProvenAndNothingInItCanBeChanged() throws {
    let document = fixture.withdrawalDocument()
    let report = try verifier.verify(document.bytes)
    #expect(report.kind == .withdrawal)
    #expect(Set(report.unproven.map(\.field)) == ["consistency", "withdrawal", "sourceName"])
    for (field, value) in [
      ("withdrawal", 2), ("amount", "50.000000"), ("destination", "6d66"), ("source", 1), ("authorised", false),
      ("account", .string(Digest.zero.hex)), ("payableFrom", "2026-01-05T08:00:00Z"),
    ] as [(String, JSONValue)] {
      #expect(verifier.refuses(document.replacing(field, with: value), "\(field) is printed as"), "\(field)")
    }
    let account = try #require(fixture.accountDocument()["proof"]?["records"])
    #expect(verifier.refuses(document.replacing("proof", "records", with: account), "not the record of one withdrawal"))
    #expect(verifier.refuses(document.replacing("proof", with: .null), "has no proof"))
  }
}
