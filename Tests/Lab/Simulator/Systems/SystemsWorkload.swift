// Clients of custody, swaps, links, shards and private books. They show that these systems' state survives consensus: crashes,
// rollbacks, state sync, sealing and upgrades. What the systems promise their users is checked by `BlockSimulator`.

import Clearing
import Consensus
import Execution
import Primitives
import Replica
import Sodium

/// What a client reads at the node that it is about to send to. It may be speculative or old, so some requests are refused.
struct SystemsView {
  let clearing: ClearingHouse
  let interchain: InterchainSystem
  let wall: Timestamp
  let traders: [Signer]
  /// The present ones.
  let validators: [Signer]
  let authority: Signer
}

/// One transaction.
struct SystemsRequest {
  let signer: Signer
  let actions: [Action]

  init(_ signer: Signer, _ actions: Action...) {
    self.signer = signer
    self.actions = actions
  }
}

/// The users of one system. They keep no state but what the chain shows, so a lost request is simply made again.
protocol SystemUsers {
  static func next(in view: SystemsView, _ random: inout SeededRandom) -> [SystemsRequest]
}

final class SystemsWorkload {
  static let dollar: Amount = 1_000_000

  private let users: [any SystemUsers.Type] = [
    CustodyUsers.self, SwapUsers.self, LinkUsers.self, ShardUsers.self, BookUsers.self,
  ]
  private var random: SeededRandom

  init(random: SeededRandom) { self.random = random.stream(Purpose.systemUsers.rawValue) }

  func tick(_ simulation: Simulation) {
    // An observer's own host would refuse what its version cannot decode.
    let hosts = simulation.honest.filter { $0.process?.replica.index != nil }
    guard !simulation.isEnding, let host = random.element(of: hosts) else { return }
    for request in requests(at: host, simulation) where host.isUp {
      simulation.submit(simulation.transaction(by: request.signer, request.actions), to: host)
    }
  }

  private func requests(at host: SimulatedHost, _ simulation: Simulation) -> [SystemsRequest] {
    guard let replica = host.process?.replica else { return [] }
    let (identities, members) = (simulation.identities, replica.committee.keys)
    let view = SystemsView(
      clearing: replica.clearing, interchain: replica.system.tables.interchain, wall: simulation.wall,
      traders: identities.traders, validators: identities.validators.filter { members.contains($0.publicKey) },
      authority: identities.authority)
    return users.flatMap { random.below(2) == 0 ? $0.next(in: view, &random) : [] }
  }

  /// The coverage mark that an event of a final block reaches.
  static func mark(of event: Clearing.Event) -> Mark? {
    switch event.kind {
    case .deposit: .depositAttested
    case .withdrawalClosed(_, _, _, let paid): paid ? .payoutAttested : .withdrawalCancelled
    case .interchain(let event): interchainMarks[event.kind]
    case .privateBook(let event): bookMarks[event.kind]
    default: nil
    }
  }

  private static let interchainMarks: [InterchainEvent.Kind: Mark] = [
    .swapClaimed: .swapClaimed, .swapRefunded: .swapRefunded, .linkOpened: .linkOpened, .linkLimited: .linkLimited,
    .shardBondPosted: .shardBonded, .checkpointPosted: .checkpointPosted, .checkpointChallenged: .checkpointChallenged,
    .checkpointAccepted: .checkpointAccepted, .shardClosed: .shardClosed,
  ]
  private static let bookMarks: [PrivateBookEvent.Kind: Mark] = [
    .deposited: .seatFunded, .funded: .poolFunded, .sheetTaken: .sheetTaken, .batchRefused: .batchRefused,
    .noticeGiven: .noticeGiven, .closed: .bookClosed,
  ]
}

extension Signer {
  var account: AccountID { AccountID(publicKey) }
}

extension SeededRandom {
  /// A payment of 10 to 2,000 USD.
  mutating func payment() -> Amount { between(10, 2_000) * SystemsWorkload.dollar }
}
