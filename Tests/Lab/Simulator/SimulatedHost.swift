// One simulated machine: a replica, or none while it is down, with its disk, its clock and what it holds back.

import Clearing
package import Consensus
package import Execution
package import Ledger
package import Primitives
package import Replica
package import Sodium
import StateSync

/// A machine's clocks. The monotonic one drifts, the wall clock is off and may jump.
package struct HostClock {
  var skew: Instant
  let drift: Int64
  /// Reading of the monotonic clock at the start of the world.
  let base: Instant
  let epoch: Timestamp

  func monotonic(at now: Instant) -> Instant { base + now + now * drift / 1_000_000 }
  package func wall(at now: Instant) -> Timestamp { epoch + now + skew }
  package func moment(at now: Instant) -> Moment { Moment(monotonic: monotonic(at: now), wall: wall(at: now)) }

  /// The first moment at which the monotonic clock reads `local` or more.
  func time(of local: Instant) -> Instant {
    let elapsed = local - base
    var time = elapsed - elapsed / 1_000_000 * drift - 1
    while monotonic(at: time) < local { time += max(1, (local - monotonic(at: time)) / 2) }
    return time
  }
}

/// A client's transaction at the node it was given to.
package struct Submission {
  let hash: Digest
  package let at: Instant
  /// The last place in the chain that anybody had been told of before this was sent.
  let after: Place
  let isMarker: Bool
  let isRepeated: Bool
  /// Whose history it belongs to.
  let errand: Errand?
}

/// A client's linearizable read.
struct WaitingRead {
  /// The last height that anybody had been told of when it was asked.
  let after: Height
  let errand: Errand?
}

/// Where a transaction stands in the chain.
package struct Place: Comparable {
  package static let start: Place = Place(height: 0, index: 0)

  var height: Height
  var index: UInt32
  package static func < (a: Place, b: Place) -> Bool { (a.height, a.index) < (b.height, b.index) }
}

/// The node that runs on a machine. An object, so that a look at some part of a replica does not copy all of it.
package final class Process {
  package var replica: Replica

  init(_ replica: Replica) { self.replica = replica }

  /// For frequent looks at a computed part. Through `replica`, each would first copy the whole replica.
  @inline(never) func look<Part>(at part: (inout Replica) -> Part) -> Part { part(&replica) }
}

/// What a vote says, as far as two of one validator have to differ.
struct WrittenVote: WordHashable {
  let kind: VoteKind
  let epoch: Epoch
  let view: View
  let block: UInt64?
  let root: UInt64

  var wordHash: UInt64 { WordHash.hash(view, UInt64(kind.rawValue)) }

  init(_ vote: Vote) {
    (kind, epoch, view) = (vote.kind, vote.epoch, vote.view)
    (block, root) = (vote.block?.words.0, vote.stateRoot.words.0)
  }
}

