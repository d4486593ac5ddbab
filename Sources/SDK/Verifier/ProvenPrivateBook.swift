// Printed documents of a private book, a seat and a sheet, recomputed from their proven records.

import APIModel
import ChainModel
import ClearingModel
import Consensus
import Platform
import Primitives
import ZeroKnowledge

extension ProofVerifier {
  /// The book's record lists its seats, and the proof must have each of them, so the list is complete.
  func verifyPrivateBook(_ document: JSONValue) throws(ProofFault) -> (report: ProofReport, records: PrivateBookRecords)
  {
    let (certified, records): (CertifiedState, ProvenRecords) = try records(
      of: document, "private book", allowsAbsence: true)
    let book: PrivateBookRecords = try records.privateBook(
      try Self.number(document["privateBook"]?["number"], "privateBook.number"))
    var expected: [String: JSONValue] = Self.members(
      of: PrivateBookDocument(book, underlyings: try records.underlyings(), at: certified.point))
    let unproven: [String: String] = ["pendingBatch": Self.otherRecord, "deadline": Self.otherRecord]
    for field in unproven.keys { expected[field] = nil }
    let report: ProofReport = try report(
      .privateBook, certified, records, document, expected: expected, reasons: unproven)
    return (report, book)
  }

  func verifySeat(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    let (certified, records): (CertifiedState, ProvenRecords) = try records(of: document, "seat")
    let book: BookID = try Self.number(document["book"], "book")
    let seat: SeatRecord = try records.seat(try Self.number(document["seat"]?["number"], "seat.number"), of: book)
    return try report(
      .seat, certified, records, document,
      expected: Self.members(of: SeatDocument(seat, of: book, at: certified.point)), reasons: [:])
  }

  func verifySheet(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    let (certified, records): (CertifiedState, ProvenRecords) = try records(of: document, "sheet")
    let book: BookID = try Self.number(document["book"], "book")
    guard let sheet: SheetRecord = try records.record(in: SheetRecord.table, PrivateBookKey(book)) else {
      throw ProofFault("proof.records lacks the sheet of private book \(book)")
    }
    let expected: SheetDocument = SheetDocument(
      sheet, of: book, underlyings: try records.underlyings(), at: certified.point)
    return try report(.sheet, certified, records, document, expected: Self.members(of: expected), reasons: [:])
  }

  private static func members(of document: some Encodable) -> [String: JSONValue] {
    JSONValue.members(of: document).filter { $0.key != "consistency" }
  }

  private static func number<Number: FixedWidthInteger>(_ value: JSONValue?, _ name: String) throws(ProofFault)
    -> Number
  {
    guard let number: Number = value?.integer.flatMap({ Number(exactly: $0) }) else {
      throw ProofFault("\(name) is not a whole number from 0 to \(Number.max)")
    }
    return number
  }
}

extension CertifiedState {
  fileprivate var point: ReadPoint { ReadPoint(height: header.height, stateRoot: stateRoot.hex, consistency: "") }
}

extension ProvenRecords {
  fileprivate func privateBook(_ number: BookID) throws(ProofFault) -> PrivateBookRecords {
    guard let book: BookRecord = try record(in: BookRecord.table, PrivateBookKey(number)) else {
      throw ProofFault("proof.records lacks the record of private book \(number)")
    }
    var seats: [SeatRecord] = []
    for seat in book.seats { seats.append(try self.seat(seat, of: number)) }
    return PrivateBookRecords(
      book: book, seats: seats, sheet: try recordOrAbsence(in: SheetRecord.table, PrivateBookKey(number)), pending: nil)
  }

  fileprivate func seat(_ number: SeatNumber, of book: BookID) throws(ProofFault) -> SeatRecord {
    guard let seat: SeatRecord = try record(in: SeatRecord.table, SeatKey(book, number)) else {
      throw ProofFault("proof.records lacks seat \(number) of private book \(book)")
    }
    return seat
  }
}
