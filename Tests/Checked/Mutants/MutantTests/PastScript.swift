// PROOF-5: a retired quorum writes another past, with a history tree of its own, and offers its paths under a real header.

import Consensus
import Execution
import Ledger
import Primitives
import Simulator
import Wire

func rewrittenPast() -> String? {
  let options = SimulationOptions.calm(seed: 1)
  let simulation = Simulation(options)
  let store = simulation.hosts[0].store
  let top: Height = 40
  simulation.begin()
  simulation.advance(until: options.duration) { (try? store.head())?.height ?? 0 >= top }
  let blocks = (0...top).compactMap { try? store.block(at: $0) }
  guard let last = blocks.last, last.height == top,
    let root = (try? WireReader.decode(Proposal.self, from: last.proposal))?.header.historyRoot
  else { return "the chain is too short: \(simulation.report.violations)" }
  for height in 1..<top {
    var reader = AncestryReader(store: store, base: 0)
    guard let ancestry = try? reader.ancestry(of: height...height, certified: top, plainMax: 0),
      ancestry.history?.proves(blocks[Int(height)].hash, depth: top - height, under: root) == true,
      var forged = ancestry.headers.first
    else { return "PROOF-5: block \(height) has no history path" }
    forged.executedRoot = blocks[0].hash
    var hashes = blocks.map(\.hash)
    hashes[Int(height)] = forged.hash(chain: blocks[0].hash)
    let path = HistoryPath(to: height, of: top) { index in
      let earlier = hashes[..<Int(index)].reduce(into: HistoryTree()) { $0.append($1) }
      return HistoryMark(earlier: earlier, block: hashes[Int(index)])
    }
    if path?.proves(hashes[Int(height)], depth: top - height, under: root) != false {
      return "PROOF-5: a forged block \(height) passes under the present key"
    }
  }
  return nil
}
