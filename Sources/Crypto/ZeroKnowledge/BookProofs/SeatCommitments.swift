// What the chain records of a seat's position (ZK-2).

public import Primitives
public import Sodium
public import Wire

/// Pedersen commitments to a `SeatPosition`. They are bytes: whether they are points is decided when a proof is verified.
public struct SeatCommitments: Hashable, Sendable {
  public let cash: RistrettoEncoding
  public let long: [RistrettoEncoding]
  public let short: [RistrettoEncoding]

  /// Nil unless both sides have the same number of series, and no more than a term may have.
  public init?(cash: RistrettoEncoding, long: [RistrettoEncoding], short: [RistrettoEncoding]) {
    guard long.count == short.count, long.count <= BookProofLimits.series else { return nil }
    self.init(all: [cash] + long + short)
  }

  init(all: [RistrettoEncoding]) {
    invariant(all.count % 2 == 1, "a seat has cash and two sides of each series")
    cash = all[0]
    long = Array(all.dropFirst().prefix(all.count / 2))
    short = Array(all.suffix(all.count / 2))
  }

  /// Of a seat that has never traded.
  public static func identity(series: Int) -> Self { flat(cash: .zero, series: series) }

  /// Of a seat at the start of a term (ZK-12).
  public static func flat(cash: RistrettoEncoding, series: Int) -> Self {
    Self(all: [cash] + [RistrettoEncoding](repeating: .zero, count: 2 * series))
  }

  public var seriesCount: Int { long.count }

  /// In the order of `SeatPosition.values`.
  var all: [RistrettoEncoding] { [cash] + long + short }
}

extension SeatCommitments: WireCodable {
  public var expectedBytes: Int { 4 + 32 * (1 + 2 * seriesCount) }

  public func encode(to writer: inout WireWriter) {
    writer.write(UInt32(seriesCount))
    for commitment in all { writer.write(commitment) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let series: Int = try reader.readCount(limit: BookProofLimits.series)
    var all: [RistrettoEncoding] = []
    for _ in 0...2 * series { all.append(try reader.readBytes32()) }
    self.init(all: all)
  }
}
