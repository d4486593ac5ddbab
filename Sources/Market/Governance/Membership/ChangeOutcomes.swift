// The latest outcomes of validator changes, which every node can show after a restart or on a pruned ledger (CHANGE-6).

public import Ledger
import Primitives

/// Keeps a bounded number of outcomes, and hands each block's own to the engine, which emits them as events.
public struct ChangeOutcomes: StateTables {
  private var records: Table<ChangeKey, ChangeOutcome> = Table(id: GovernanceTable.changeOutcomes, since: 5)
  /// The height of the open block. Nil before the first one.
  private var openBlock: Height?
  /// The rules of the open block.
  private var rules: ProtocolRules = ProtocolRules(version: 1)
  /// Whether the open block may have noted an outcome. Most blocks note none, and need not search the table.
  private var hasNews: Bool = false

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(&records) }

  public subscript(id: ChangeID) -> ChangeOutcome? { records[ChangeKey(id)] }

  /// Oldest first.
  public var all: [ChangeOutcome] {
    var found: [ChangeOutcome] = []
    records.forEach { _, _, outcome in found.append(outcome) }
    return found.sorted { ($0.height, $0.id) < ($1.height, $1.id) }
  }

  mutating func beginBlock(at height: Height, under rules: ProtocolRules) {
    openBlock = height
    self.rules = rules
    hasNews = false
  }

  /// Changes of the committee have outcomes, and others only if they lapse.
  mutating func note(_ state: ChangeOutcome.State, of id: ChangeID, _ record: ChangeRecord) {
    guard rules.includes(records.since) else { return }
    guard let openBlock, record.change.isOfCommittee || state == .dropped(.lapsed) else { return }
    let outcome = ChangeOutcome(
      id, record.change, cause: record.cause, wasApproved: record.approvedAt != nil, state: state, at: openBlock)
    records.put(outcome, for: ChangeKey(id))
    hasNews = true
  }

  /// Returns the outcomes of the open block, and forgets the oldest ones. Those of approved changes have their own room, so
  /// that one validator cannot push them out by proposing and withdrawing.
  mutating func endBlock() -> [ChangeOutcome] {
    guard hasNews else { return [] }
    let outcomes = all
    for wasApproved in [true, false] {
      let surplus = outcomes.filter { $0.wasApproved == wasApproved }.dropLast(GovernanceLimits.maxOutcomes)
      for outcome in surplus { records.remove(ChangeKey(outcome.id)) }
    }
    return outcomes.filter { $0.height == openBlock }
  }
}
