// The third part of ZK-6: what all seats add up to.

public import Primitives
public import Sodium
public import Wire

/// The sums over all seats, with the summed blindings that open the summed commitments.
public struct BookTotals: Hashable, Sendable {
  /// C: trading cash.
  public var cash: Amount
  /// N[j]: long less short lots.
  public var lots: [Quantity]
  public var cashBlinding: Scalar25519
  public var lotBlindings: [Scalar25519]

  public init(cash: Amount, lots: [Quantity], cashBlinding: Scalar25519, lotBlindings: [Scalar25519]) {
    self.cash = cash
    self.lots = lots
    self.cashBlinding = cashBlinding
    self.lotBlindings = lotBlindings
  }

  /// Nil unless every seat has `series` series and every sum fits. For a roll, give the rolled openings.
  public init?(of seats: [SeatOpenings], series: Int) {
    guard (0...BookProofLimits.series).contains(series), seats.allSatisfy({ $0.position.has(series: series) }) else {
      return nil
    }
    var cash: Int128 = 0
    var lots: [Int128] = [Int128](repeating: 0, count: series)
    var blindings: SecretScalars = SecretScalars(zeros: 1 + 2 * series)
    for seat in seats {
      guard let sum = cash.adding(seat.position.cash) else { return nil }
      cash = sum
      for index in lots.indices {
        lots[index] += Int128(seat.position.long[index]) - Int128(seat.position.short[index])
      }
      blindings = blindings + seat.blindings
    }
    let net: [Quantity] = lots.compactMap { Quantity(exactly: $0) }
    guard let cash = Amount(exactly: cash), net.count == series else { return nil }
    // Only differences are revealed: the sum of one side's blindings would open the book's gross position.
    self.init(
      cash: cash, lots: net, cashBlinding: blindings[0].revealed()[0],
      lotBlindings: (0..<series).map { (blindings[1 + $0] - blindings[1 + series + $0]).revealed()[0] })
  }
}

extension BookTotals: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(cash)
    writer.write(integers: lots)
    writer.write(cashBlinding.bytes)
    writer.write(lotBlindings.map(\.bytes))
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      cash: try reader.read(), lots: try reader.readSeriesIntegers(), cashBlinding: try reader.readCanonicalScalar(),
      lotBlindings: [])
    guard try reader.readCount(limit: BookProofLimits.series) == lots.count else { throw reader.invalid("totals") }
    for _ in lots { lotBlindings.append(try reader.readCanonicalScalar()) }
  }
}
