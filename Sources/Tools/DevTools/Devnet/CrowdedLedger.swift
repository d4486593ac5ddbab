// The ledgers of a devnet that begins with many accounts, so that a large state can be had without waiting for its making.
//
// The engine executes their deposits and delegations before the first block, and block 0 has the state after them. Nobody can
// derive that from the genesis: every node of the network begins with this ledger, or with a checkpoint (CKPT-1).

import Clearing
import Execution
import Ledger
import Primitives
import Sodium
import Storage

struct CrowdedLedger {
  /// Keys that may trade for each account.
  private static let delegates: UInt64 = 8
  private static let accountsAtOnce = 8_192
  /// The network is founded so long before its first block: no command of the crowd can be repeated by then.
  static let lead: Timestamp = 10 * Duration64.minute

  private let store: LMDBStore
  private let genesis: Genesis
  private var house: ClearingHouse
  private var tree: StateTree
  private var result = BlockResult()
  private var random = SeededRandom(seed: 1)
  private var commands: UInt64 = 0

  /// Writes the ledger of a network with so many accounts into a directory.
  static func make(in directory: String, genesis: Genesis, accounts: Int) throws {
    let founded = InMemoryStore()
    let state = try LedgerState(of: founded, genesis: genesis, scheme: .ed25519)
    guard var block = try founded.block(at: 0), let history = try founded.meta(LedgerMeta.history) else { return }
    let store = try LMDBStore(path: directory, chain: genesis.chain, opening: .new)
    defer { store.close() }
    var changes: [RecordChange] = []
    try founded.records { table, key, value in
      changes.append(RecordChange(table: table, key: key, value: value))
      return true
    }
    try store.commit(LedgerCommit(changes: changes))
    var ledger = CrowdedLedger(store: store, genesis: genesis, house: state.clearing, tree: state.tree)
    try ledger.fill(accounts)
    block.stateRoot = ledger.tree.root
    try store.commit(LedgerCommit(blocks: [block], meta: [LedgerMeta.history: history]))
  }

  private init(store: LMDBStore, genesis: Genesis, house: ClearingHouse, tree: StateTree) {
    (self.store, self.genesis, self.house, self.tree) = (store, genesis, house, tree)
  }

  private mutating func fill(_ accounts: Int) throws {
    for first in stride(from: 0, to: accounts, by: Self.accountsAtOnce) {
      let some = (first..<min(accounts, first + Self.accountsAtOnce)).map { number in
        // Ascending, and spread as evenly as keys are.
        let place = UInt64.max / UInt64(accounts + 2) * UInt64(number + 1)
        return PublicKey(words: (place, random.next(), random.next(), random.next()))
      }
      let deposits = some.map { key in
        Action.deposit(
          Deposit(
            account: AccountID(key), amount: 1_000_000_000,
            reference: Digest(words: (key.words.0, random.next(), random.next(), random.next()))))
      }
      try execute(
        stride(from: 0, to: deposits.count, by: Limits.maxActions).map { start in
          command(genesis.market.custodian, Array(deposits[start..<min(deposits.count, start + Limits.maxActions)]))
        }, at: genesis.market.time)
      try execute(
        some.map { key in
          command(
            key,
            (0..<Self.delegates).map { _ in
              let delegate = PublicKey(words: (random.next(), random.next(), random.next(), random.next()))
              return .delegate(Delegation(key: delegate, scope: .trade, until: ordinalLimit - 1))
            })
        }, at: genesis.market.time)
    }
    try execute([], at: genesis.market.time + Self.lead / 2)
  }

  private mutating func command(_ signer: PublicKey, _ actions: [Action]) -> TransactionInput {
    commands += 1
    let time = genesis.market.time
    let transaction = Transaction(
      chain: genesis.chain, signer: signer, nonce: Nonce.make(time: time, random: commands), expiry: time,
      actions: actions)
    return TransactionInput(hash: Digest(words: (commands, 0, 0, 0)), transaction: transaction, signatureValid: true)
  }

  private mutating func execute(_ inputs: [TransactionInput], at time: Timestamp) throws {
    house.apply(BlockInput(height: 0, timestamp: time, transactions: inputs), into: &result)
    house.releaseBlock()
    guard result.outcomes.allSatisfy({ $0.status == .executed }) else {
      throw DevnetError("cannot create the devnet's accounts: \(result.outcomes.last.map { "\($0)" } ?? "")")
    }
    tree.update(result.changes)
    try store.commit(LedgerCommit(changes: result.changes))
  }
}
