// `novation simulate --front-running`: what a validator that trades ahead gains from plain orders and from sealed ones.

import Platform
import Primitives
import Simulator
import Training

extension SimulateCommand {
  func measureFrontRunning() throws {
    let (count, size): (Int, Int) = (seeds ?? 100, validators ?? 4)
    let progress: Progress = Progress("simulate")
    let workers: Workers = Workers(threads: jobs ?? Campaign.processors) {
      progress.update(done: $0, of: 2 * count, "runs")
    }
    let sums: [FrontRunning] = workers.table(rows: [false, true], columns: (0..<UInt64(count)).map { seed &+ $0 }) {
      FrontRunning(seed: $1, isSealed: $0, validators: size)
    }.map { $0.reduce(into: FrontRunning()) { $0.add($1) } }
    progress.finish()
    let document: FrontRunningDocument = FrontRunningDocument(
      seed: seed, seeds: count, validators: size, plain: .init(sums[0]), sealed: .init(sums[1]))
    if json.json {
      Terminal.output.line(JSONText.render(document))
    } else {
      Terminal.output.write(document.table.render(style: Terminal.output.style))
    }
    if let violation: String = sums.flatMap(\.violations).first {
      throw CommandFailure(.failed, "an invariant was violated: \(violation)")
    }
    if sums[1].overtaken > 0 || sums[1].profitableRuns > 0 || sums[1].victimLoss != 0 {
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
    let profitableRuns: Int
    let profit: String
    let victimLoss: String
    let violations: [String]

    init(_ sums: FrontRunning) {
      (orders, read, overtaken) = (sums.orders, sums.read, sums.overtaken)
      (censored, insertedBlocks, profitableRuns) = (sums.censored, sums.insertedBlocks, sums.profitableRuns)
      (profit, victimLoss) = (
        Decimal.format(sums.profit, scale: Decimal.moneyScale),
        Decimal.format(sums.victimLoss, scale: Decimal.moneyScale)
      )
      violations = sums.violations
    }
  }

  let seed: UInt64
  let seeds: Int
  let validators: Int
  let plain: Mode
  let sealed: Mode

  var table: TextTable {
    var table: TextTable = TextTable([
      .init("\(seeds) \(seeds == 1 ? "seed" : "seeds"), \(validators) validators"), .init("plain", .right),
      .init("sealed", .right),
    ])
    func add(_ name: String, text: (Mode) -> String) { table.add([name, text(plain), text(sealed)].map { .init($0) }) }
    func add(_ name: String, count: (Mode) -> Int) { add(name, text: { HumanText.count(Int64(count($0))) }) }
    add("victim's orders", count: \.orders)
    add("read by the front-runner", count: \.read)
    add("overtaken by it", count: \.overtaken)
    add("envelopes kept back and copied", count: \.censored)
    add("waiting blocks led after reading", count: \.insertedBlocks)
    add("runs with a profit", count: \.profitableRuns)
    add("front-runner's profit, USD", text: { HumanText.decimal($0.profit) })
    add("victim's loss, USD", text: { HumanText.decimal($0.victimLoss) })
    add("violations", count: \.violations.count)
    return table
  }
}
