// Access to what the parts of a replica own. Large values are lent with `_read`, so that reading one field copies nothing.
// The accessors are transparent, because with ordinary inlining the compiler keeps a copy of the whole value for the call.

public import Clearing
public import Consensus
public import Execution
public import Gossip
public import Governance
public import Ledger
public import Primitives
import Sodium

extension Replica {
  public var chain: Digest { identity.chain }
  /// This node's place in the committee; nil for an observer.
  public var index: ValidatorIndex? { role.index }
  /// Names and addresses of the committee, in its order.
  public var members: [Validator] { peers.members }

  @inlinable public var consensus: Consensus { @_transparent _read { yield ordering.consensus } }
  @inlinable public var lanes: Lanes { @_transparent _read { yield ordering.lanes } }
  @inlinable public var clearing: ClearingHouse { @_transparent _read { yield executor.clearing } }
  @inlinable public var system: SystemState { @_transparent _read { yield executor.system } }
  @inlinable public var tree: StateTree { @_transparent _read { yield executor.tree } }

  public var fallback: FallbackStatus { ordering.fallback }

  /// How many records have to be durable before the next block can be final here; nil where none waits for the journal. The
  /// host begins a write, and steps again when it is done.
  public var journalWanted: UInt64? { journal.wanted }

  /// The host has readers that wait until everything executed is final. Nothing is executed meanwhile that would keep them
  /// waiting for another write of the journal.
  public var hasReaders: Bool {
    get { reads.hasParkedReaders }
    set { reads.hasParkedReaders = newValue }
  }

  /// PACE-10: from now on an intermission begins after each block that leaves work to later ones.
  public mutating func allowIntermissions() { intermission.followsDeferredWork = true }

  /// While this is set, no block is proposed or executed. The host calls `settle` after it has cleared it.
  public var isInIntermission: Bool {
    get { intermission.isRunning }
    set { if newValue { intermission.begin() } else { intermission.end() } }
  }

  /// Whether an intermission should go on for another validator's sake. The host limits that wait.
  public var awaitsSlowerValidator: Bool { intermission.awaitsSlowerValidator }

  /// Call it before an intermission ends, or an open batch would wait out the next block. Returns whether `settle` has to follow.
  public mutating func sealOpenBatch(at now: Moment) -> Bool {
    guard role.isValidator, committee.n > 1, lanes.hasOpenBatch else { return false }
    ordering.stepLanes(.seal, at: now)
    return true
  }

  var scheme: SignatureScheme { identity.scheme }
  /// Height of the ledger's last block.
  var committed: Height { commits.committed }
}
