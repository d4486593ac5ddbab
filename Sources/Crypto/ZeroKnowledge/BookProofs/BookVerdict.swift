// The outcome of verifying a batch.

public import Primitives
public import Sodium
public import Wire

public enum BookVerdict: Hashable, Sendable {
  /// For a roll (ZK-12), `rolledCash` has each seat's new cash commitment. Otherwise it is empty.
  case valid(rolledCash: [RistrettoEncoding])
  case invalid(StatementFault)

  public var isValid: Bool { if case .valid = self { true } else { false } }
}

/// Why a statement is refused, in the order of the checks.
public enum StatementFault: UInt8, WireByte, Error, CaseIterable, CustomStringConvertible {
  case tooManySeats = 1
  case seatsUnordered, seriesMismatch, amountOutOfRange, proofLength, proofEncoding, commitmentEncoding
  case cashTotal, lotTotal, rangeProof

  public var description: String {
    switch self {
    case .tooManySeats: "the batch has more than \(BookProofLimits.seats) seats"
    case .seatsUnordered: "the seats are not in ascending order"
    case .seriesMismatch: "a seat or the totals have a different number of series than the term"
    case .amountOutOfRange: "a deposit, withdrawal or payoff is out of range"
    case .proofLength: "the proof has the wrong length for these seats and series"
    case .proofEncoding: "the proof contains an invalid scalar or point"
    case .commitmentEncoding: "a commitment is not a valid point"
    case .cashTotal: "the seats' cash does not add up to the stated total"
    case .lotTotal: "the seats' lots do not add up to the stated totals"
    case .rangeProof: "the proof does not show that every seat has valid lots and covers its margin"
    }
  }
}
