// Adversaries of a resumption (RESUME-5, RESUME-6) and of a block's repair (SCRUB-3).

import BlockSimulator
import Execution
import Ledger
import Primitives
import StateSync

func resumptionAmongThieves() -> String? { ResumptionSimulation.run(seed: 1).first }
func resumptionWithDebtor() -> String? { ResumptionSimulation.runWithDebtor(seed: 2).first }
func resumptionWithHeldWithdrawal() -> String? { ResumptionSimulation.runWithHeldWithdrawal(seed: 1).first }
func spendingOfMistypedDeposit() -> String? { CorrectionSimulation.run(seed: 1).first }

/// Two of seven validators agree on a false copy, answer first, and repeat themselves.
func repairAmongLiars() -> String? {
  var poll = BlockPoll(height: 0, validators: Array(1...6), faults: 2)
  for validator in [1, 2, 1, 2, 3, 4, 5] as [ValidatorIndex] where !poll.isOver {
    let block = StoredBlock(
      height: 0, hash: .zero, timestamp: 0, stateRoot: .zero, proposal: [], batches: [validator > 2 ? [1] : [2]],
      certificates: [], transactions: [], receipts: [])
    let store = InMemoryStore()
    try? store.commit(LedgerCommit(blocks: [block]))
    _ = poll.take(BlockPoll.answer(poll.firstQuery, from: store), for: poll.firstQuery, from: validator)
  }
  return poll.agreed?.first?.block.batches == [[1]] ? nil : "SCRUB-3: the honest copy was not chosen"
}
