// The result of checking a seat's record against the client's openings.

public import ChainModel
public import ZeroKnowledge

public struct SeatReport: Sendable {
  public let seat: SeatRecord
  /// What the record's commitments open to, in the order of the book's series.
  public let position: SeatPosition
  /// Signed states that no batch has committed yet, oldest first.
  public let uncommitted: [Offer]
}
