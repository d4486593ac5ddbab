// The risk manager and the measures in force, as one record (HALT-1 to HALT-4 and HALT-12 of docs/spec/market/controls.md).
//
// It decides who may impose or lift what, and for how long. It knows no instrument and no account.

public import Governance
public import Ledger
public import Primitives
public import Wire

public struct RiskControls: TableRecord, Hashable {
  public struct Refusal: Error, Hashable, Sendable {
    public let code: RejectionCode
    /// A sentence without its full stop.
    public let reason: String
  }

  /// HALT-3: until then, the risk manager cannot begin another measure of this kind.
  private struct Cooldown: Hashable, Sendable {
    let underlying: UnderlyingID
    let kind: Measure.Kind
    var until: Timestamp
  }

  /// HALT-3: both in running time, from the start of a risk manager's measure.
  public static let lifetime: Timestamp = Duration64.hour
  public static let cooldown: Timestamp = 6 * Duration64.hour
  /// HALT-12: the longest doubts of the risk manager and of a quorum. They are short, because a doubt delays cures if the price
  /// is true.
  public static let managersDoubtMax: Timestamp = 5 * Duration64.minute
  public static let quorumsDoubtMax: Timestamp = Duration64.hour

  public private(set) var manager: PublicKey?
  /// At most one for each underlying, kind and source, in the order in which they were imposed.
  public private(set) var measures: [ActiveMeasure] = []
  private var cooldowns: [Cooldown] = []
  /// Derived, since every order reads them: a bit for each underlying that is halted, and for each that is halted or reduce-only.
  @usableFromInline var halted: UInt32 = 0
  @usableFromInline var restricted: UInt32 = 0

  public init() {}

  // MARK: Effects

  @inlinable public var restrictsAny: Bool { restricted != 0 }

  /// Whether it is halted or reduce-only.
  @inlinable public func restricts(_ underlying: UnderlyingID) -> Bool { restricted >> UInt32(underlying) & 1 != 0 }

  @inlinable public func halts(_ underlying: UnderlyingID) -> Bool { halted >> UInt32(underlying) & 1 != 0 }

  /// HALT-5, HALT-6: the state in which an instrument trades, given that of its record.
  @inlinable public func state(_ own: InstrumentState, in underlying: UnderlyingID) -> InstrumentState {
    guard restricts(underlying), !own.hasExpired else { return own }
    return halts(underlying) ? .halted : own == .open ? .reduceOnly : own
  }

  /// HALT-8, HALT-10: whether nobody may take on a position in an instrument with this state, even off the book.
  public func suspends(_ state: InstrumentState, in underlying: UnderlyingID) -> Bool {
    restricts(underlying) || state == .halted || state == .cancelOnly
  }

  /// HALT-12: whether a measure puts the underlying's index in doubt. With a `source`, only its measure counts.
  public func doubtsPrice(of underlying: UnderlyingID, by source: ActiveMeasure.Source? = nil) -> Bool {
    measures.contains {
      $0.measure.kind == .doubtPrice && $0.measure.underlying == underlying && $0.source == source ?? $0.source
    }
  }

  /// The highest raise in force, in parts per million of the initial margin.
  public func marginRaisePpm(of underlying: UnderlyingID) -> Int64 {
    measures.reduce(0) { $1.measure.underlying == underlying ? max($0, Int64($1.measure.raisePercent) * 10_000) : $0 }
  }

  /// HALT-3: nil if the risk manager may begin such a measure now.
  public func cooldownEnd(of kind: Measure.Kind, in underlying: UnderlyingID) -> Timestamp? {
    cooldowns.first { $0.underlying == underlying && $0.kind == kind }?.until
  }

  // MARK: Decisions

  /// HALT-1: the zero key removes the manager. The former one's measures run to their ends.
  public mutating func appoint(_ key: PublicKey) { (manager, cooldowns) = (key == .zero ? nil : key, []) }

  /// HALT-2: in which role a key may send a change, if in any.
  public func source(of change: MeasureChange, signer: PublicKey, listingAuthority: PublicKey) -> ActiveMeasure.Source?
  {
    guard case .impose(let measure, _) = change else { return signer == listingAuthority ? .listingAuthority : nil }
    if signer == listingAuthority, measure.kind == .halt || measure.kind == .reduceOnly { return .listingAuthority }
    return signer == manager ? .riskManager : nil
  }

  /// What a change would bring about, on a market with so many underlyings. `apply` carries it out.
  public func events(of change: MeasureChange, by source: ActiveMeasure.Source, underlyings: Int, at now: Timestamp)
    throws(Refusal) -> [MeasureEvent]
  {
    guard Int(change.underlying) < underlyings else {
      throw Refusal(code: .badTerms, reason: "there is no such underlying")
    }
    switch change {
    case .impose(let measure, let seconds):
      if let fault = measure.fault { throw Refusal(code: .badTerms, reason: fault) }
      var until = seconds == 0 ? nil : min(.max - 1, now.saturatingAdding(Timestamp(seconds) * Duration64.second))
      if measure.kind == .doubtPrice { until = try Self.endOfDoubt(by: source, asked: until, at: now) }
      if source == .riskManager { until = try managersEnd(of: measure, asked: until, at: now) }
      let imposed = MeasureEvent(.imposed, ActiveMeasure(measure, by: source, until: until))
      guard source == .quorum, let first = entry(like: measure, by: .riskManager),
        first.measure.raisePercent <= measure.raisePercent
      else { return [imposed] }
      return [imposed, MeasureEvent(.confirmed, first)]
    case .lift(let underlying, let kind):
      let kinds: [Measure.Kind] = kind.map { [$0] } ?? [.halt, .reduceOnly, .doubtPrice]
      let named = measures.filter { $0.measure.underlying == underlying && kinds.contains($0.measure.kind) }
      guard !named.isEmpty else { throw Refusal(code: .badTerms, reason: "no such measure is in force") }
      let lifted = named.filter { source == .quorum || $0.source == source }
      guard !lifted.isEmpty else { throw Refusal(code: .notAuthorized, reason: "only a quorum can lift this measure") }
      return lifted.map { MeasureEvent(.lifted, $0) }
    }
  }

