// The records with which the risk rules of a newer version begin, and the era that follows from them.
//
// Version 3 brought a margin floor (MARGIN-5), version 4 the stop level (STOP-9), and version 6 a margin for the shapes of
// smiles (MARGIN-9). On a chain that upgrades, each applies to the initial margin at once, and can cause a margin call
// only after a notice. Versions 5 and 7 raise no margin, and record only when their rules begin (STOP-14).
//
// The era follows a record and not the version, because the activating block may be waiting for a batch of sealed
// orders, and that batch must execute under the rules of its close.

public import ClearingModel
import Governance
import Ledger
public import Primitives

extension Rulebook {
  /// The era that the records give. It takes five look-ups, so the parts that have the marks read the copy there.
  public var era: Era {
    let key = SingletonKey()
    return Era(
      rules: rules, hasMarginFloor: hasBegun(tables.marginNotice[key], isInRules: rules.marginsBetweenScenarios),
      checksSolvency: hasBegun(tables.stopNotice[key], isInRules: rules.curesAtStopLevel && rules.hasOneSolvencyCheck),
      protectsBystanders: tables.bystanderRules[key]?.isOver ?? isFounded(with: rules.protectsBystanders),
      keepsOutcomes: hasBegun(tables.smileNotice[key], isInRules: rules.includes(tables.smileNotice.since)),
      hasExitRules: hasBegun(tables.exitRules[key], isInRules: rules.includes(tables.exitRules.since)))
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

  /// Whether the protocol version has the risk rules of version 6, and their notice has yet to begin or to end.
  public var awaitsSmileNotice: Bool {
    rules.includes(tables.smileNotice.since) && tables.smileNotice[SingletonKey()]?.isOver != true
  }

  /// Begins or ends that notice if this is due, and returns whether it did.
  public mutating func advanceSmileNotice(at now: Timestamp, isNeedless: Bool) -> Bool {
    guard let record = notice(after: tables.smileNotice[SingletonKey()], at: now, isNeedless: isNeedless) else {
      return false
    }
    tables.smileNotice.put(record, for: SingletonKey())
    return true
  }

  /// Whether the protocol version has the order rules of version 7, and their beginning is not recorded yet.
  public var awaitsExitRules: Bool { rules.includes(tables.exitRules.since) && tables.exitRules.count == 0 }

  public mutating func beginExitRules(at now: Timestamp) {
    tables.exitRules.put(MarginNoticeRecord(began: now, isOver: true), for: SingletonKey())
  }

  /// The record that replaces `known`, or nil while that notice is still running.
  private func notice(after known: MarginNoticeRecord?, at now: Timestamp, isNeedless: Bool) -> MarginNoticeRecord? {
    let isOver = end(of: known).map { $0 <= now } ?? isNeedless
    guard isOver || known == nil else { return nil }
    return MarginNoticeRecord(began: known?.began ?? now, isOver: isOver)
  }

  private func hasBegun(_ notice: MarginNoticeRecord?, isInRules: Bool) -> Bool {
    notice != nil || isFounded(with: isInRules)
  }

  /// A chain that is founded with a rule needs no notice. It gets its record in block 1 (VER-7).
  private func isFounded(with isInRules: Bool) -> Bool {
    isInRules && governance.protocolState.versionRecord?.since == 0
  }
}
