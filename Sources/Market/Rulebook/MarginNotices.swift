// The notices that traders get when a protocol version raises margins.
//
// Version 3 brought a margin floor (MARGIN-5), and version 4 the stop level (STOP-9). On a chain that upgrades, each
// applies to the initial margin at once, and can cause a margin call only after a notice. Version 5 raises no margin,
// and records only when its rules begin (STOP-14).
//
// The era follows a record and not the version, because the activating block may be waiting for a batch of sealed
// orders, and that batch must execute under the rules of its close.

public import ClearingModel
import Governance
public import Ledger
public import Portfolios
public import Primitives
public import Wire

public struct MarginNoticeRecord: TableRecord, Hashable {
  /// In real time, plus the outages since.
  public private(set) var began: Timestamp
  public let isOver: Bool

  fileprivate init(began: Timestamp, isOver: Bool) {
    self.began = began
    self.isOver = isOver
  }

  /// A notice does not run during an outage (PERIOD-3).
  fileprivate mutating func pause(for span: Timestamp) { began = began.saturatingAdding(span) }

  public func encode(to writer: inout WireWriter) {
    writer.write(began)
    writer.write(isOver)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    began = try reader.read()
    isOver = try reader.readBool()
  }
}

extension Rulebook {
  /// The real time at which the first running notice of new margins ends.
  public var marginNoticeEnd: Timestamp? { [floorNoticeEnd, riskNoticeEnd].compactMap { $0 }.min() }

  /// The end of the notice of the floor or, after that, of the stop level.
  public var floorNoticeEnd: Timestamp? {
    end(of: tables.marginNotice[SingletonKey()]) ?? end(of: tables.stopNotice[SingletonKey()])
  }

  /// When the first announced setting that changes margins applies (GOV-2).
  public var riskNoticeEnd: Timestamp? {
    tables.amendments[SingletonKey()]?.announced.first { $0.setting.changesMargin }?.from
  }

  /// The era that the records give. It takes three look-ups, so the parts that have the marks read the copy there.
  public var era: Era {
    let key = SingletonKey()
    return Era(
      rules: rules, hasMarginFloor: hasBegun(tables.marginNotice[key], isInRules: rules.marginsBetweenScenarios),
      checksSolvency: hasBegun(tables.stopNotice[key], isInRules: rules.curesAtStopLevel && rules.hasOneSolvencyCheck),
      protectsBystanders: hasBegun(tables.bystanderRules[key], isInRules: rules.protectsBystanders))
  }

  public var runningNotices: RunningNotices {
    RunningNotices(
      ofFloor: tables.marginNotice[SingletonKey()]?.isOver == false,
      ofStopLevel: tables.stopNotice[SingletonKey()]?.isOver == false)
  }

  /// Whether the rules have a floor whose notice has yet to begin or to end.
  public var awaitsFloorNotice: Bool {
    rules.marginsBetweenScenarios && tables.marginNotice[SingletonKey()]?.isOver != true
  }

  /// The same for the stop level.
  public var awaitsStopNotice: Bool { rules.curesAtStopLevel && tables.stopNotice[SingletonKey()]?.isOver != true }

  /// Begins or ends the floor's notice if that is due, and returns whether it did. A needless notice is over at once.
  public mutating func advanceFloorNotice(at now: Timestamp, isNeedless: Bool) -> Bool {
    guard let record = notice(after: tables.marginNotice[SingletonKey()], at: now, isNeedless: isNeedless) else {
      return false
    }
    tables.marginNotice.put(record, for: SingletonKey())
    return true
  }

  /// The same for the stop level.
  public mutating func advanceStopNotice(at now: Timestamp, isNeedless: Bool) -> Bool {
    guard let record = notice(after: tables.stopNotice[SingletonKey()], at: now, isNeedless: isNeedless) else {
      return false
    }
    tables.stopNotice.put(record, for: SingletonKey())
    return true
  }

  /// Whether the protocol version has the risk rules of version 5, and their beginning is not recorded yet.
  public var awaitsBystanderRules: Bool { rules.protectsBystanders && tables.bystanderRules.count == 0 }

  public mutating func beginBystanderRules(at now: Timestamp) {
    tables.bystanderRules.put(MarginNoticeRecord(began: now, isOver: true), for: SingletonKey())
  }

  /// Moves the end of every running notice, because nobody could act during `span` (PERIOD-3).
  public mutating func prolongNotices(by span: Timestamp) {
    let key = SingletonKey()
    if tables.amendments[key]?.announced.isEmpty == false { tables.amendments.update(key) { $0.postpone(by: span) } }
    if tables.marginNotice[key]?.isOver == false { tables.marginNotice.update(key) { $0.pause(for: span) } }
    if tables.stopNotice[key]?.isOver == false { tables.stopNotice.update(key) { $0.pause(for: span) } }
  }

  private func end(of notice: MarginNoticeRecord?) -> Timestamp? {
    guard let notice, !notice.isOver else { return nil }
    let length = parameter(.marginNoticeSeconds).multiplied(by: Duration64.second) ?? 0
    return notice.began.saturatingAdding(length)
  }

  /// The record that replaces `known`, or nil while that notice is still running.
  private func notice(after known: MarginNoticeRecord?, at now: Timestamp, isNeedless: Bool) -> MarginNoticeRecord? {
    let isOver = end(of: known).map { $0 <= now } ?? isNeedless
    guard isOver || known == nil else { return nil }
    return MarginNoticeRecord(began: known?.began ?? now, isOver: isOver)
  }

  private func hasBegun(_ notice: MarginNoticeRecord?, isInRules: Bool) -> Bool {
    if notice != nil { return true }
    // A chain that is founded with a rule needs no notice. It gets its record in block 1 (VER-7).
    let isFounding = governance.protocolState.versionRecord?.since == 0
    return isInRules && isFounding
  }
}
