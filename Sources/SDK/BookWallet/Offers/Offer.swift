// ZK-3: a state of a seat with its openings, as member and client exchange and store it.

public import ClearingModel
public import Platform
public import Primitives
import Sodium
public import Wire
public import ZeroKnowledge

public enum BlindingSeedTag: Sendable {}

/// Whoever reads an offer learns the seat's positions, so it goes only to the other party. It holds no commitments:
/// each party derives them from the position and the seed, and therefore never signs any that it cannot open.
public struct Offer: Hashable, Sendable {
  /// How long a signed state can wait for a batch. For that long the member may choose to submit it.
  public static let validities: ClosedRange<Timestamp> = (10 * Duration64.second)...(7 * Duration64.day)
  public static let standardValidity: Timestamp = Duration64.hour

  public var chain: Digest
  public var book: BookID
  public var seat: SeatNumber
  public var term: UInt64
  public var series: [InstrumentID]
  public var sequence: UInt64
  /// The sequence number of the state that `trade` applies to.
  public var previous: UInt64
  /// A whole second.
  public var deadline: Timestamp
  public var trade: PrivateTrade
  /// The seat's cumulative withdrawals, including the trade's.
  public var withdrawn: Amount
  /// After the trade.
  public var position: SeatPosition
  /// Random for each offer, so that blindings differ even between two offers with one sequence number.
  public var seed: Bytes32<BlindingSeedTag>
  /// Nil in a client's request for a withdrawal.
  public var memberSignature: Signature?
  public var clientSignature: Signature?

  public var openings: SeatOpenings { SeatOpenings(position, seed: seed.withBytes { SecretBytes(copying: $0) }) }

  /// What both parties sign. It takes milliseconds, for two commitments a series.
  public func state() -> SeatState {
    SeatState(
      chain: chain, book: book, seat: seat, term: term, series: series.map(\.raw), sequence: sequence,
      deadline: deadline, withdrawn: withdrawn, commitments: openings.commitments())
  }

  /// Signs without any check; `ClientWallet` and `MemberWallet` decide when that is safe.
  public func signed(as party: SeatState.Party, by key: any KeyHolder) throws(CommandFailure) -> Offer {
    var offer: Offer = self
    let signature = try key.signature(of: state().message(for: party), lifetime: Duration64.minute)
    switch party {
    case .client: offer.clientSignature = signature
    case .member: offer.memberSignature = signature
    }
    return offer
  }

  func isSigned(as party: SeatState.Party, by key: PublicKey) -> Bool {
    guard let signature: Signature = party == .client ? clientSignature : memberSignature else { return false }
    return Ed25519.verify(signature, state().message(for: party), by: key)
  }

  var withoutClientSignature: Offer {
    var offer: Offer = self
    offer.clientSignature = nil
    return offer
  }
}

extension Offer: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(book)
    writer.write(seat)
    writer.write(term)
    writer.write(series)
    writer.write(sequence)
    writer.write(previous)
    writer.write(deadline)
    writer.write(trade)
    writer.write(withdrawn)
    writer.write(position)
    writer.write(seed)
    writer.write(memberSignature)
    writer.write(clientSignature)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    chain = try reader.readBytes32()
    book = try reader.read()
    seat = try reader.read()
    term = try reader.readOrdinal()
    series = try reader.readArray(limit: BookProofLimits.series)
    sequence = try reader.readOrdinal()
    previous = try reader.readOrdinal()
    deadline = try reader.read()
    trade = try PrivateTrade(from: &reader)
    withdrawn = try reader.read()
    position = try SeatPosition(from: &reader)
    seed = try reader.readBytes32()
    memberSignature = try reader.readOptional()
    clientSignature = try reader.readOptional()
    guard position.long.count == series.count else { throw reader.invalid("a position for each series") }
  }
}
