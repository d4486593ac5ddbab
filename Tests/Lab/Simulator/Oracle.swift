// The rulebook's second, naive implementation as judge of what the network cleared: it gets the transactions of every final
// block, as an honest node stores them, and must come to the same outcomes, events and tables.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Reference
import Replica
import SealQueue
import Sodium
import Threshold
import Wire

extension SimulationOptions {
  /// A network that was founded before the model's oldest version is left to the other checkers, also after its upgrades.
  var consultsModel: Bool { hasOracle && version >= Model.oldestVersion }
}

struct Oracle {
  private var model: Model
  private let chain: Digest
  private let scheme: SignatureScheme
  private var height: Height = 0
  /// What the engine made of final blocks that nobody has stored yet.
  private var results: [Height: (executed: ExecutedBlock, rules: ProtocolRules, leader: PublicKey)] = [:]
  /// The committee of the newest block. The model knows no changes of validators, so only an upgrade replaces it.
  private var committee: Committee
  private(set) var transactions: UInt64 = 0
  /// SEAL-8: the transactions of waiting blocks, and how many bytes each lane has among them.
  private var held: [TransactionInput] = []
  private var heldBytes: [ValidatorIndex: Int] = [:]

  init(_ genesis: Genesis, scheme: SignatureScheme) {
    model = Model(
      genesis: genesis.market, chain: genesis.chain, version: genesis.version, parameters: genesis.parameters)
    chain = genesis.chain
    committee = Committee(
      chain: chain, epoch: 0, keys: genesis.market.validators, protocolRules: ProtocolRules(version: genesis.version))
    self.scheme = scheme
  }

  /// The first honest node to have this block, and the rules of the committee that ordered it.
  mutating func sees(_ block: FinalizedBlock, under rules: ProtocolRules) {
    if block.header.epoch != committee.epoch {
      committee = Committee(chain: chain, epoch: block.header.epoch, keys: committee.keys, protocolRules: rules)
    }
    let leader: PublicKey = committee.keys[Int(committee.proposer(of: block.header))]
    results[block.header.height] = (block.executed, rules, leader)
  }

  /// What an honest node is about to store. The first disagreement.
  mutating func judge(_ commit: LedgerCommit) -> String? {
    for block in commit.blocks where block.height == height + 1 {
      height = block.height
      if let fault = judge(block) { return "height \(height): \(fault)" }
    }
    return nil
  }

  private mutating func judge(_ block: StoredBlock) -> String? {
    guard let (executed, rules, leader) = results.removeValue(forKey: block.height) else {
      return "stored before it was final"
    }
    let isWaiting: Bool = executed.barrier?.decision == .wait
    var inputs: [TransactionInput] = []
    if !isWaiting { (inputs, held, heldBytes) = (held, [], [:]) }
    for bytes in block.batches {
      guard let batch = try? WireReader.decode(LaneBatch.self, from: bytes) else { return "a batch does not decode" }
      for transaction in batch.transactions where !KeyMessageEnvelope.isOne(transaction) {
        if ProbeMarker.isOne(transaction, under: rules) || BundleEntry.isOne(transaction, under: rules) { continue }
        let input: TransactionInput = TransactionCheck.run(transaction, chain: chain, scheme: scheme, rules: rules)
        if !isWaiting || !input.signatureValid {
          inputs.append(input)
        } else if heldBytes[batch.lane, default: 0] + transaction.count <= BarrierChecker.heldBytesMax {
          heldBytes[batch.lane, default: 0] += transaction.count
          held.append(input)
        }
      }
    }
    transactions += UInt64(inputs.count)
    let input = BlockInput(
      height: block.height, timestamp: block.timestamp, transactions: inputs, leader: leader, sealing: executed.sealing,
      detectsOutages: true)
    let outcomes = model.apply(input)
    return model.difference(outcomes, from: executed.result)
  }

  /// A node's tables, if it stands where the model does.
  func difference(from engine: inout ClearingHouse, at height: Height) -> String? {
    height == self.height ? model.difference(from: &engine) : nil
  }
}
