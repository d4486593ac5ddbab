// ZK-6: a private book's batch, judged offline as a validator judges it. The file is the book's proven document with one more
// member, `batch`, which holds the batch's bytes in hexadecimal.

import APIModel
import ChainModel
import ClearingModel
import Platform
import Primitives
import Sodium
import Wire
import ZeroKnowledge

/// What a valid batch says, and the limits of that.
public struct BatchReport: Codable, Sendable, Equatable {
  public var book: Int
  /// The number that the batch has once it is committed.
  public var number: UInt64
  public var sheet: UInt64
  /// Block time of the sheet's prices.
  public var sheetTime: String
  /// Of everything that was judged. The book's `lastBatch.digest` equals it once the network has judged this batch.
  public var digest: String
  /// Active seats, all of which the proofs cover.
  public var seats: Int
  public var changedSeats: [UInt32]
  /// Whether the batch settles the term and begins the next.
  public var beginsTerm: Bool
  public var proofBytes: Int
  /// Sentences.
  public var shown: [String]
  public var notShown: [String]
}

extension ProofVerifier {
  func verifyBatch(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    guard let bytes: [UInt8] = document["batch"]?.string.flatMap({ Hex.decode($0) }) else {
      throw ProofFault("batch is not hexadecimal text")
    }
    let rest: JSONValue = .object((document.object ?? [:]).filter { $0.key != "batch" })
    var (report, records): (ProofReport, PrivateBookRecords) = try verifyPrivateBook(rest)
    guard let sheet: SheetRecord = records.sheet else {
      throw ProofFault("the book has no sheet at height \(report.height), so no batch can be proven against that state")
    }
    let batch: BookBatch
    do throws(WireError) {
      batch = try WireReader.decode(BookBatch.self, from: bytes)
    } catch {
      throw ProofFault("batch does not decode: \(error)")
    }
    let judged: BatchCase = BatchCase(
      chain: chain, book: records.book, sheet: sheet, seats: records.seats, batch: bytes)
    if case .refused(let code) = judged.verdict(scheme: .ed25519) {
      throw ProofFault("the batch is invalid against sheet \(sheet.number) (\(code.name)): \(code.message)")
    }
    report.kind = .batch
    report.batch = BatchReport(batch, digest: judged.digest, sheet: sheet, in: records)
    return report
  }
}

extension BatchReport {
  fileprivate init(_ batch: BookBatch, digest: Digest, sheet: SheetRecord, in records: PrivateBookRecords) {
    (book, number) = (Int(records.book.number), records.book.batches &+ 1)
    (self.sheet, sheetTime, self.digest) = (sheet.number, ISO8601.format(sheet.time), digest.hex)
    (seats, changedSeats) = (records.seats.count(where: \.isActive), batch.states.map(\.state.seat))
    (beginsTerm, proofBytes) = (records.book.payoffs != nil, batch.proof.count)
    shown = [
      "each changed seat is signed by its client, for this term, with a higher sequence number",
      "no active seat is left out, and the seats add up to the batch's totals",
    ]
    shown +=
      beginsTerm
      ? ["after the payoffs of the ended term, every seat is flat and none is in debt"]
      : [
        "every position is in range",
        "every seat covers all \(BookProofLimits.scenarios) margin scenarios at the sheet's prices",
      ]
    notShown = [
      "that the network committed it: compare the digest with `novation query private-book \(book)`",
      "that it arrived before the sheet and the clients' deadlines expired, and before prices moved too far",
      "that its transfer is allowed, or that the pool and the member's share are covered",
      "that it holds each client's latest signed state",
      "that any seat has margin at later prices",
    ]
  }

  func add(to facts: inout Facts) {
    facts.add("batch", "\(number) of private book \(book), against sheet \(sheet) of \(sheetTime)")
    facts.add("seats", "\(seats), of which \(changedSeats.count) changed; \(proofBytes) bytes of range proofs")
    facts.add("digest", digest)
  }

  var scope: String {
    "shown\n" + shown.map { "  \($0)\n" }.joined() + "not shown\n" + notShown.map { "  \($0)\n" }.joined()
  }
}