  /// HALT-12: every doubt has an end, even a quorum's.
  private static func endOfDoubt(by source: ActiveMeasure.Source, asked: Timestamp?, at now: Timestamp)
    throws(Refusal) -> Timestamp?
  {
    if Mutant.has(.doubtOutlastsLimit) { return asked }
    let latest = now.saturatingAdding(source == .quorum ? quorumsDoubtMax : managersDoubtMax)
    guard asked ?? latest <= latest else {
      let reason = "a doubt of the price lasts at most five minutes, or an hour if a quorum imposes it"
      throw Refusal(code: .badTerms, reason: reason)
    }
    return asked ?? latest
  }

  /// HALT-3: a higher raise keeps the end of the first.
  private func managersEnd(of measure: Measure, asked: Timestamp?, at now: Timestamp) throws(Refusal) -> Timestamp {
    let (own, latest) = (entry(like: measure, by: .riskManager), now.saturatingAdding(Self.lifetime))
    guard asked ?? latest <= latest else {
      throw Refusal(code: .badTerms, reason: "the risk manager's measures last at most an hour")
    }
    for case let other? in [own, entry(like: measure, by: .quorum)]
    where other.measure.raisePercent >= measure.raisePercent {
      throw Refusal(code: .badTerms, reason: "a measure that is at least as strict is in force")
    }
    if let until = own?.until { return until }
    guard cooldownEnd(of: measure.kind, in: measure.underlying) == nil || Mutant.has(.measureRenewed) else {
      throw Refusal(code: .tooEarly, reason: "the risk manager can begin such a measure once in six hours")
    }
    return asked ?? latest
  }

  private func entry(like measure: Measure, by source: ActiveMeasure.Source) -> ActiveMeasure? {
    measures.first {
      $0.measure.underlying == measure.underlying && $0.measure.kind == measure.kind && $0.source == source
    }
  }

  public mutating func apply(_ event: MeasureEvent, at now: Timestamp) {
    let (measure, source) = (event.entry.measure, event.entry.source)
    let former = entry(like: measure, by: source)
    measures.removeAll { $0 == former }
    if event.state == .imposed { measures.append(event.entry) }
    deriveRestrictions()
    guard event.state == .imposed else { return }
    if source == .quorum { cooldowns.removeAll { $0.underlying == measure.underlying && $0.kind == measure.kind } }
    if source == .riskManager, manager != nil, cooldownEnd(of: measure.kind, in: measure.underlying) == nil {
      cooldowns.append(
        Cooldown(underlying: measure.underlying, kind: measure.kind, until: now.saturatingAdding(Self.cooldown)))
    }
  }

  /// HALT-3: moves every end by an outage (PERIOD-3), and returns the lapses that are due.
  public mutating func advance(to now: Timestamp, after outage: Timestamp) -> [MeasureEvent] {
    for place in measures.indices {
      if let until = measures[place].until { measures[place].until = min(.max - 1, until.saturatingAdding(outage)) }
    }
    for place in cooldowns.indices { cooldowns[place].until = cooldowns[place].until.saturatingAdding(outage) }
    cooldowns.removeAll { $0.until <= now }
    return measures.filter { $0.until ?? .max <= now }.map { MeasureEvent(.lapsed, $0) }
  }

  private mutating func deriveRestrictions() {
    (halted, restricted) = (0, 0)
    for measure in measures.map(\.measure) where measure.kind != .margin {
      restricted |= 1 << UInt32(measure.underlying)
      if measure.kind.halts { halted |= 1 << UInt32(measure.underlying) }
    }
  }

  // MARK: Bytes

  public func encode(to writer: inout WireWriter) {
    writer.write(manager ?? PublicKey.zero)
    writer.write(measures)
    writer.write(UInt32(clamping: cooldowns.count))
    for cooldown in cooldowns {
      writer.write(cooldown.underlying)
      writer.write(cooldown.kind)
      writer.write(cooldown.until)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let most = Limits.maxUnderlyings * Measure.Kind.allCases.count
    appoint(try reader.readBytes32())
    measures = try reader.readArray(limit: most * ActiveMeasure.Source.allCases.count)
    for _ in 0..<(try reader.readCount(limit: most)) {
      cooldowns.append(
        Cooldown(underlying: try reader.read(), kind: try Measure.Kind(from: &reader), until: try reader.read()))
    }
    deriveRestrictions()
  }
}
