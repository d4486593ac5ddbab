// A measure in force, and the event of its start or end.

public import Governance
public import Primitives
public import Wire

public struct ActiveMeasure: Hashable, Sendable, WireCodable {
  public enum Source: UInt8, CaseIterable, Sendable, WireByte {
    case riskManager = 0
    case listingAuthority = 1
    case quorum = 2
  }

  public let measure: Measure
  public let source: Source
  /// When it lapses, unless an outage comes first. Nil if it lasts until it is lifted.
  public internal(set) var until: Timestamp?

  public init(_ measure: Measure, by source: Source, until: Timestamp?) {
    (self.measure, self.source, self.until) = (measure, source, until)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(measure)
    writer.write(source)
    writer.write(until ?? Timestamp.max)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    measure = try Measure(from: &reader)
    source = try Source(from: &reader)
    let end: Timestamp = try reader.read()
    until = end == .max ? nil : end
    guard measure.fault == nil, Int(measure.underlying) < Limits.maxUnderlyings else { throw reader.invalid("measure") }
  }
}

public struct MeasureEvent: Hashable, Sendable, WireCodable {
  public enum State: UInt8, Sendable, WireByte {
    /// It replaces the measure of the same underlying, kind and source, if there is one.
    case imposed = 0
    case lifted = 1
    case lapsed = 2
    /// A quorum's measure has taken the place of this one.
    case confirmed = 3
  }

  public let state: State
  public let entry: ActiveMeasure

  public init(_ state: State, _ entry: ActiveMeasure) { (self.state, self.entry) = (state, entry) }

  public func encode(to writer: inout WireWriter) {
    writer.write(state)
    writer.write(entry)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(try State(from: &reader), try ActiveMeasure(from: &reader))
  }
}
