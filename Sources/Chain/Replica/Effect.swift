// The door of a replica: what it is told and what it asks for.

public import Clearing
public import Consensus
public import Execution
public import Gossip
public import Governance
public import Ledger
public import Primitives
public import Sodium
public import StateSync
public import Threshold

/// What happens to a replica.
public enum Input: Sendable {
  case start
  /// The encrypted session with a validator or an observer is up or gone.
  case connected(ValidatorIndex)
  case disconnected(ValidatorIndex)
  /// One whole message of an authenticated peer.
  case message(from: ValidatorIndex, [UInt8])
  /// A wake-up asked for by `.wake`, or any other moment.
  case tick
  /// A client's transaction whose bytes were decoded and whose signature was verified by the host.
  /// `isMoreComing`: another submission follows in the same turn, so that they share a batch.
  indirect case submit(bytes: [UInt8], TransactionInput, ticket: UInt64, isMoreComing: Bool = false)
  /// A client waits for a linearizable read point.
  case read(ticket: UInt64)
  /// TSS-13: a client waits for a proof.
  case proofWanted
  /// Result of `.verify`, in the batch's order.
  indirect case verified(batch: Digest, [TransactionInput])
  /// Result of `.commit`: every block up to here is durable in the ledger.
  case committed(Height)
  /// Result of `.loadBlocks`, for the peer that asked.
  case loaded(for: ValidatorIndex, [FinalBlock])
  /// Result of `.check`: nil where the ledger holds its receipt already, or it is no live transaction of this chain.
  /// `isMoreComing` is as for `submit`.
  indirect case checked([UInt8], TransactionInput?, from: ValidatorIndex, isMoreComing: Bool = false)
  /// Result of `.loadState`: nil where this node does not have it.
  indirect case stateLoaded(for: ValidatorIndex, StateQuery, [UInt8]?)
  /// Result of `.keepState`.
  indirect case stateKept(StateQuery)
  /// Result of `.needSeed`: 32 bytes fresh from the system's generator.
  case seed(SecretBytes)
  /// What the host knows of nodes that are no validators: `named`, `connected` (after `.connected`) and `unreachable`.
  indirect case overlay(Overlay.Input)
}

/// What a replica asks of its host, in order. Nothing after a `persist` may leave the node before it is durable.
public enum Effect: Sendable {
  /// Append to the journal.
  case persist(JournalRecord)
  case send(to: ValidatorIndex, PeerMessage)
  /// To every other validator.
  case broadcast(PeerMessage)
  /// An encoded `PeerMessage`, to each of these observers.
  case publish(to: [ValidatorIndex], [UInt8])
  /// End the session with an observer; with a validator, and leave it alone for a while.
  indirect case dismiss(ValidatorIndex, String)
  /// OBS-8: read nothing of what this validator sends until then. The replica would not listen to it.
  case rest(ValidatorIndex, until: Instant)
  /// Open a session with another observer, or answer with `.overlay(.unreachable)`.
  indirect case dial(Contact)
  /// Run `TransactionCheck` over a transaction that an observer handed in, and answer with `.checked`.
  case check([UInt8], from: ValidatorIndex)
  /// Run `TransactionCheck` over these, under these rules, and answer with `.verified`.
  indirect case verify(batch: Digest, [[UInt8]], ProtocolRules)
  /// Commit to the ledger in one transaction and answer with `.committed`.
  indirect case commit(LedgerCommit)
  /// Replace the journal by these records: everything else in it is now in the ledger.
  case rewriteJournal([JournalRecord])
  /// Read final blocks from the ledger, starting here, and answer with `.loaded`.
  case loadBlocks(for: ValidatorIndex, from: Height)
  /// CKPT-2: cut the state after the ledger's newest block, which has this manifest, into a checkpoint, in place of the
  /// oldest of two. The next commit waits only until a view of the ledger was taken.
  /// SYNC-2: without a manifest the host makes it of the ledger's records.
  indirect case makeCheckpoint(StateManifest?)
  /// Read a part of a checkpoint that is served, or the newest one, and answer with `.stateLoaded`.
  indirect case loadState(for: ValidatorIndex, StateQuery)
  /// CKPT-4: keep a part of the state that is fetched, and answer with `.stateKept`. `Checkpoint.place` begins another
  /// state and ends what was kept of the former.
  indirect case keepState(StateQuery, [UInt8])
  /// CKPT-5: everything of this state is kept. Make a ledger of it, with the note of `Replica.confirmation`, and start this node
  /// again from there.
  indirect case adoptState(Checkpoint)
  /// JOIN-3: the ledger of this unconfirmed node has been vouched for. Start the node again from it.
  case confirmed
  /// The transaction of this ticket is final and executed. `isFast`: finality rests on first votes alone (CONS-7).
  indirect case receipt(ticket: UInt64, Receipt, isFast: Bool)
  /// The transaction of this ticket was not taken, and this node has not passed it on before (ANSWER-1). Or a read was not.
  case refused(ticket: UInt64, Refusal)
  /// This node stops waiting for the transaction of this ticket, which may still execute (ANSWER-2).
  case undecided(ticket: UInt64)
  /// The state now contains every write acknowledged before the read began.
  case readReady(ticket: UInt64)
  indirect case finalized(FinalizedBlock)
  /// Q validators signed the state at this height.
  indirect case proven(Height, Certificate)
  /// The group signed the state at this height. Its block may be executed here only later.
  indirect case certified(GroupCertificate)
  /// Make these secrets durable before any later effect is performed, in the place of those kept before.
  case keepSecrets(SecretBytes)
  /// The committee, this node's place in it or somebody's address is another one: sessions follow the identity keys. From
  /// here on peers are numbered anew, and the replica knows of no session before its `.connected`.
  case committee(index: ValidatorIndex?, [Validator])
  /// Nodes that have a place among the observers before all others, in the place of those before.
  case expect(Set<NodeKey>)
  /// RECONF-6: this peer outside the committee may send as much as a validator, until its session ends.
  case liftLimits(ValidatorIndex)
  /// Nonces were discarded (TSS-4), and what they came from must not be used again: answer with `.seed`.
  case needSeed
  /// Step again at this time at the latest; replaces the previous request.
  case wake(at: Instant)
  /// A peer broke a rule.
  indirect case report(ValidatorIndex, String)
  /// This node's state differs from that of Q validators: stop, keep everything, tell the operator.
  case halt(String)
}

/// Why a submission did not enter a lane.
public enum Refusal: Error, Sendable {
  /// The lane holds as much unordered data as it may (D9).
  case backPressure
  /// This node has no lane, and no validator is connected that would put the transaction in its own.
  case noLane
}
