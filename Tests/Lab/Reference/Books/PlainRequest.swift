// Requests to a private book, with clear values where the real ones have commitments, signatures and proofs.

public import Clearing
public import Primitives

/// What the pool buys from the member at the marks, and the cash that it receives.
public struct PlainTransfer: Sendable {
  public var positions: [MovedPosition]
  public var cash: Amount

  public init(positions: [MovedPosition] = [], cash: Amount = 0) { (self.positions, self.cash) = (positions, cash) }
}

/// ZK-3
public struct PlainState: Sendable {
  public var isForThisChain: Bool = true
  public var book: UInt8
  public var seat: UInt32
  public var term: UInt64
  public var sequence: UInt64
  public var deadline: Timestamp
  public var withdrawn: Amount
  public var position: PlainPosition
  public var signer: AccountID

  public init(
    book: UInt8, seat: UInt32, term: UInt64, sequence: UInt64, deadline: Timestamp, withdrawn: Amount,
    position: PlainPosition, signer: AccountID
  ) {
    (self.book, self.seat, self.term, self.sequence) = (book, seat, term, sequence)
    (self.deadline, self.withdrawn, self.position, self.signer) = (deadline, withdrawn, position, signer)
  }
}

public struct PlainBatch: Sendable {
  public var states: [PlainState]
  public var transfer: PlainTransfer = PlainTransfer()
  /// The totals that it claims.
  public var cash: Int128 = 0
  public var lots: [Quantity] = []
  /// Whether the blindings are summed over every seat.
  public var countsEverySeat: Bool = true
  public var isProofIntact: Bool = true
  public var isDecodable: Bool = true

  public init(states: [PlainState]) { self.states = states }
}

public enum PlainRequest: Sendable {
  case create(member: AccountID, series: [InstrumentID], terms: PlainTerms)
  case admit(client: AccountID)
  case deposit(seat: UInt32, amount: Amount)
  case fund(Amount)
  case hedge(PlainTransfer)
  case sheet(nextSeries: [InstrumentID])
  /// One part of a batch.
  case submit(PlainBatch, sheet: UInt64, index: Int, count: Int)
  case open(seat: UInt32, PlainPosition, PlainTransfer)
  case notice(seat: UInt32)
  case claim(seat: UInt32, PlainPosition)
}
