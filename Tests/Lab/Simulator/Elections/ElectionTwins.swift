// Twins in elections. One identity runs on two machines that hold the same coin share, and in each view a split of the machines
// loses one kind of message for a while. With four validators, five consecutive runs go through every split and kind.

import Consensus
import Ledger
import Primitives
import Replica

struct ElectionTwins {
  private static let viewsPerRun: UInt64 = 27
  private static let splitTime: Instant = 1_500 * Duration64.millisecond
  /// Nil is every message.
  private static let scopes: [ConsensusMessage.Step?] = [nil] + ConsensusMessage.Step.allCases

  private let stage: ElectionStage
  private var simulation: Simulation { stage.simulation }
  private var twins: [SimulatedHost] { stage.hosts.filter { $0.adversary is Twin } }

  init(_ stage: ElectionStage) { self.stage = stage }

  /// The second twin stays down until the first has a share, and then starts from a copy of its disk.
  func duplicate() throws {
    let (first, second): (SimulatedHost, SimulatedHost) = (twins[0], twins[1])
    simulation.crash(second)
    try stage.reach("a twin gets a coin share") { first.coin?.hasShare == true }
    try stage.pass(milliseconds: 200)
    simulation.crash(first)
    (second.store, second.journal, second.secrets) = (first.store.copy(), first.journal, first.secrets)
    for twin in twins { simulation.restart(twin) }
  }

  func partition() throws {
    let firstView: View = simulation.highestView + 1
    let run: UInt64 = simulation.options.seed / UInt64(ElectionScenario.allCases.count)
    let splits: UInt64 = 1 << UInt64(stage.n) - 1
    var began: [View: Instant] = [:]
    var proposers: [View: Set<Int>] = [:]
    stage.network = { [simulation] transit in
      let view: View = PeerMessage.consensus(transit.message).view ?? transit.from.process?.replica.consensus.view ?? 0
      guard (firstView..<firstView + Self.viewsPerRun).contains(view) else { return .passes }
      if !transit.from.isHonest, transit.message.proposedHeader?.leader == transit.from.identity,
        transit.message.step == .candidate
      {
        proposers[view, default: []].insert(transit.from.number)
      }
      let choice: UInt64 = run &* Self.viewsPerRun &+ (view - firstView)
      let side: UInt64 = 1 + choice / UInt64(Self.scopes.count) % splits
      let scope: ConsensusMessage.Step? = Self.scopes[Int(choice % UInt64(Self.scopes.count))]
      guard (side >> transit.from.number ^ side >> transit.to.number) & 1 == 1,
        scope == nil || scope == transit.message.step
      else { return .passes }
      if began[view] == nil { began[view] = simulation.now }
      return simulation.now < began[view, default: 0] + Self.splitTime ? .lost : .passes
    }
    try stage.reach("views end under Twins", more: Self.viewsPerRun + 1) { simulation.highestView }
    stage.network = nil
    try stage.require(proposers.values.contains { $0.count == 2 }, "both twins propose in one election")
  }
}
