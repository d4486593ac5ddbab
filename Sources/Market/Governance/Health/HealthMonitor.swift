// What blocks show of the validators, and what follows from it at the end of an epoch (H1 to H6, H8).

public import Ledger
public import Primitives

/// Measures the validators of the present committee and finds their faults.
public struct HealthMonitor: StateTables {
  private struct Tables: StateTables {
    var records: Table<HealthKey, HealthRecord> = Table(id: GovernanceTable.health)

    mutating func list(_ visitor: inout some TableVisitor) {
      let listed = visitor.list(busy: &records)
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  private var tables: Tables = Tables()
  /// H1: the open block says what it shows of the validators.
  private(set) var isWatched: Bool = false

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  /// Of a validator of the present committee; nil for anybody else.
  public func record(of key: PublicKey, in committee: Members) -> HealthRecord? {
    committee.place(of: key).map { _ in tables.records[HealthKey(key)] ?? HealthRecord() }
  }

  /// The faults of a present validator that count (H7).
  public func faults(of key: PublicKey, in committee: Members) -> HealthFaults {
    record(of: key, in: committee).map { counted($0, in: committee) } ?? []
  }

  /// H7: of some faults, those that Q validators do not have.
  private func counted(_ record: HealthRecord, in committee: Members) -> HealthFaults {
    var counted: HealthFaults = []
    for (fault, _) in HealthFaults.all where record.faults.intersection(HealthRules.counting).contains(fault) {
      let free: Int = committee.validators.count { tables.records[HealthKey($0.key)]?.faults.contains(fault) != true }
      if free >= committee.quorum { counted.insert(fault) }
    }
    return counted
  }

  // MARK: Measuring

  /// H1: before anything else of a block, while the committee is the one that ordered it. Nil turns measuring off for the block.
  mutating func watch(_ conduct: BlockConduct?, of committee: Members) {
    isWatched = conduct != nil
    guard let conduct else { return }
    update(conduct.leader, of: committee) { $0.count(\.led) }
    for leader in conduct.skipped { update(leader, of: committee) { $0.count(\.missed) } }
    for lane in conduct.spoke where committee.validators.indices.contains(Int(lane)) {
      guard tables.records[HealthKey(committee.validators[Int(lane)].key)]?.spoke != true else { continue }
      update(lane, of: committee) { $0.spoke = true }
    }
  }

  private mutating func update(_ place: ValidatorIndex, of committee: Members, _ change: (inout HealthRecord) -> Void) {
    guard committee.validators.indices.contains(Int(place)) else { return }
    let key: HealthKey = HealthKey(committee.validators[Int(place)].key)
    var record: HealthRecord = tables.records[key] ?? HealthRecord()
    change(&record)
    tables.records.put(record, for: key)
  }

  /// H6: a round of an index is complete.
  mutating func judgeObservations(_ round: IndexRound, of committee: Members) {
    guard isWatched else { return }
    let room: Int128 = Int128(round.median) * Int128(HealthRules.farPerMillion)
    for (place, said) in round.observations.enumerated() {
      update(ValidatorIndex(truncatingIfNeeded: place), of: committee) { record in
        record.count(\.rounds)
        guard let said, said.isRecent(in: round.number) else { return record.count(\.absent) }
        let distance: Int128 = Int128(said.price) - Int128(round.median)
        if (distance < 0 ? -distance : distance) * 1_000_000 > room { record.count(\.far) }
      }
    }
  }

  /// H4: adds to what the signer has said in this epoch.
  mutating func report(
    _ report: LatenessReport, by sender: ActionSender, in committee: Members
  ) throws(GovernanceError) {
    let place: ValidatorIndex = try committee.authorize(sender)
    guard report.committee == committee.number, !report.late.isEmpty, report.late.count <= committee.validators.count,
      !report.late.contains(place), zip(report.late, report.late.dropFirst()).allSatisfy({ $0 < $1 }),
      report.late.allSatisfy({ committee.validators.indices.contains(Int($0)) })
    else { throw .badReport }
    for late in report.late {
      update(late, of: committee) { record in
        guard !record.reporters.contains(place) else { return }
        record.reporters.append(place)
        record.reporters.sort()
      }
    }
  }

  // MARK: Judging

  /// H2: last of a block that ends an epoch.
  mutating func endEpoch(of committee: Members) {
    invariant(isWatched, "an epoch was judged in a block that was not measured")
    for validator in committee.validators {
      let before: HealthRecord = tables.records[HealthKey(validator.key)] ?? HealthRecord()
      var record: HealthRecord = before
      record.endEpoch(f: committee.f, quorum: committee.quorum)
      if record != before { tables.records.put(record, for: HealthKey(validator.key)) }
    }
  }

  /// Those with a fault that counts. The one with the most comes first; then who missed more views, then who comes first in the
  /// committee.
  func faultyValidators(of committee: Members) -> [Validator] {
    var faulty: [(place: Int, faults: Int, missed: UInt32)] = []
    for (place, validator) in committee.validators.enumerated() {
      guard let record = tables.records[HealthKey(validator.key)] else { continue }
      let faults: Int = counted(record, in: committee).rawValue.nonzeroBitCount
      if faults > 0 { faulty.append((place, faults, record.missed)) }
    }
    return faulty.sorted { ($1.faults, $1.missed, $0.place) < ($0.faults, $0.missed, $1.place) }
      .map { committee.validators[$0.place] }
  }

  // MARK: Committee changes

  /// CHANGE-7: a change can take the place of the resharing in which every validator speaks, and a newcomer may have no lane before
  /// the epoch ends. So nobody falls silent in this epoch. One that is silent already has to speak.
  mutating func excuseSilence(in committee: Members) {
    for (place, validator) in committee.validators.enumerated() {
      let record = tables.records[HealthKey(validator.key)] ?? HealthRecord()
      guard !record.spoke, !record.faults.contains(.silent) else { continue }
      update(ValidatorIndex(truncatingIfNeeded: place), of: committee) { $0.spoke = true }
    }
  }

  /// CHANGE-7: reports of lateness name places, which mean other validators in another committee.
  mutating func forgetReports() {
    for key in tables.records.sortedKeys() where tables.records[key]?.reporters.isEmpty == false {
      tables.records.update(key) { $0.reporters = [] }
    }
  }

  /// H9: a new validator carries over how often it was put on standby.
  mutating func admit(_ key: PublicKey, removals: UInt32) {
    guard removals > 0 else { return }
    var record: HealthRecord = HealthRecord()
    record.removals = removals
    tables.records.put(record, for: HealthKey(key))
  }

  /// Forgets a validator that has left, and returns how often it was put on standby before.
  mutating func remove(_ key: PublicKey) -> UInt32 { tables.records.remove(HealthKey(key))?.removals ?? 0 }

  mutating func removeAll() {
    for key in tables.records.sortedKeys() { tables.records.remove(key) }
  }
}
