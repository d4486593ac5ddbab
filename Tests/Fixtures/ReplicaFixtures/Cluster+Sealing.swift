// Networks with sealing turned on, and ways to keep a batch locked.

import Clearing
import CommitteeKey
import Consensus
import Execution
import Gossip
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import SealQueue
import Sodium
import Testing
import Wire

extension Cluster {
  /// An idle network whose sealing key is in every ledger. By default no epoch ends during a test.
  static func withSealingKey(
    validators: Int = 4, epochBlocks: UInt64 = 2_000, observers: Int = 0,
    version: ProtocolVersion = newestProtocolVersion
  ) throws -> Cluster {
    let cluster = Cluster(
      validators: validators, epochBlocks: epochBlocks, version: version, parameters: [ParameterValue(.sealing, 1)])
    for _ in 0..<observers { cluster.addObserver() }
    try #require(cluster.run(for: 60 * Duration64.second) { cluster.activeSealingKey != nil })
    cluster.run(for: 5 * Duration64.second)
    cluster.runToJustAfterABlock()
    return cluster
  }

  var activeSealingKey: ThresholdKey? { nodes[0].replica?.inPlace(\.system.finalSealingKeys.active) }

  func runToJustAfterABlock() {
    let height = heights[0]
    run(for: 2 * Duration64.second) { heights[0] > height }
    run(for: 50 * Duration64.millisecond)
  }

  /// A sealed cancel of all the trader's orders.
  func envelope(_ trader: UInt8 = 100, lifetime: Int64 = 5 * Duration64.second) throws -> [UInt8] {
    let plain = Transaction(
      chain: genesis.chain, signer: Self.key(trader), nonce: Nonce.make(time: moment.wall, random: random.next()),
      expiry: moment.wall + lifetime, actions: [.cancel(.all)])
    var sealed = try plain.sealed(
      to: try #require(activeSealingKey).publicKey, seed: SecretBytes(copying: [UInt8](repeating: 7, count: 32)))
    sealed.signature = Signer.standIn(sealed.signer).sign(sealed.signingBytes)
    return sealed.wireBytes
  }

  func payment(_ amount: Amount = 5) -> [UInt8] {
    transaction(100, [.transfer(to: AccountID(Self.key(101)), amount: amount)])
  }

  /// A validly signed envelope with a worthless payload.
  func bulkyTransaction(payloadBytes: Int = 127_000) -> [UInt8] {
    transaction(102, [.sealed(Envelope(key: .zero, payload: [UInt8](repeating: 1, count: payloadBytes)))])
  }

  func tracker(_ node: Int) -> SealingTracker? { nodes[node].replica?.inPlace(\.sealing) }

  /// A batch that has one bundle, on a network that still has a quorum.
  struct StuckLock {
    /// The validator that has released its bundle.
    let holder: Int
    /// The validator that is down and still has its share.
    let absent: Int
    /// For the envelope, at `holder`.
    let ticket: UInt64
    let envelope: [UInt8]
  }

  /// Closes a batch, and stops three validators before it is final for them. Two come back without their secrets.
  func lockWithOneBundle() throws -> StuckLock {
    let sealed = try envelope()
    let holder = 0
    let ticket = submit(sealed, to: holder)
    for node in 1..<4 { nodes[node].isJournalStuck = true }
    try #require(run(for: Duration64.second) { tracker(holder)?.isLocked == true })
    for node in 1..<4 {
      try #require(tracker(node)?.isLocked == false)
      crash(node)
      nodes[node].isJournalStuck = false
    }
    for node in 1...2 {
      nodes[node].secrets = nil
      start(node)
    }
    try #require(run(for: 5 * Duration64.second) { (0...2).allSatisfy { tracker($0)?.status?.bundlesMissing == 1 } })
    return StuckLock(holder: holder, absent: 3, ticket: ticket, envelope: sealed)
  }

  /// The share bundles that a node has sealed into its lane since its journal began.
  func bundles(journaledBy node: Int) -> [BundleEntry] {
    let own = nodes[node].replica?.inPlace(\.index)
    return nodes[node].journal.flatMap { record -> [BundleEntry] in
      guard case .lane(.batch(let batch)) = record, batch.lane == own else { return [] }
      return batch.transactions.compactMap { try? WireReader.decode(BundleEntry.self, from: $0) }
    }
  }
}
