// The transactions that a devnet sends to its anchor with its own keys. Each step can be repeated after an interruption.

package import APIModel
package import Clearing
import Client
import Execution
import Platform
import Primitives
import Segments
package import Shards
package import Sodium

package struct DevnetAnchor: Sendable {
  package static let timeout: Duration = .seconds(30)
  /// Stakes for a hundred challenges.
  private static let watcherCash: Amount = 100 * ShardTerms.amountMin

  let network: Devnet
  let api: NodeAPI

  package init(_ network: Devnet, node: Int = 0) {
    self.network = network
    api = NodeAPI(socket: network.layout.socket(node))
  }

  package func document(of shard: DevnetShard) async throws -> ShardDocument {
    try await api.shard(shard.entry.chainId, timeout: Self.timeout)
  }

  /// Registers the shard, and funds and posts its validators' bonds.
  func admit(_ shard: DevnetShard, periods: ShardPeriods, progress: (String) -> Void) async throws {
    var terms: ShardTerms = try ShardTerms(genesis: GenesisFile.read(shard.network.layout.genesis))
    terms.periods = periods
    progress("registering")
    for key in try network.validatorKeys() {
      if try await api.shards(timeout: Self.timeout).shards.contains(where: { $0.id == terms.chain.hex }) { break }
      // Registering equal terms approves them.
      try await send(.register(terms), key: key, ignoring: [.alreadyVoted])
    }
    let state: ShardDocument = try await document(of: shard)
    guard state.shard.closure == nil, state.shard.signed == 0 else { return }
    progress("posting bonds")
    try await fund(network.layout.keys.load(DevnetShard.watcherKey).file.publicKey, with: Self.watcherCash)
    for key in try shard.network.validatorKeys() where !state.bonds.contains(where: { $0.key == key.publicKey.hex }) {
      try await fund(key.publicKey, with: terms.bond)
      try await send(.bond(shard: terms.chain), key: key)
    }
  }

  package func send(_ action: ShardAction, key: SigningKey, ignoring: [RejectionCode] = []) async throws {
    try await send(.port(action.request), key: key, ignoring: ignoring)
  }

  /// The custodian credits each key once: the key is the deposit's reference.
  private func fund(_ key: PublicKey, with amount: Amount) async throws {
    try await send(
      .deposit(Deposit(account: AccountID(key), amount: amount, reference: Digest(words: key.words))),
      key: Devnet.openKey(at: network.layout.keys.path(of: DevnetLayout.custodian)), ignoring: [.duplicateReference])
  }

  func send(_ action: Action, key: SigningKey, ignoring: [RejectionCode]) async throws {
    try Task.checkCancellation()
    let seconds: Int64 = Self.timeout.components.seconds
    let signed: SignedTransaction = NetworkTerms(chain: Digest(hex: network.document.chainId) ?? .zero, underlyings: [])
      .sign([action], key: key, lifetime: seconds * Duration64.second)
    let result: NodeAPI.Submission = await api.submit(
      signed.bytes, hash: signed.hash, wait: .final, timeoutSeconds: seconds, isFirstAttempt: true)
    if let failure: CommandFailure = result.failure, result.rejection.map(ignoring.contains) != true { throw failure }
  }
}
