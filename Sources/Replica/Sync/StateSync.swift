// What a node remembers of whole states: of those that it serves, and of the one that it fetches (rules S1 to S6 of
// docs/spec/protocol.md).

import Ledger
public import Primitives

/// How a node that is behind comes to the present.
public enum CatchUpBy: Sendable {
  /// Executes every block: the only way that leaves no gap in its history.
  case blocks
  /// Begins with a state where nobody has the next block any more.
  case stateIfNeeded
  /// Begins with a state where that is the sooner as well.
  case whicheverIsFaster
}

/// How far a node is with a state that it fetches.
public struct StateProgress: Sendable, Hashable {
  /// Of the block after which the state is; nil while a checkpoint is looked for.
  public var height: Height?
  /// Chunks.
  public var kept = 0
  public var total = 0
  /// Those who vote by now are not the validators that this node knows, and it was not told the present group key.
  public var needsGroupKey = false
}

struct StateSync {
  /// Whoever has not offered a checkpoint is asked for one this often.
  static let pause: Instant = Duration64.second
  /// S3: whoever executes blocks is watched for so long before it is told that a state is the sooner.
  static let trial: Instant = 5 * Duration64.second
  /// Fewer missing blocks are executed where somebody has them, and whoever is not even so far behind is not told by a liar
  /// that they are gone.
  static let missingMin: Height = 1024
  static let goneMin: Height = 16
  /// Rough times of a state: to have one cut and begin with it, and for each chunk.
  static let longestStart: Instant = 20 * Duration64.second
  static let chunkTime: Instant = 10 * Duration64.millisecond

  /// Looking for a checkpoint.
  struct Search {
    var since: Instant
    /// Who has not answered the last question.
    var asked: Set<ValidatorIndex> = []
    /// Who may still send successions with its answer to the last question.
    var askedForSuccessions: Set<ValidatorIndex> = []
    /// The name of the manifest that each one has offered.
    var offered: [ValidatorIndex: Digest] = [:]
    /// Who has offered one of a committee that this node cannot hold it against.
    var ofOthers: Set<ValidatorIndex> = []
    var best: Offer?
  }

  /// A checkpoint that proves itself.
  struct Offer {
    var checkpoint: Checkpoint
    var peer: ValidatorIndex
    /// More than f offer the same, so an honest one does.
    var isShared: Bool
  }

  // As one who serves:

  /// The last checkpoint made or begun.
  var made: (height: Height, at: Instant)?
  var isWanted = false
  var renewal: CheckpointRenewal = CheckpointRenewal()
  /// The commit under way ends with the block of a checkpoint.
  var making: (height: Height, manifest: StateManifest)?

  // As one who fetches:

  /// Who has said that it has the next block no more, and given none since.
  var lacking: Set<ValidatorIndex> = []
  /// Since when this node is far behind, and where it was then.
  var behindSince: (at: Instant, height: Height)?
  var search: Search?
  var searchedAt: Instant?
  /// Whose checkpoints were false or led nowhere.
  var distrusted: Set<ValidatorIndex> = []
  var fetch: StateFetch?
  var trust: SyncTrust = SyncTrust()
  /// How often the time for a state was too short though nobody alone is to blame: it is doubled each time.
  var extensions = 0
  /// S5: the host has everything, and will start this node again from it.
  var isOver = false

  init(made: (height: Height, at: Instant)? = nil) { self.made = made }

  /// Its number is somebody else's from now on.
  mutating func forget(_ neighbour: ValidatorIndex) {
    lacking.remove(neighbour)
    distrusted.remove(neighbour)
    search?.asked.remove(neighbour)
    search?.offered[neighbour] = nil
    search?.ofOthers.remove(neighbour)
    fetch?.forget(neighbour)
  }
}
