// The numbers that a quorum of validators can change on a running network (VER-8 of docs/spec/protocol/versions.md).
//
// To add one, add a case and its terms. The command line, the API, the genesis file and the migration all read this list.

public import Ledger
public import Primitives
public import Wire

/// A network parameter. The raw value is its key in the state, and is never used for another one.
public enum Parameter: UInt16, CaseIterable, Sendable {
  case epochSeconds = 1
  case rekeySeconds = 2
  case auctionCooldownFactor = 10
  case instantOutflowPercent = 11
  case outageMostPpm = 12
  case instantDepositDollars = 13
  case sealing = 20
  case sealingWindowMilliseconds = 21
  case sealingFeeMicros = 22
  case fallback = 30
  case marginNoticeSeconds = 40
  case surfaceCarrySeconds = 50

  /// What a parameter means and which values it takes.
  public struct Terms: Sendable {
    public let summary: String
    public let range: ClosedRange<Int64>
    /// Its value until a genesis or a quorum says otherwise.
    public let initial: Int64
    /// The protocol version that introduced it.
    public let since: ProtocolVersion
  }

  public var terms: Terms {
    switch self {
    case .epochSeconds:
      Terms(summary: "Minimum length of an epoch, in seconds.", range: 0...86_400, initial: 30, since: 2)
    case .rekeySeconds:
      Terms(
        summary: "How long resharing must fail before a lost group key is replaced, in seconds.", range: 1...604_800,
        initial: 600, since: 2)
    case .auctionCooldownFactor:
      Terms(
        summary: "Cooldown after a volatility auction, in auction lengths.", range: 1...1_000,
        initial: 9, since: 2)
    case .instantOutflowPercent:
      Terms(
        summary: "Network-wide amount that can be withdrawn without delay, in percent of custody.largeFrom.",
        range: 0...1_000_000, initial: 100, since: 2)
    case .outageMostPpm:
      Terms(
        summary: "Maximum outage add-on to the margin for new risk, in ppm of the net delta's value.",
        range: 0...100_000, initial: 20_000, since: 2)
    case .sealing:
      Terms(summary: "Whether sealed orders are accepted: 1 for yes, 0 for no.", range: 0...1, initial: 0, since: 2)
    case .sealingWindowMilliseconds:
      Terms(
        summary: "Minimum time between two batches of sealed orders, in milliseconds.", range: 0...2_000, initial: 20,
        since: 2)
    case .sealingFeeMicros:
      Terms(
        summary: "Fee for each 256 bytes of a sealed order, in millionths of a dollar.", range: 0...100_000_000,
        initial: 10_000, since: 2)
    case .fallback:
      Terms(
        summary: "Whether validators elect leaders by coin when views keep failing: 1 for yes, 0 for no.", range: 0...1,
        initial: 1, since: 2)
    case .marginNoticeSeconds:
      Terms(
        summary: "Time from an upgrade until its maintenance margin and stop level apply, in seconds.",
        range: 1...2_592_000, initial: 86_400, since: 3)
    case .surfaceCarrySeconds:
      Terms(
        summary: "How long new option risk is accepted on a carried surface, in seconds.", range: 0...604_800,
        initial: 21_600, since: 5)
    case .instantDepositDollars:
      Terms(
        summary:
          "What a lone custodian can credit without delay in a day, in USD. A test network starts at the maximum.",
        range: 0...1_000_000_000_000, initial: 1_000_000, since: 7)
    }
  }

  /// Where a test network starts at another value than `terms.initial`. Its money is worthless, so its custodian can hand out
  /// any amount at once.
  public static let testNetworkValues: [ParameterValue] = [
    ParameterValue(.instantDepositDollars, Parameter.instantDepositDollars.terms.range.upperBound)
  ]

  /// SAFE-1: the range that a new value must be in.
  public func range(under rules: ProtocolRules) -> ClosedRange<Int64> {
    guard rules.requiresSafeTerms, !Mutant.has(.unsafeTermsAccepted) else { return terms.range }
    return self == .marginNoticeSeconds ? 1...604_800 : terms.range
  }

  /// As commands, the API and genesis files spell it.
  public var name: String { String(describing: self) }

  public init?(name: String) {
    guard let found = Self.allCases.first(where: { $0.name == name }) else { return nil }
    self = found
  }
}

extension Parameter: TableKey {
  public var tableHash: Int { Int(rawValue) }

  public func encode(to writer: inout WireWriter) { writer.write(rawValue) }

  public init(from reader: inout WireReader) throws(WireError) {
    guard let parameter = Parameter(rawValue: try reader.read()) else { throw reader.invalid("parameter") }
    try reader.require(version: parameter.terms.since)
    self = parameter
  }
}

/// A parameter with a value, as a proposal or a genesis states it.
public struct ParameterValue: Hashable, Sendable, WireCodable {
  public var parameter: Parameter
  public var value: Int64

  public init(_ parameter: Parameter, _ value: Int64) {
    self.parameter = parameter
    self.value = value
  }

  /// Why the parameter cannot have this value; nil if it can.
  public var fault: String? { fault(outside: parameter.terms.range) }

  /// Why a proposal or a new genesis cannot set it; nil if it can.
  public func fault(under rules: ProtocolRules) -> String? { fault(outside: parameter.range(under: rules)) }

  private func fault(outside range: ClosedRange<Int64>) -> String? {
    range.contains(value)
      ? nil : "\(parameter.name) is \(value), but must be from \(range.lowerBound) to \(range.upperBound)"
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(parameter)
    writer.write(value)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    parameter = try Parameter(from: &reader)
    value = try reader.read()
  }
}

/// The value of a parameter in the state.
public struct ParameterRecord: TableRecord, Hashable {
  public var value: Int64
  /// The first block with this value.
  public var since: Height

  init(value: Int64, since: Height) {
    self.value = value
    self.since = since
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(value)
    writer.write(since)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    value = try reader.read()
    since = try reader.readOrdinal()
  }
}
