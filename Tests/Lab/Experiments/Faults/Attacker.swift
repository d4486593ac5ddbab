// Attackers that speak the nodes' protocol and keep none of its budgets: strangers, and one validator with its own key.

import Consensus
import Execution
import Gossip
import Logging
import NIOCore
import Primitives
import Replica
import Sodium
import StateSync
import Transport
import Wire

/// One node of the attackers. It reaches every honest validator, and comes back as soon as it is thrown out. Confined to `loop`.
final class Attacker: PeerNetworkDelegate, @unchecked Sendable {
  /// OBS-1: what a node takes of one observer in a second; attackers send it so many times.
  static let budget = 256
  static let excess = 10
  private static let interval = 10 * Duration64.millisecond

  private let loop: any EventLoop
  private let network: PeerNetwork
  private let committee: Committee
  private let key: SigningKey
  private let index: ValidatorIndex?
  private var random: SeededRandom
  private var reached: Set<ValidatorIndex> = []
  private var view: View = 0
  private var ticker: RepeatedTask?
  private(set) var sessions = 0
  private(set) var sent = 0

  /// `index`: of the validator whose key it has; nil for a stranger.
  init(_ genesis: Genesis, key: SigningKey, index: Int?, besides silent: Int, seed: UInt64, loop: any EventLoop) {
    self.loop = loop
    self.key = key
    self.index = index.map { ValidatorIndex(truncatingIfNeeded: $0) }
    committee = genesis.committee
    random = SeededRandom(seed: seed)
    let honest = genesis.validators.indices.filter { $0 != silent }.map { genesis.validators[$0].key }
    let configuration = PeerNetworkConfiguration(
      chain: genesis.chain, identity: key, fed: Set(honest), listenHost: "127.0.0.1",
      listenPort: index.map { Int(genesis.validators[$0].port) } ?? 0, messageBytesMax: 16 << 20,
      backlogBytesMax: 64 << 20)
    var log = Logger(label: "siege")
    log.logLevel = .critical
    network = PeerNetwork(
      configuration: configuration, members: genesis.members, index: index, loop: loop, socketLoop: loop, log: log)
  }

  func start() -> EventLoopFuture<Void> {
    network.start(reportingTo: self).map { [self] in
      ticker = loop.scheduleRepeatedTask(
        initialDelay: .zero, delay: .nanoseconds(Self.interval)
      ) { [self] _ in attack() }
    }
  }

  func stop() {
    ticker?.cancel()
    network.stop()
  }

  func peerConnected(_ peer: ValidatorIndex) {
    reached.insert(peer)
    sessions += 1
  }
  func peerDisconnected(_ peer: ValidatorIndex) { reached.remove(peer) }

  /// Forged votes have to be near the present view: others are dropped before anything is computed for them.
  func peerMessage(_ message: [UInt8], from peer: ValidatorIndex) {
    guard index != nil, message.first == 1, message.count < 1024,
      case .consensus(.vote(let vote))? = try? WireReader.decode(PeerMessage.self, from: message)
    else { return }
    view = max(view, vote.view)
  }

  private func attack() {
    let count = Self.budget * Self.excess * Int(Self.interval) / Int(Duration64.second)
    for peer in reached.sorted() {
      for _ in 0..<count { network.send((index.map(falsehood) ?? question()).wireBytes, to: Int(peer)) }
      sent += count
    }
    network.flush()
  }

  private func digest() -> Digest { Digest(words: (random.next(), random.next(), random.next(), random.next())) }

  /// What a stranger may say, and what costs the receiver most of that: an answer, a read of the ledger, a signature.
  private func question() -> PeerMessage {
    switch random.below(8) {
    case 0: .readProbe(nonce: random.next())
    case 1: .getBlocks(from: random.below(100) + 1)
    case 2: .getState(StateQuery(manifest: digest(), chunk: 0))
    case 3: .getState(.newest)
    default: .transaction(digest().bytes + digest().bytes + digest().bytes + digest().bytes)
    }
  }

  /// What costs an honest validator a signature check, an answer, or a look at its ledger.
  private func falsehood(of index: ValidatorIndex) -> PeerMessage {
    switch random.below(16) {
    case 0: return .readProbe(nonce: random.next())
    case 1: return .getBlocks(from: random.below(100) + 1)
    case 2: return .getState(.newest)
    case 3: return .consensus(.getCertificates(from: max(1, view / 2), through: view))
    case 4: return .consensus(.recoveryQuery(nonce: random.next()))
    case 5: return .consensus(.getProposal(digest()))
    case 6: return .echo(Echo(sent: Instant(random.below(1 << 40)), measured: []))
    case 7: return .lane(.getTip)
    default:
      // Signed, but for something else: it looks right until it is verified.
      let signature = sent % 64 == 0 ? key.sign(digest().bytes) : lastSignature
      lastSignature = signature
      let vote = Vote(
        kind: .first, epoch: committee.epoch, view: view + 1 + random.below(8), block: digest(), voter: index,
        signature: signature)
      return .consensus(.vote(vote))
    }
  }
  private lazy var lastSignature = key.sign([])
}
