// `novation-lab simulate --front-running`: what a validator that trades ahead gains from plain orders and from sealed ones.

import CommandKit
import Platform
import Primitives
import Simulator

extension SimulateCommand {
  func measureFrontRunning() throws {
    let (count, size): (Int, Int) = (seeds ?? 100, validators ?? 4)
    let progress: Progress = Progress("simulate")
    let workers: Workers = Workers(threads: jobs ?? Campaign.processors) {
      progress.update(done: $0, of: count, "seeds")
    }
    let runs: [FrontRunning] = workers.map((0..<UInt64(count)).map { seed &+ $0 }) {
      FrontRunning(seed: $0, validators: size)
    }
    progress.finish()
    let sums: FrontRunning = runs.reduce(into: FrontRunning()) { $0.add($1) }
    let document: FrontRunningDocument = FrontRunningDocument(
      seed: seed, seeds: count, validators: size, plain: .init(sums.plain), sealed: .init(sums.sealed),
      violations: sums.violations)
    if json.json {
      Terminal.output.line(JSONText.render(document))
    } else {
      Terminal.output.write(document.table.render(style: Terminal.output.style))
    }
    if let violation: String = sums.violations.first {
      throw CommandFailure(.failed, "an invariant was violated in \(violation)")
    }
    if sums.sealed.overtaken > 0 || sums.sealed.profitableSeeds > 0 || sums.sealed.victimLoss != 0 {
      throw CommandFailure(.failed, "the front-runner gained from sealed orders")
    }
  }
}

private struct FrontRunningDocument: Encodable {
  /// Amounts are decimal strings in USD.
  struct Mode: Encodable {
    let orders: Int
    let read: Int
    let overtaken: Int
    let censored: Int
    let insertedBlocks: Int
    let profitableSeeds: Int
    let profit: String
    let victimLoss: String

    init(_ tally: FrontRunning.Tally) {
      (orders, read, overtaken) = (tally.orders, tally.read, tally.overtaken)
      (censored, insertedBlocks, profitableSeeds) = (tally.censored, tally.insertedBlocks, tally.profitableSeeds)
      profit = Decimal.format(tally.profit, scale: Decimal.moneyScale)
      victimLoss = Decimal.format(tally.victimLoss, scale: Decimal.moneyScale)
    }
  }

  let seed: UInt64
  let seeds: Int
  let validators: Int
  let plain: Mode
  let sealed: Mode
  let violations: [String]

  var table: TextTable {
    var table: TextTable = TextTable([
      .init("\(HumanText.count(Int64(seeds))) \(seeds == 1 ? "seed" : "seeds"), \(validators) validators"),
      .init("plain", .right),
      .init("sealed", .right),
    ])
    func add(_ name: String, text: (Mode) -> String) { table.add([name, text(plain), text(sealed)].map { .init($0) }) }
    func add(_ name: String, count: (Mode) -> Int) { add(name, text: { HumanText.count(Int64(count($0))) }) }
    func add(_ name: String, dollars: (Mode) -> String) {
      add(name, count: { Int((Double(dollars($0)) ?? 0).rounded()) })
    }
    add("victim's orders", count: \.orders)
    add("read by the front-runner", count: \.read)
    add("overtaken by it", count: \.overtaken)
    add("envelopes kept back and copied", count: \.censored)
    add("waiting blocks led after reading", count: \.insertedBlocks)
    add("seeds with a profit", count: \.profitableSeeds)
    add("front-runner's profit, USD", dollars: \.profit)
    add("victim's loss, USD", dollars: \.victimLoss)
    return table
  }
}
