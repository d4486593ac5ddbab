// A market under random commands, with an account history that follows it.

import RandomMarkets
import Clearing
import History
import Ledger
import Primitives
import Reference
import Synchronization
import Wire

final class MemoryStore: HistoryStore {
  private let entries = Mutex<[[UInt8]: [UInt8]]>([:])
  private let sorted = Mutex<[[UInt8]]?>(nil)

  var count: Int { entries.withLock { $0.count } }

  func value(for key: [UInt8]) -> [UInt8]? { entries.withLock { $0[key] } }

  func scan(from start: [UInt8], _ body: ([UInt8], [UInt8]) throws(StoreError) -> Bool) throws(StoreError) {
    let all = entries.withLock { $0 }
    let keys = sorted.withLock { $0 } ?? all.keys.sorted { compareBytes($0, $1) < 0 }
    sorted.withLock { $0 = keys }
    for key in keys.drop(while: { compareBytes($0, start) < 0 }) {
      guard try body(key, all[key] ?? []) else { return }
    }
  }

  func write(_ changes: [(key: [UInt8], value: [UInt8]?)]) {
    precondition(Set(changes.map(\.key)).count == changes.count, "a key occurs twice")
    entries.withLock { for (key, value) in changes { $0[key] = value } }
    sorted.withLock { $0 = nil }
  }
}

struct RandomMarket {
  var engine: ClearingHouse
  private var generator: Generator
  private var model: Model
  private var records: [RecordChange] = []

  init(seed: UInt64, isSealing: Bool = false, listsPerpetuals: Bool = false) {
    let start = Differential(seed: seed, isSealing: isSealing, listsPerpetuals: listsPerpetuals)
    (engine, generator, model) = (start.engine, start.generator, start.model)
    var genesis = ClearingHouse(genesis: engine.genesis, chain: engine.chain, version: engine.rules.version)
    genesis.sealGenesis(into: &records)
  }

  var accounts: [AccountID] {
    engine.market.portfolios.tables.accounts.sortedKeys().map(\.id).filter { !SystemAccount.isReserved($0) }
  }

  mutating func step() -> HistoryBlock {
    var input = generator.block(on: model)
    // The generator also makes transactions that no node could decode.
    for (place, entry) in input.transactions.enumerated() {
      input.transactions[place].transaction = entry.transaction.flatMap {
        try? WireReader.decode(Transaction.self, from: $0.wireBytes)
      }
    }
    var result = BlockResult()
    engine.apply(input, into: &result)
    engine.releaseBlock()
    _ = model.apply(input)
    records += result.changes
    var transactions: [Digest: [UInt8]] = [:]
    for entry in input.transactions { transactions[entry.hash] = entry.transaction?.wireBytes }
    return HistoryBlock(
      height: input.height, time: engine.timestamp, transactions: transactions, outcomes: result.outcomes,
      events: result.events)
  }

  func history(in store: MemoryStore = MemoryStore()) throws -> AccountHistory {
    try AccountHistory(seed: HistorySeed(genesis: engine.genesis), held: [:], in: store, chain: engine.chain)
  }

  /// As on a node that has synced the present state.
  func syncedHistory() throws -> AccountHistory {
    let ledger = InMemoryStore()
    try ledger.commit(LedgerCommit(changes: records))
    return try AccountHistory(seed: HistorySeed(state: ledger), held: [:], in: MemoryStore(), chain: engine.chain)
  }
}
