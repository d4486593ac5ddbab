import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

/// The helpers that `EvidenceTests` uses in both the quick and the checked tier.
protocol EvidenceFixture {}

extension EvidenceFixture {
  func prices(_ chamber: Chamber, _ dollars: [Int64], rounds: Int = 1) {
    // The invariants of a thousand blocks that only price things would take minutes.
    chamber.market.checks = rounds == 1
    defer { chamber.market.checks = true }
    for _ in 0..<rounds {
      chamber.market.time += second
      var inputs: [TransactionInput] = []
      for (signer, price) in zip(chamber.validators, dollars) where price > 0 {
        inputs.append(
          chamber.market.input(chamber.market.transaction(signer, [.observe(chamber.market.observation(price, 4_000))]))
        )
      }
      chamber.market.block(inputs)
    }
  }
}
