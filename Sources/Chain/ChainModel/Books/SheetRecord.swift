// ZK-5: the prices and deposits against which a member proves its next batch.

public import ClearingModel
public import Ledger
public import Primitives
public import Wire
public import ZeroKnowledge

public struct SheetRecord: TableRecord, Hashable {
  public static let table: TableID = TableID(122)

  public var number: UInt64
  /// Block time.
  public var time: Timestamp
  /// The book's term, or the next one if the book's has settled.
  public var term: UInt64
  public var forward: Price
  /// The largest move of the forward in the scenarios.
  public var priceRange: Price
  public var coefficients: SheetCoefficients
  /// Of the active seats, in ascending order of seat.
  public var deposits: [Amount]

  public init(
    number: UInt64, time: Timestamp, term: UInt64, forward: Price, priceRange: Price, coefficients: SheetCoefficients,
    deposits: [Amount]
  ) {
    self.number = number
    self.time = time
    self.term = term
    self.forward = forward
    self.priceRange = priceRange
    self.coefficients = coefficients
    self.deposits = deposits
  }

  public var series: [InstrumentID] { coefficients.instruments.map { InstrumentID(raw: $0) } }

  public func encode(to writer: inout WireWriter) {
    writer.write(number)
    writer.write(time)
    writer.write(term)
    writer.write(forward)
    writer.write(priceRange)
    writer.write(coefficients)
    writer.write(numbers: deposits)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      number: try reader.readOrdinal(), time: try reader.read(), term: try reader.readOrdinal(),
      forward: try reader.read(), priceRange: try reader.read(), coefficients: try SheetCoefficients(from: &reader),
      deposits: try reader.readNumbers(limit: BookLimits.seats))
  }
}
