// The checks of files that `start`, `start --check` and `doctor` share, so that all three say the same.

import Execution
import Glibc
public import Ledger
public import Platform
import Primitives
public import ServiceKit
import Storage

extension NodeSetup {
  /// About files that do not keep the node from running, and should be put right all the same.
  public var pathWarnings: [String] {
    let ofTrust = (try? TrustSources(self))?.warnings ?? []
    let unusedModel =
      configuration.consensus.tuningModel.isEmpty
      ? [] : ["consensus.tuning_model has no effect, because tuning needs no model: remove that line"]
    let ofFiles =
      (isCheckedForService ? [] : NodePaths(configuration).warnings()) + unusedModel
      + (foreignFiles + unreadableOptionalInputs).map(\.text)
    return ofFiles + ofTrust
  }

  /// Under `sudo`: a file that the node's unit needs for its start, and cannot read.
  public var unreadableInput: PathProblem? {
    guard serviceLayout != nil else { return nil }
    return ServiceReader.node?.problem(reading: [FilePaths.absolute(configurationPath), configuration.node.genesis])
  }

  /// Under `sudo`: files that the units cannot read, and that the node starts without.
  public var unreadableOptionalInputs: [PathProblem] {
    guard let feeder = serviceLayout?.feeder, let problem = ServiceReader.feeder?.problem(reading: [feeder]) else {
      return []
    }
    return [problem]
  }

  /// The node's files that its user cannot use, including those that it can start without.
  public var foreignFiles: [PathProblem] {
    PathProblem.foreignFiles(
      named: ["ledger", "probes", UptimeWatch.fileName, SecretsFile.name, "rotation"], in: configuration.node.home)
  }

  /// Throws if the node could not use its home or its socket.
  public func checkPaths() throws(ConfigurationError) {
    if let problem = homeProblem { throw refusal("node", "home", problem.text) }
    if let problem = socketProblem { throw refusal("api", "socket", problem.text) }
  }

  public var homeProblem: PathProblem? { asNodeUser { NodePaths(configuration).homeProblem() } }

  public var socketProblem: PathProblem? {
    asNodeUser { NodePaths(configuration).socketProblem(isDirectoryProvided: isCheckedForService) }
  }

  /// Throws what `start` would if the home is that of another node or chain. Damage is left to `start`, which can repair it.
  func checkHomeIsOwn(identity: PublicKey) throws(StoreError) {
    let ledger: String = configuration.node.home + "/ledger"
    do throws(StoreError) {
      try DiskWatch.during(.init("the opening of the ledger", in: ledger)) { () throws(StoreError) in
        try NodeHome.openLedger(ledger, chain: genesis.chain).store.close()
      }
    } catch {
      if error.kind == .otherChain { throw namingGenesis(in: error) }
    }
    try Journal.checkOwner(path: journalPath, owner: NodeHome.journalOwner(identity))
  }

  /// A damaged genesis file reads as that of another chain, so an error about the ledger's chain names both files.
  public func namingGenesis(in error: StoreError) -> StoreError {
    guard error.kind == .otherChain, error.message.contains(LMDBStore.fileName) else { return error }
    return StoreError(
      .otherChain, error.message,
      advice: "Compare \(configuration.node.genesis) with the network's genesis, or give each chain its own directory.")
  }

  /// Only a unit can start this node, and this process runs outside it.
  private var isCheckedForService: Bool {
    configuration.identity.key.hasPrefix(SecretSource.credentialPrefix) && getenv("CREDENTIALS_DIRECTORY") == nil
  }

  /// That of the shipped unit which starts this node, while this process runs outside it.
  private var serviceLayout: ServiceLayout? {
    isCheckedForService ? ServiceLayout(configuration: configurationPath) : nil
  }

  /// Root looks at a unit's files as the unit's user does.
  private func asNodeUser(_ body: () -> PathProblem?) -> PathProblem? {
    DiskWatch.during(.init("the check of the paths", in: configuration.node.home)) {
      isCheckedForService ? FileAccess.asOwner(of: configuration.node.home, body) : body()
    }
  }
}
