// ZK-6: what a member submits, and the parts in which it travels.

import ClearingModel
public import Ledger
public import Primitives
public import Wire
public import ZeroKnowledge

/// ZK-3: a seat's state with its client's signature.
public struct SignedSeatState: Hashable, Sendable, WireCodable {
  public var state: SeatState
  public var signature: Signature

  public init(state: SeatState, signature: Signature) {
    self.state = state
    self.signature = signature
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(state)
    writer.write(signature)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(state: try SeatState(from: &reader), signature: try reader.readSignature())
  }
}

public struct BookBatch: Hashable, Sendable, WireCodable {
  /// The changed seats, ascending.
  public var states: [SignedSeatState]
  public var totals: BookTotals
  public var transfer: PoolTransfer
  public var proof: [UInt8]

  public init(states: [SignedSeatState], totals: BookTotals, transfer: PoolTransfer, proof: [UInt8]) {
    self.states = states
    self.totals = totals
    self.transfer = transfer
    self.proof = proof
  }

  /// No valid batch is longer for a book of so many active seats whose present term has so many series.
  public static func bytesMax(seats: Int, series: Int) -> Int {
    // A state has three counted lists: an instrument and two commitments for each series. The rest is below 256 bytes.
    let state: Int = 256 + (8 + 2 * 32) * series
    let totalsAndTransfer: Int = 128 + (8 + 32 + 16) * BookLimits.series
    let proofs: [Int] = [false, true].map { BookStatement.proofBytes(seats: seats, series: series, isRoll: $0) }
    return seats * state + totalsAndTransfer + (proofs.max() ?? 0)
  }

  /// The actions that submit the batch. Each must be executed before the next is sent.
  public func actions(book: BookID, sheet: UInt64, partBytes: Int = BookLimits.partBytes) -> [BookAction] {
    precondition(partBytes > 0, "a part needs room for a byte")
    let bytes: [UInt8] = wireBytes
    let starts: [Int] = Array(stride(from: 0, to: bytes.count, by: partBytes))
    return starts.enumerated().map { index, start in
      let part: BatchPart = BatchPart(
        sheet: sheet, index: UInt8(clamping: index), count: UInt8(clamping: starts.count),
        bytes: Array(bytes[start...].prefix(partBytes)))
      return .submit(book, part)
    }
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(states)
    writer.write(totals)
    writer.write(transfer)
    writer.write(bytes: proof)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      states: try reader.readArray(limit: BookLimits.seats), totals: try BookTotals(from: &reader),
      transfer: try PoolTransfer(from: &reader), proof: try reader.readBytes(limit: BookProofLimits.proofBytes))
  }
}

/// A slice of a batch's bytes. It is stored as it arrives.
public struct BatchPart: TableRecord, Hashable {
  public static let table: TableID = TableID(124)

  /// The number of the sheet against which the batch was proven.
  public var sheet: UInt64
  public var index: UInt8
  /// Parts in the whole batch.
  public var count: UInt8
  public var bytes: [UInt8]

  public init(sheet: UInt64, index: UInt8, count: UInt8, bytes: [UInt8]) {
    self.sheet = sheet
    self.index = index
    self.count = count
    self.bytes = bytes
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(sheet)
    writer.write(index)
    writer.write(count)
    writer.write(bytes: bytes)
  }

  /// Reads more than `BookLimits.partBytes`, so that an oversized part is refused by name.
  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      sheet: try reader.read(), index: try reader.read(), count: try reader.read(),
      bytes: try reader.readBytes(limit: PortRequest.bytesMax))
  }
}
