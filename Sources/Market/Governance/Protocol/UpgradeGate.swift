// Chooses the block in which a timed upgrade activates (UPGRADE-2 and UPGRADE-3 of docs/spec/protocol/validators.md).
//
// The activation block has to be known a little in advance: an outdated node stops in front of it, and no batch of sealed orders
// may close just before it. So an upgrade that is due first gets a height a few blocks ahead. Each of those blocks checks again,
// and calls the activation off if the upgrade is no longer due.
//
// Only recent declarations choose a block. A validator that has declared the version and then died would otherwise complete the
// quorum, and the chain would halt when the outdated nodes stop.

public import Ledger
public import Primitives
import Wire

/// Holds the versions that validators say their nodes run, and the activation block once it is chosen.
public struct UpgradeGate: StateTables {
  private struct Declaration: TableRecord {
    let version: ProtocolVersion
    let time: Timestamp

    init(version: ProtocolVersion, at time: Timestamp) {
      self.version = version
      self.time = time
    }

    func encode(to writer: inout WireWriter) {
      writer.write(version)
      writer.write(time)
    }

    init(from reader: inout WireReader) throws(WireError) {
      version = try reader.read()
      time = try reader.read()
    }
  }

  /// By identity key. Only a version after the one in force has a record.
  private var declarations: Table<HealthKey, Declaration> = Table(id: GovernanceTable.declaredVersions, since: 7)
  private var chosen: Table<SingletonKey, Upgrade> = Table(id: GovernanceTable.activationBlock, limit: 1, since: 7)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&declarations), visitor.list(&chosen))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  /// The timed upgrade that is due, with its activation block.
  var upgrade: Upgrade? { chosen[SingletonKey()] }

  /// The version that a validator has declared, if that is later than the one in force.
  func declaredVersion(of identity: PublicKey) -> ProtocolVersion? { declarations[HealthKey(identity)]?.version }

  /// Whether a validator has declared `target` or a later version. With `recentAt`, it must have done so shortly before that time.
  public func hasDeclared(_ target: ProtocolVersion, _ identity: PublicKey, recentAt time: Timestamp?) -> Bool {
    guard let declaration = declarations[HealthKey(identity)], declaredVersion(of: identity) ?? 0 >= target else {
      return false
    }
    return time.map { $0 <= declaration.time.saturatingAdding(GovernanceLimits.declarationAgeMax) } ?? true
  }

  /// Replaces what the validator has declared before, so a lower version takes that back.
  mutating func declare(
    _ newest: ProtocolVersion, for identity: PublicKey, under present: ProtocolVersion, at time: Timestamp
  ) {
    if newest > present {
      declarations.put(Declaration(version: newest, at: time), for: HealthKey(identity))
    } else {
      declarations.remove(HealthKey(identity))
    }
  }

  /// Last of a block. `successors` are the validators after the change that is under way, and the present ones without one.
  mutating func endBlock(
    awaiting decided: TimedUpgrade?, committee: Members, successors: Members, in context: GovernanceContext
  ) {
    // Nodes stop repeating their declarations once the block is chosen.
    let recentAt = upgrade == nil ? context.time : nil
    guard let decided, context.time >= decided.time || Mutant.has(.upgradeIgnoresTime),
      [committee, successors].allSatisfy({ isReady($0, for: decided.version, recentAt: recentAt) })
    else {
      chosen.remove(SingletonKey())
      return
    }
    guard upgrade == nil else { return }
    let from = context.height.saturatingAdding(GovernanceLimits.activationNotice(faults: committee.f))
    chosen.put(Upgrade(version: decided.version, from: from), for: SingletonKey())
  }

  private func isReady(_ members: Members, for target: ProtocolVersion, recentAt time: Timestamp?) -> Bool {
    let ready = members.validators.count { hasDeclared(target, $0.key, recentAt: time) }
    return ready >= members.quorum || Mutant.has(.upgradeIgnoresReadiness)
  }

  /// Forgets the declarations of those who have left, and of versions that are in force by now.
  mutating func keepDeclarations(of committee: Members, beyond present: ProtocolVersion) {
    guard declarations.count > 0 else { return }
    for owner in declarations.sortedKeys()
    where committee.place(of: owner.key) == nil || declaredVersion(of: owner.key) ?? 0 <= present {
      declarations.remove(owner)
    }
  }

  mutating func removeAll() {
    for owner in declarations.sortedKeys() { declarations.remove(owner) }
    chosen.remove(SingletonKey())
  }
}