package final class SimulatedHost {
  package let number: Int
  let identity: ValidatorIndex
  package let signer: Signer
  /// Nil for an honest node. It is made anew for each committee that the node comes to.
  var adversary: (any Adversary)?
  /// For scripts, which steer or question the kind of adversary that they have placed.
  package var adversaryObject: AnyObject? { adversary }
  package var forgedLane: ForgedLane? { (adversary as? any LaneForging)?.lane }
  /// The newest protocol version that its program runs.
  package var newestVersion: ProtocolVersion = newestProtocolVersion
  /// False while its node is configured as an observer.
  var mayVote: Bool = true
  /// Nil while it is down.
  package var process: Process?
  package var isUp: Bool { process != nil }
  /// Grows with every start and every crash.
  var life: UInt32 = 0
  /// Grows when the numbers of its peers change.
  var numbering: UInt64 = 0
  /// Of the committee that it is with.
  package var epoch: Epoch = 0
  package var rules: ProtocolRules = .newest
  package var clock: HostClock
  /// What its system clock shows beyond `clock`, and the guard of its process; only with `sharesClockErrors`.
  var clockError: Int64 = 0
  var clockGuard: ClockGuard?
  var stalledUntil: Instant = 0

  package var store = InMemoryStore()
  var shelf = CheckpointShelf()
  var fetched: FetchedState = FetchedState()
  var journal: SimulatedJournal
  /// What the node's own host holds back with.
  var gate = DurabilityGate()
  var isHurryScheduled = false
  var syncNumber: UInt64 = 0
  var failsNextSync = false
  var failsNextCommit = false
  /// Blocks cannot be read from the ledger.
  var failsReads = false
  /// A bit of the journal is flipped before the next start.
  var rotsAtRestart = false
  var commit: LedgerCommit?
  /// The invitation that its operator has given it.
  package var invitation: TrustPoint?
  /// The file of secrets.
  package var secrets: SecretBytes?
  let coinSlot: CoinSlot = CoinSlot()
  /// The coin that its replica had last.
  var coin: (any LeaderCoin)? { coinSlot.coin }

  /// The next wake-up in true time, and what was asked for by the machine's clock.
  var wake: (at: Instant, local: Instant)?
  var wakeNumber: UInt64 = 0

  package var submissions: [UInt64: Submission] = [:]
  var reads: [UInt64: WaitingRead] = [:]

  /// Last final height told in this life, and its block.
  package var toldHeight: Height = 0
  var toldHash: Digest = .zero
  /// Highest block of which it has had the group's certificate.
  package var certifiedHeight: Height = 0
  /// Votes up to this view may have been forgotten with the disk that held them: they may be cast again, differently.
  var forgotten: View = 0
  /// It was told so when it started: it must not vote in any of them.
  var admitsLoss = false
  /// Nothing above `forgotten` is final here since the disk was lost.
  var isRecovering = false
  /// With this block on its disk nothing that it may have forgotten counts any more.
  var safeFrom: Height?
  var highestVote: View = 0
  /// The latest vote, and the latest that may be forgotten. A committee starts below the void views of its predecessor
  /// (RECONF-2).
  private(set) var latestVote: (epoch: Epoch, view: View) = (0, 0)
  private(set) var latestForgotten: (epoch: Epoch, view: View) = (0, 0)
  /// Own votes on its disk, and the records of the write that is under way.
  var written: Set<WrittenVote> = []
  var writing: [JournalRecord] = []
  /// First votes of this life that are not on its disk yet, with the count of journal records that covers each.
  var unsyncedFirstVotes: [(view: View, records: UInt64)] = []
  /// What the next start would take it for.
  var isAmnesiacOnDisk = false
  var snapshot: (store: InMemoryStore, journal: SimulatedJournal, secrets: SecretBytes?)?
  var wasAmnesiac = false
  /// Most views entered in a life that is over.
  var pastViews: UInt64 = 0

  init(
    number: Int, identity: ValidatorIndex, signer: Signer, adversary: (any Adversary)?, clock: HostClock, chain: Digest
  ) {
    self.number = number
    self.identity = identity
    self.signer = signer
    self.adversary = adversary
    self.clock = clock
    journal = SimulatedJournal(owner: Digest(words: signer.publicKey.words))
  }

  /// What its replica is given.
  func moment(at now: Instant) -> Moment {
    let read = clock.moment(at: now)
    return clockGuard?.read(system: read.wall + clockError, sinceBoot: now, monotonic: read.monotonic) ?? read
  }

  func noteVote(in view: View, of epoch: Epoch) {
    highestVote = max(highestVote, view)
    if (epoch, view) > latestVote { latestVote = (epoch, view) }
  }

  func loseMemory() {
    latestForgotten = latestVote
    forgotten = highestVote
    admitsLoss = false
    isRecovering = true
  }

  func noteWritten(_ records: some Sequence<JournalRecord>) {
    for case .consensus(let entry) in records {
      switch entry {
      case .vote(let vote): written.insert(WrittenVote(vote))
      case .amnesiac(let state): isAmnesiacOnDisk = state
      default: break
      }
    }
  }

  package var isHonest: Bool { adversary == nil }
  /// May not know what it voted: counts against f.
  var isUnsure: Bool {
    !isHonest || isRecovering || isAmnesiacOnDisk || process?.replica.consensus.isAmnesiac == true
  }
}
