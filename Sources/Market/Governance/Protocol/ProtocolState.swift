// The protocol version in force, the versions before it, and the network parameters (rules V10 to V14, VER-6 to VER-8).
//
// Here a version is data that is stored, compared and activated. What a version means is in `ProtocolRules`.

public import Ledger
public import Primitives

/// Applies approved upgrades and parameter changes, and migrates the state in the first block of a version.
public struct ProtocolState: StateTables {
  private struct Tables: StateTables {
    var versions: Table<SingletonKey, VersionRecord> = Table(id: GovernanceTable.versions, limit: 1)
    var activations: Table<VersionKey, ActivationRecord> = Table(id: GovernanceTable.activations, since: 2)
    var parameters: Table<Parameter, ParameterRecord> = Table(id: GovernanceTable.parameters, since: 2)

    mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (visitor.list(&versions), visitor.list(&activations), visitor.list(&parameters))
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  private var tables: Tables = Tables()
  /// VER-8: where the genesis differs from the parameters' initial values.
  private let initialParameters: [ParameterValue]
  /// VER-1: of the open block, or of the last one. Derived from the tables.
  public private(set) var rules: ProtocolRules = ProtocolRules(version: 1)

  init(initialParameters: [ParameterValue]) { self.initialParameters = initialParameters }

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  /// Nil under version 1.
  public var versionRecord: VersionRecord? { tables.versions[SingletonKey()] }

  /// The versions after 1 that this chain has run, oldest first.
  public var activations: [(version: ProtocolVersion, record: ActivationRecord)] {
    var found: [(version: ProtocolVersion, record: ActivationRecord)] = []
    tables.activations.forEach { key, _, record in found.append((key.version, record)) }
    return found.sorted { $0.version < $1.version }
  }

  /// VER-6: the version under which a present or past committee signed.
  public func version(ofCommittee number: Epoch) -> ProtocolVersion {
    activations.last { $0.record.committee <= number }?.version ?? 1
  }

  /// The version in force, or else the decided upgrade, if it is later than `newest` (V14).
  func upgrade(beyond newest: ProtocolVersion, decided: Upgrade?) -> Upgrade? {
    if let record = versionRecord, record.version > newest {
      return Upgrade(version: record.version, from: record.since)
    }
    return decided.flatMap { $0.version > newest ? $0 : nil }
  }

  /// The present value. Before the migration has stored the parameter, the value that it will store.
  public func value(of parameter: Parameter) -> Int64 {
    tables.parameters[parameter]?.value ?? initialParameters.first { $0.parameter == parameter }?.value
      ?? parameter.terms.initial
  }

  /// Nil until the migration has stored the parameter.
  public func record(of parameter: Parameter) -> ParameterRecord? { tables.parameters[parameter] }

  /// V10: of genesis.
  mutating func found(_ version: ProtocolVersion) {
    rules = ProtocolRules(version: version)
    if version > 1 { tables.versions.put(VersionRecord(version: version, since: 0), for: SingletonKey()) }
  }

  mutating func load(_ record: VersionRecord) { tables.versions.load(record, for: SingletonKey()) }

  mutating func rebuild() { rules = ProtocolRules(version: versionRecord?.version ?? 1) }

  /// First of a block. True if the block activates another version.
  mutating func stepVersion(to decided: Upgrade?, _ changes: inout ChangeQueue, at height: Height) -> Bool {
    guard !changes.isEmpty else { return false }
    let former: ProtocolRules = rules
    if let upgrade = decided, upgrade.from <= height {
      tables.versions.put(VersionRecord(version: upgrade.version, since: height), for: SingletonKey())
      rules = ProtocolRules(version: upgrade.version)
    }
    for (id, record) in changes.all {
      guard let version = record.change.targetVersion else { continue }
      let lapse: Height? = record.change.upgrade?.lapse(proposedAt: record.proposedAt)
      let isLate: Bool = record.approvedAt == nil && lapse.map { $0 <= height } == true
      if isLate || version <= rules.version { changes.drop(id) }
    }
    invariant((changes.upgrade?.version ?? .max) >= rules.version, "a downgrade is pending")
    return rules != former
  }

  /// True in the first block of a version: the activation block, or the first block of a chain that was founded at that version.
  var needsMigration: Bool {
    guard rules.includes(tables.activations.since) else { return false }
    return !tables.activations.contains(VersionKey(rules.version))
  }

  /// `committee` is the first committee that runs the version.
  mutating func migrate(committee: Epoch, at height: Height) {
    invariant(needsMigration, "a version was migrated twice")
    tables.activations.put(ActivationRecord(height: height, committee: committee), for: VersionKey(rules.version))
    for new in Parameter.allCases where rules.includes(new.terms.since) && !tables.parameters.contains(new) {
      let record: ParameterRecord = ParameterRecord(value: value(of: new), since: height)
      tables.parameters.put(record, for: new)
    }
  }

  /// VER-8: at the start of a block, the changes that earlier blocks approved take effect. A parameter has at most one.
  mutating func stepParameters(_ changes: inout ChangeQueue, at height: Height) {
    guard !changes.isEmpty else { return }
    for (id, record) in changes.all where record.approvedAt != nil {
      guard case .parameter(let new) = record.change else { continue }
      tables.parameters.put(ParameterRecord(value: new.value, since: height), for: new.parameter)
      changes.drop(id)
    }
  }
}

extension ValidatorChange {
  /// Whether it is an upgrade to the version after `present`. An upgrade can skip none (V11).
  func follows(_ present: ProtocolVersion) -> Bool { targetVersion == present &+ 1 }
}
