// Nothing that was acknowledged is lost: at the end of a run every honest ledger reaches the last receipt, and the blocks that
// it holds are the ones that the receipts named.

import Ledger
import Primitives

struct LedgerAudit {
  /// The highest block that a client has had a receipt from.
  let acknowledged: Height

  /// The first honest ledger that has not reached that block yet.
  func laggard(_ simulation: Simulation) -> String? {
    for host in simulation.honest {
      let height: Height = (try? host.store.head())?.height ?? 0
      if height < acknowledged { return "the ledger of node \(host.number) ends at \(height), below \(acknowledged)" }
    }
    return nil
  }

  /// The first stored block that is missing or differs from the chain.
  func difference(_ simulation: Simulation) -> String? {
    for host in simulation.honest {
      let first: Height = (try? host.store.firstHeight()) ?? 0
      for height in stride(from: max(1, first), through: acknowledged, by: 1) {
        // CKPT-5: the block of an adopted state has no transactions.
        guard let stored = try? host.store.block(at: height), let known = simulation.checker.entry(at: height),
          stored.hash == known.hash, stored.stateRoot == known.root,
          height == first || stored.transactions == known.transactions
        else { return "block \(height) in the ledger of node \(host.number)" }
      }
    }
    return nil
  }
}
