// Which identity key a node uses while it rotates its key in place, and until the new key is installed.

import Execution
public import Platform
import Primitives
public import Sodium

extension NodeSetup {
  private var record: RotationRecord { RotationRecord(home: configuration.node.home) }
  private var parkedFiles: ParkedFiles { ParkedFiles(home: configuration.node.home) }

  /// The file of the key that the node uses now, its secret still sealed.
  public func loadIdentityFile() throws -> LoadedKeyFile {
    let configured = try loadConfiguredKeyFile()
    guard let plan = try rotationPlan(for: configured), configured.file.publicKey != plan.next else {
      return configured
    }
    let stage = try record.progress(of: plan)?.stage
    let key = stage == .handingOver || stage == .inForce ? plan.next : plan.former
    return key == configured.file.publicKey ? configured : try LoadedKeyFile(path: record.keyPath(of: key))
  }

  public func identityFiles() throws -> IdentityFiles { IdentityFiles(path: try loadConfiguredKeyFile().path) }

  /// The latest rotation of this node, whether or not it has ended.
  public func rotationPlan() throws -> RotationPlan? {
    // A key that comes through a pipe can be read only once.
    try record.plan() == nil ? nil : rotationPlan(for: loadConfiguredKeyFile())
  }

  /// A home that was copied for a node with another key must not lead that node to a validator's key.
  private func rotationPlan(for configured: LoadedKeyFile) throws -> RotationPlan? {
    try record.plan().flatMap { $0.keys.contains(configured.file.publicKey) ? $0 : nil }
  }

  /// Where the journal of the key in use is. A node that stopped while it changed keys has not given it the usual name yet.
  public var journalPath: String {
    let usual = NodeHome.journalPath(ledger: configuration.node.home + "/ledger")
    guard let plan = try? rotationPlan(), let key = try? loadIdentityFile().file.publicKey else { return usual }
    return parkedFiles.journalPath(of: key, beside: key == plan.next ? plan.former : plan.next)
  }

  /// Comes before the ledger is opened. It gives `identity` its own journal and shares, and clears away a rotation that is over.
  public func prepareFiles(for identity: SigningKey) throws {
    guard let plan = try rotationPlan() else { return }
    let other = identity.publicKey == plan.next ? plan.former : plan.next
    try parkedFiles.exchange(for: identity, parking: other, chain: genesis.chain)
    guard identity.publicKey == plan.next, try plan.isFinished || record.progress(of: plan)?.stage == .inForce else {
      return
    }
    parkedFiles.discard(except: nil)
    if plan.isFinished, try loadConfiguredKeyFile().file.publicKey == plan.next { record.remove() }
  }
}
