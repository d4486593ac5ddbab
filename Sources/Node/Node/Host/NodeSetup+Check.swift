public import APIModel
import Execution
import Platform
import Primitives
import Replica
import Sodium
// `start --check`: everything that can be wrong with a node before it runs, without touching what it keeps.

/// A node that can start.
public struct NodeCheck: Codable, Sendable, CustomStringConvertible {
  public var chainId: String
  /// Of the network.
  public var name: String
  /// As the configuration says it: validator | observer
  public var role: String
  /// Place among the validators, as far as the ledger tells; null for who is none, or none yet.
  @Nullable public var index: Int?
  public var validators: Int
  public var home: String
  /// A validator without one has to be made by `novation init` first.
  public var hasJournal: Bool
  /// An upgrade of the protocol ahead that this program is too old for; null for none.
  @Nullable public var warning: String?

  /// One line.
  public var description: String {
    let isValidator = role == "validator"
    let place =
      index.map { "validator \($0) of \(validators)" }
      ?? (isValidator ? "observer until added as a validator" : "observer")
    let journal = hasJournal || !isValidator ? "" : " has no journal yet; see `novation init`"
    let line = "fine: \(place) of chain \(chainId) (\(name)), home \(home)\(journal)"
    return line + (warning.map { "; but \($0)" } ?? "")
  }
}

extension NodeSetup {
  /// What the node is, or an error about what keeps it from starting.
  public func check() throws -> NodeCheck {
    _ = try ThreadLayout.forThisProcess()
    try DescriptorBudget(configuration).check()
    if let problem = unreadableInput { throw NodeError(problem.text) }
    let identity = try loadIdentity()
    try checkPaths()
    try checkHomeIsOwn(identity: identity.publicKey)
    _ = try TrustSources(self)
    let socketGroup = configuration.api.socketGroup
    guard socketGroup.isEmpty || SystemAccounts.group(socketGroup) != nil else {
      throw refusal("api", "socket_group", SystemAccounts.missingGroup(socketGroup))
    }
    try APISocket.check(configuration.api.socket, ledger: configuration.node.home + "/ledger", chain: genesis.chain)
    try checkMapSize(ledger: configuration.node.home + "/ledger")
    let (known, ahead) = (knownValidators(), knownUpgrade)
    let index = try validatorIndex(of: identity.publicKey, known)
    _ = try networkConfiguration(identity: identity, known)
    if let ahead, ahead.isDue { throw NodeError(ahead.advice) }
    return NodeCheck(
      chainId: genesis.chain.hex, name: genesis.name, role: configuration.node.role.rawValue,
      index: index, validators: known.members.count, home: configuration.node.home,
      hasJournal: FileAccess.exists(journalPath),
      warning: ahead?.advice)
  }

  /// Whether a damaged ledger is put aside and fetched from the peers.
  public var fetchesAnew: Bool { configuration.ledger.onDamage == .resync && genesis.isFetchable }

  /// V14: as far as the ledger of a stopped node tells.
  public var knownUpgrade: KnownUpgrade? {
    KnownUpgrade.beyond(newestVersion, ledger: configuration.node.home + "/ledger", chain: genesis.chain)
  }
}
