// ZK-6 evaluated in the clear, by somebody who has all the openings.

import Primitives

/// Why a statement cannot be proven.
public enum ProverError: Error, Hashable, Sendable, CustomStringConvertible {
  case statement(StatementFault)
  case openingsMismatch
  case positionOutOfRange(seat: SeatNumber)
  /// The seat's worst scenario, and what it lacks there in 1e-6 USD.
  case marginShort(seat: SeatNumber, scenario: Int, shortfall: Int128)
  case marginTooLarge(seat: SeatNumber)
  case totalsMismatch

  public var description: String {
    switch self {
    case .statement(let fault): fault.description
    case .openingsMismatch: "the openings do not match the book's seats and series"
    case .positionOutOfRange(let seat): "seat \(seat) has lots or cash beyond the limits"
    case .marginShort(let seat, let scenario, let shortfall):
      "seat \(seat) is \(Self.dollars(shortfall)) USD short of margin in scenario \(scenario)"
    case .marginTooLarge(let seat): "seat \(seat) is worth more than a proof can show"
    case .totalsMismatch: "the totals are not the sums of the openings"
    }
  }

  private static func dollars(_ amount: Int128) -> String {
    "\(amount.magnitude / 1_000_000).\(String(1_000_000 + amount.magnitude % 1_000_000).dropFirst())"
  }
}

extension BookStatement {
  /// The verdict that a proof made from these openings would get, without the cost of making it.
  public func verify(openings: [SeatOpenings]) -> BookVerdict {
    if let defect { return .invalid(defect) }
    guard let proven = proven(openings) else { return .invalid(.rangeProof) }
    if let fault = totalsFault(of: proven) { return .invalid(fault) }
    guard (try? checkRanges(of: proven)) != nil, zip(seats, openings).allSatisfy({ $0.commitments == $1.commitments() })
    else { return .invalid(.rangeProof) }
    return .valid(rolledCash: payoffs == nil ? [] : proven.map { $0.commitments().cash })
  }

  /// The openings that the claim is about: rolled, if the statement rolls. Nil if their counts are not the seats'.
  func proven(_ openings: [SeatOpenings]) -> [SeatOpenings]? {
    guard openings.count == seats.count,
      zip(seats, openings).allSatisfy({ $1.position.has(series: $0.commitments.seriesCount) })
    else { return nil }
    guard let payoffs else { return openings }
    let rolled: [SeatOpenings] = openings.compactMap { $0.rolled(payoffs: payoffs, series: sheet.series.count) }
    return rolled.count == openings.count ? rolled : nil
  }

  func checkRanges(of proven: [SeatOpenings]) throws(ProverError) {
    for (seat, openings) in zip(seats, proven) {
      guard openings.position.isWithinLimits, let margins = sheet.margins(of: openings.position, funds: seat.funds)
      else { throw .positionOutOfRange(seat: seat.number) }
      if let worst = margins.min(), worst < 0, let scenario = margins.firstIndex(of: worst) {
        throw .marginShort(seat: seat.number, scenario: scenario, shortfall: -worst)
      }
      guard margins.allSatisfy({ $0 < 1 << BookProofLimits.marginBits }) else {
        throw .marginTooLarge(seat: seat.number)
      }
    }
  }

  func totalsFault(of proven: [SeatOpenings]) -> StatementFault? {
    guard let sums = BookTotals(of: proven, series: sheet.series.count), sums.cash == totals.cash,
      sums.cashBlinding == totals.cashBlinding
    else { return .cashTotal }
    return sums == totals ? nil : .lotTotal
  }
}
