// The round trips that a validator sends with each echo (RTT-2 of docs/spec/operations/reliability.md). They inform predictions, and the
// verdict on stopping a validator (SHARE-8).

public import Wire

/// The outcome of a validator's latest echoes.
public struct LinkReport: Sendable, Hashable, WireCodable {
  /// One echo, which went to every validator at the same instant.
  public struct Sample: Sendable, Hashable, WireCodable {
    /// Milliseconds from this echo to the report. A relative time needs no agreement between clocks.
    public var age: UInt32
    /// Microseconds, in the committee's order; `unknown` or `unanswered` where there is no round trip.
    public var roundTrips: [UInt32]

    public init(age: UInt32, roundTrips: [UInt32]) {
      self.age = age
      self.roundTrips = roundTrips
    }

    public func encode(to writer: inout WireWriter) {
      writer.write(age)
      writer.write(UInt32(truncatingIfNeeded: roundTrips.count))
      for time in roundTrips { writer.write(time) }
    }

    public init(from reader: inout WireReader) throws(WireError) {
      age = try reader.read()
      roundTrips = []
      for _ in 0..<(try reader.readCount(limit: LinkReport.validatorsMax)) { roundTrips.append(try reader.read()) }
    }
  }

  /// The sender's own entry, and a peer with which it has never had a session.
  public static let unknown: UInt32 = 0
  public static let unanswered: UInt32 = .max
  public static let samplesMax: Int = 16
  /// Reports grow with the square of the committee's size. Larger committees send none.
  public static let validatorsMax: Int = 31

  /// Oldest first.
  public var samples: [Sample]

  public init(samples: [Sample]) { self.samples = samples }

  public func encode(to writer: inout WireWriter) { writer.write(samples) }

  public init(from reader: inout WireReader) throws(WireError) {
    samples = try reader.readArray(limit: Self.samplesMax)
  }
}
