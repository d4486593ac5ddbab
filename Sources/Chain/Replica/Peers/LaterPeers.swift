// RECONF-6: the peers from which a node catches up when its own committee is gone.
//
// A validator with an empty disk knows only the genesis. If the founders have left, the present validators dial it as one
// of theirs, while it takes them for observers. They show what they are by sending messages of a later committee. That is
// only a claim, so it earns a peer nothing but questions, and the answers count only as far as certificates prove them.

import Consensus
import Gossip
import Primitives
import Sodium

struct LaterPeers {
  /// So many peers that the operator has not named are used at once. Each of them may send messages of full size.
  static let strangersMax: Int = 4
  /// A node turns to later peers after this long without a block.
  private static let strandedAfter: Instant = 2 * Duration64.second
  /// A validator tells its height to an observer at least once a second.
  private static let tipLifetime: Instant = 3 * Duration64.second
  /// A stranger that has supplied nothing for this long gives up its place.
  private static let idleMax: Instant = 30 * Duration64.second

  private struct Source {
    var usefulAt: Instant
    var tip: Height = 0
  }

  /// The keys in `network.peers` that were no validator's when the node started.
  private var namedKeys: [NodeKey] = []
  /// Whether one of them has turned out to be a member of this node's committee.
  private(set) var namesMember: Bool = false
  private var namedSessions: [ValidatorIndex: NodeKey] = [:]
  /// Who has claimed in this session to be in a later committee.
  private var claimants: Set<ValidatorIndex> = []
  private var sources: [ValidatorIndex: Source] = [:]
  /// When each member of this node's own committee last told its height.
  private var toldAt: [ValidatorIndex: Instant] = [:]
  /// How many of them it needs in order to do without later peers.
  private var membersNeeded: Int
  private var members: [PublicKey]
  private var height: Height = 0
  /// When the height last grew without the help of a later peer; nil before the first tick.
  private var advancedAt: Instant?
  private var question: (peer: ValidatorIndex, above: Height, at: Instant)?
  private var dialledAt: Instant?

  init(committee: Committee, isValidator: Bool) {
    members = committee.keys
    membersNeeded = max(1, committee.quorum - (isValidator ? 1 : 0))
  }

  /// Peers are numbered anew. A node that was stranded stays so, and need not wait again in each committee that it replays.
  mutating func changeCommittee(to committee: Committee, isValidator: Bool, height: Height) {
    var next: LaterPeers = LaterPeers(committee: committee, isValidator: isValidator)
    next.name(namedKeys)
    next.height = height
    next.advancedAt = sources.isEmpty ? nil : advancedAt
    self = next
  }

  // MARK: Sessions

  /// Learns whom the operator has named, and which sessions are theirs, from what the host tells the overlay.
  mutating func note(_ input: Overlay.Input) {
    switch input {
    case .named(let contacts): name(contacts.map(\.key))
    case .connected(let peer, let key, _, _) where namedKeys.contains(key): namedSessions[peer] = key
    default: break
    }
  }

  private mutating func name(_ keys: [NodeKey]) {
    namedKeys = keys
    namesMember = !keys.isEmpty && members.compactMap { Ed25519.agreementKey(of: $0) }.contains(where: keys.contains)
  }

  mutating func disconnected(_ peer: ValidatorIndex) {
    namedSessions[peer] = nil
    claimants.remove(peer)
    sources[peer] = nil
  }

  mutating func noteClaim(of peer: ValidatorIndex) { claimants.insert(peer) }

  func hasClaimed(_ peer: ValidatorIndex) -> Bool { claimants.contains(peer) }

  func isNamed(_ peer: ValidatorIndex) -> Bool { namedSessions[peer] != nil }

  func isSource(_ peer: ValidatorIndex) -> Bool { sources[peer] != nil }

  /// Makes the peer a source if this node is stranded and has a place for it, and returns whether it did.
  mutating func admit(_ peer: ValidatorIndex, at now: Instant) -> Bool {
    guard !isSource(peer), isStranded(at: now) else { return false }
    guard isNamed(peer) || sources.keys.count(where: { !isNamed($0) }) < Self.strangersMax else { return false }
    sources[peer] = Source(usefulAt: now)
    return true
  }

  var hasSources: Bool { !sources.isEmpty }

  /// Ascending. Strangers count only while no named peer is a source, so that they cannot outvote the operator's choice.
  var givers: [ValidatorIndex] {
    let all: [ValidatorIndex] = sources.keys.sorted()
    return all.contains(where: isNamed) ? all.filter(isNamed) : all
  }

  // MARK: Heights

  mutating func noteTip(ofMember peer: ValidatorIndex, at now: Instant) { toldAt[peer] = now }

  mutating func note(tip: Height, of peer: ValidatorIndex) { sources[peer]?.tip = tip }

  /// A height that more than half of the givers claim to have reached; zero without any.
  var claimedHeight: Height {
    let tips: [Height] = givers.compactMap { sources[$0]?.tip }.sorted(by: >)
    return tips.isEmpty ? 0 : tips[tips.count / 2]
  }

  private func hearsQuorum(at now: Instant) -> Bool {
    toldAt.values.count { now - $0 <= Self.tipLifetime } >= membersNeeded
  }

  private func isStranded(at now: Instant) -> Bool {
    guard let advancedAt else { return false }
    return now - advancedAt >= Self.strandedAfter && !hearsQuorum(at: now)
  }

  // MARK: Catching up

  /// The peer has supplied proven blocks, or its share of a state that is being fetched.
  mutating func noteUseful(_ peer: ValidatorIndex, at now: Instant) { sources[peer]?.usefulAt = now }

  /// Call at each tick, with the last final block. Returns the sources that are no longer wanted, in ascending order.
  mutating func tick(height: Height, at now: Instant) -> [ValidatorIndex] {
    if advancedAt == nil || (height > self.height && sources.isEmpty) { advancedAt = now }
    self.height = height
    guard hasSources else { return [] }
    let isOver: Bool = hearsQuorum(at: now)
    return sources.filter { isOver || (!isNamed($0.key) && now - $0.value.usefulAt >= Self.idleMax) }.keys.sorted()
  }

  /// The named peers without a session, once in a while for as long as this node is stranded.
  mutating func keysToDial(at now: Instant) -> [NodeKey] {
    guard !namedKeys.isEmpty, isStranded(at: now), dialledAt.map({ now - $0 >= Self.strandedAfter }) ?? true else {
      return []
    }
    dialledAt = now
    return namedKeys.filter { !namedSessions.values.contains($0) }
  }

  /// The giver to ask for the blocks above `height`, if it is time to ask one. They take turns, so that none can keep this node
  /// behind. `isExecuting`: the previous answer is not used up yet.
  mutating func peerToAsk(above height: Height, isExecuting: Bool, at now: Instant) -> ValidatorIndex? {
    if let question, now - question.at < CatchUp.patience, isExecuting || height <= question.above { return nil }
    let ahead: [ValidatorIndex] = givers.filter { sources[$0]?.tip ?? 0 > height }
    guard let peer = ahead.first(where: { $0 > question?.peer ?? .max }) ?? ahead.first else { return nil }
    question = (peer, height, now)
    return peer
  }
}
