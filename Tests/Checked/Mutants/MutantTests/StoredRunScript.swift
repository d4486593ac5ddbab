// STORE-6: the simulator's ledgers are in memory, so this copies one into a real store. A flood of duplicates puts the same
// transaction into several lanes, and pruning stops at every height of a run.

import Ledger
import Primitives
import Simulator
import Storage
import TestSupport

func storedRuns() -> String? {
  var options = SimulationOptions.calm(seed: 1)
  options.strangers = [.duplicateFlood]
  let simulation = Simulation(options)
  // At least two runs.
  let last: Height = 140
  simulation.begin()
  simulation.advance(until: options.duration) { (try? simulation.hosts[0].store.head())?.height ?? 0 >= last }
  let blocks = (0...last).compactMap { try? simulation.hosts[0].store.block(at: $0) }
  guard blocks.last?.height == last else { return "the chain is too short: \(simulation.report.violations)" }
  return withExtendedLifetime(TemporaryDirectory()) { directory in
    do {
      return try difference(from: blocks, in: LMDBStore(path: directory.path + "/ledger", chain: blocks[0].hash))
    } catch {
      return "STORE-6: \(error)"
    }
  }
}

private func difference(from blocks: [StoredBlock], in store: LMDBStore) throws -> String? {
  for start in stride(from: 0, to: blocks.count, by: 9) {
    try store.commit(LedgerCommit(blocks: Array(blocks[start...].prefix(9))))
  }
  for block in blocks {
    try store.prune(below: block.height, limit: 1)
    guard let stored = try store.block(at: block.height) else { return "STORE-6: pruning lost block \(block.height)" }
    if stored != block { return "STORE-6: block \(block.height) changed in its run" }
    if block.height > 0, try store.block(at: block.height - 1) != nil { return "STORE-6: a pruned block is served" }
  }
  return nil
}
