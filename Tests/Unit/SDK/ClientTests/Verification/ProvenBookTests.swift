// What `novation verify` accepts as a private book, a seat, a sheet and a batch.

import ProofFixtures
import APIModel
import Books
import Clearing
import Execution
import Platform
import Primitives
import Testing
import Verifier
import Wire
import ZeroKnowledge

@Suite struct ProvenBookTests {
  private let fixture: ProvenBookFixture
  private let verifier: ProofVerifier

  init() throws {
    fixture = try ProvenBookFixture.shared.get()
    verifier = try fixture.verifier
  }

  private func file(_ batch: BookBatch, at state: ProvenBookFixture.Snapshot? = nil) -> JSONValue {
    (state ?? fixture.ready).bookDocument.replacing("batch", with: .string(Hex.encode(batch.wireBytes)))
  }

  private func file(changing change: (inout BookBatch) -> Void) -> JSONValue {
    var batch = fixture.batch
    change(&batch)
    return file(batch)
  }

  @Test func aBookIsProvenButForItsPendingBatchAndDeadline() throws {
    let document = fixture.committed.bookDocument
    let report = try verifier.verify(document.bytes)
    #expect(report.kind == .privateBook)
    #expect(Set(report.unproven.map(\.field)) == ["consistency", "pendingBatch", "deadline"])
    #expect(report.values["privateBook"]?["cash"] == "6000.000000" && report.values["sheet"] == .null)
    #expect(report.values["privateBook"]?["series"]?.array?[0]["quantity"] == "-1.000")
    #expect(
      verifier.refuses(document.replacing("privateBook", "cash", with: "0.000000"), "privateBook.cash is printed"))
    #expect(
      verifier.refuses(document.replacing("privateBook", "number", with: 2), "lacks the record of private book 2"))
    #expect(verifier.refuses(document.replacing("privateBook", "number", with: 256), "from 0 to 255"))
    #expect(verifier.refuses(document.replacing("seats", with: []), "seats has 0 entries in the document but 2"))
    #expect(verifier.refuses(document.replacing("sheet", with: 1), "sheet is printed as 1"))
  }

  @Test func sumsBeyond64BitsArePrintedExactly() {
    var book = fixture.ready.records.book
    (book.cash, book.netDeposits, book.unpaid) = (-(1 << 70), -1, 1_000_000)
    let summary = PrivateBookSummary(book, underlyings: fixture.ready.underlyings)
    #expect(
      [summary.cash, summary.netDeposits, summary.unpaid] == ["-1180591620717411.303424", "-0.000001", "1.000000"])
  }

  @Test func `ZK-11: a seat's record is proven with its commitments`() throws {
    let document = fixture.committed.seatDocument
    let report = try verifier.verify(document.bytes)
    #expect(report.kind == .seat && report.unproven.map(\.field) == ["consistency"])
    let signed = fixture.batch.states[0].state
    #expect(report.values["commitments"]?["cash"]?.string == signed.commitments.cash.hex)
    #expect(report.values["seat"]?["withdrawn"]?.string == money(signed.withdrawn))
    let earlier = try #require(fixture.ready.seatDocument["commitments"])
    #expect(verifier.refuses(document.replacing("commitments", with: earlier), "commitments.cash is printed"))
    #expect(verifier.refuses(document.replacing("seat", "number", with: 0), "lacks seat 0 of private book 3"))
    #expect(verifier.refuses(document.replacing("book", with: 0), "lacks seat 1 of private book 0"))
  }

  @Test func aSheetIsProvenWithEveryCoefficient() throws {
    let document = fixture.ready.sheetDocument
    let report = try verifier.verify(document.bytes)
    #expect(report.kind == .sheet && report.unproven.map(\.field) == ["consistency"])
    #expect(report.values["sheet"]?["deposits"] == ["50000.000000", "50000.000000"])
    let changed = document.replacing("sheet", "series", "0", "values", "39", with: "0.000001")
    #expect(verifier.refuses(changed, "sheet.series.0.values.39 is printed"))
    #expect(verifier.refuses(document.replacing("book", with: 0), "lacks the sheet of private book 0"))
  }

  @Test func aValidBatchHasTheDigestThatTheNetworkCommitted() throws {
    let report = try verifier.verify(file(fixture.batch).bytes)
    let batch = try #require(report.batch)
    let outcome = try #require(fixture.committed.records.book.lastBatch)
    #expect(report.kind == .batch && outcome.refusal == nil && batch.digest == outcome.digest.hex)
    #expect(batch.book == 3 && batch.number == 1 && batch.seats == 2 && batch.changedSeats == [1] && !batch.beginsTerm)
    let text = report.render(style: Style(isOn: false))
    #expect(text.contains("covers all 40 margin scenarios") && text.contains("not shown\n  that the network committed"))
  }

  @Test func `ZK-6: a batch that is one unit short is refused offline`() {
    #expect(verifier.refuses(file(fixture.shortBatch), "(badRangeProof)"))
  }

  @Test func anAlteredBatchIsRefusedByName() {
    #expect(verifier.refuses(file { $0.proof[$0.proof.count - 40] ^= 1 }, "(badRangeProof)"))
    #expect(verifier.refuses(file { $0.totals.cash += 1 }, "(wrongTotals)"))
    #expect(verifier.refuses(file { $0.states = [] }, "(wrongTotals)"))
    #expect(verifier.refuses(file { $0.states[0].state.withdrawn -= 1 }, "(badSeatSignature)"))
    #expect(verifier.refuses(file { $0.states[0].state.seat = 2 }, "(unknownSeat)"))
  }

  @Test func aBatchCountsOnlyAgainstItsOwnState() {
    #expect(verifier.refuses(file(fixture.batch, at: fixture.committed), "the book has no sheet"))
    #expect(verifier.refuses(file(fixture.batch, at: fixture.later), "(staleSeatState)"))
  }

  @Test func noRecordOfABatchCanBeLeftOutOrReplaced() throws {
    let document = file(fixture.batch)
    let records = try #require(document["proof"]?["records"]?.array)
    let others = try #require(fixture.later.bookDocument["proof"]?["records"]?.array)
    for place in records.indices {
      var fewer = records
      fewer.remove(at: place)
      #expect(verifier.refuses(document.replacing("proof", "records", with: .array(fewer)), "proof"))
      #expect(verifier.refuses(document.replacing("proof", "records", "\(place)", with: others[place]), "not under"))
    }
    let stranger = try ProofVerifier(chain: fixture.genesis.chain, groupKey: fixture.ready.records.seats[0].client)
    #expect(stranger.refuses(document, "not under the trusted"))
    #expect(try ProofVerifier(chain: .zero, groupKey: fixture.groupKey).refuses(document, "signature is invalid"))
  }

  @Test func aDamagedFileSaysWhatIsWrong() {
    let (document, hex) = (file(fixture.batch), Hex.encode(fixture.batch.wireBytes))
    for (batch, reason) in [
      (.null, "batch is not hexadecimal"), (.string(String(hex.dropLast())), "batch is not hexadecimal"),
      (.string(String(hex.dropLast(2))), "batch does not decode"), (.string(hex + "00"), "batch does not decode"),
    ] as [(JSONValue, String)] {
      #expect(verifier.refuses(document.replacing("batch", with: batch), reason))
    }
    #expect(verifier.refuses(["batch": .string(hex)], "has no proof"))
  }
}
