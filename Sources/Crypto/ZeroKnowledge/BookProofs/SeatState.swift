// What a client and its member sign after each trade (ZK-3).

public import Primitives
import Sodium
public import Wire

/// A state of one seat, tied to the one place where it can be used.
public struct SeatState: Hashable, Sendable {
  /// Each party signs under a domain tag of its own, so neither signature can stand for the other.
  public enum Party: Hashable, Sendable {
    case client, member
  }

  public var chain: Digest
  public var book: BookID
  public var seat: SeatNumber
  public var term: UInt64
  /// The term's raw instrument identifiers, which give the commitments their meaning.
  public var series: [UInt64]
  public var sequence: UInt64
  /// The state cannot be committed after this time.
  public var deadline: Timestamp
  /// w: everything that the client has withdrawn or now asks to.
  public var withdrawn: Amount
  public var commitments: SeatCommitments

  public init(
    chain: Digest, book: BookID, seat: SeatNumber, term: UInt64, series: [UInt64], sequence: UInt64,
    deadline: Timestamp, withdrawn: Amount, commitments: SeatCommitments
  ) {
    self.chain = chain
    self.book = book
    self.seat = seat
    self.term = term
    self.series = series
    self.sequence = sequence
    self.deadline = deadline
    self.withdrawn = withdrawn
    self.commitments = commitments
  }

  /// The bytes that `party` signs.
  public func message(for party: Party) -> [UInt8] {
    let domain: String = party == .client ? "novation/book/client/v1" : "novation/book/member/v1"
    return Blake2b.hash(domain: domain, wireBytes).bytes
  }
}

extension SeatState: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(book)
    writer.write(seat)
    writer.write(term)
    writer.write(integers: series)
    writer.write(sequence)
    writer.write(deadline)
    writer.write(withdrawn)
    writer.write(commitments)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      chain: try reader.readBytes32(), book: try reader.read(), seat: try reader.read(), term: try reader.readOrdinal(),
      series: try reader.readSeriesIntegers(), sequence: try reader.readOrdinal(), deadline: try reader.read(),
      withdrawn: try reader.read(), commitments: try SeatCommitments(from: &reader))
    guard series.count == commitments.seriesCount, withdrawn >= 0 else { throw reader.invalid("seat state") }
  }
}
