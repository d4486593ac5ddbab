// What the risk manager, the listing authority or a quorum asks for one underlying (HALT-2). The engine checks and applies it.

public import Primitives
public import Wire

public struct Measure: Hashable, Sendable, WireCodable {
  public enum Kind: UInt8, CaseIterable, Sendable, WireByte {
    case halt = 0
    case reduceOnly = 1
    case margin = 2
    /// A halt that also puts the underlying's index in doubt, so that the house closes nobody on it (HALT-12).
    case doubtPrice = 3

    /// The protocol version that introduced it.
    public var since: ProtocolVersion { self == .doubtPrice ? 6 : 4 }

    /// Whether it stops all trading.
    public var halts: Bool { self == .halt || self == .doubtPrice }
  }

  public static let reasonBytesMax: Int = 120
  public static let raisePercentMax: UInt16 = 400

  public var underlying: UInt8
  public var kind: Kind
  /// What is added to the initial margin, in percent of it. Zero for the other kinds.
  public var raisePercent: UInt16
  public var reason: String

  public init(_ kind: Kind, of underlying: UInt8, raisePercent: UInt16 = 0, reason: String) {
    (self.underlying, self.kind, self.raisePercent, self.reason) = (underlying, kind, raisePercent, reason)
  }

  /// Why it is invalid in any state, as a sentence; nil if it is not.
  public var fault: String? {
    guard kind == .margin ? (1...Self.raisePercentMax).contains(raisePercent) : raisePercent == 0 else {
      return "only a margin measure has a raise, which is 1 to \(Self.raisePercentMax) percent"
    }
    guard reason.utf8.count <= Self.reasonBytesMax, !reason.unicodeScalars.contains(where: Self.isControl) else {
      return "a reason is one line of at most \(Self.reasonBytesMax) bytes, without control characters"
    }
    return nil
  }

  /// Reasons reach terminals and logs. The ranges are fixed, because Unicode's tables differ between programs.
  private static func isControl(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.value {
    case 0..<0x20, 0x7F...0x9F, 0x2028...0x202E, 0x2066...0x2069: true
    default: false
    }
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(underlying)
    writer.write(kind)
    writer.write(raisePercent)
    writer.write(reason)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    underlying = try reader.read()
    kind = try Kind(from: &reader)
    try reader.require(version: kind.since)
    raisePercent = try reader.read()
    reason = try reader.readString(limit: Self.reasonBytesMax)
  }
}

public enum MeasureChange: Hashable, Sendable, WireCodable {
  /// For so many seconds of running time. Zero means as long as the sender may. A quorum confirms a measure by imposing it.
  case impose(Measure, seconds: UInt32)
  /// Nil lifts every kind that restricts trading, which is all but a margin raise.
  case lift(underlying: UInt8, kind: Measure.Kind?)

  public var underlying: UInt8 {
    switch self {
    case .impose(let measure, _): measure.underlying
    case .lift(let underlying, _): underlying
    }
  }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .impose(let measure, let seconds):
      writer.write(UInt8(0))
      writer.write(measure)
      writer.write(seconds)
    case .lift(let underlying, let kind):
      writer.write(UInt8(1))
      writer.write(underlying)
      writer.write(kind)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    try reader.require(version: 4)
    switch try reader.read(UInt8.self) {
    case 0: self = .impose(try Measure(from: &reader), seconds: try reader.read())
    case 1:
      let underlying: UInt8 = try reader.read()
      let kind = try reader.readOptional(of: Measure.Kind.self)
      if let kind { try reader.require(version: kind.since) }
      self = .lift(underlying: underlying, kind: kind)
    default: throw reader.invalid("change of a measure")
    }
  }
}
