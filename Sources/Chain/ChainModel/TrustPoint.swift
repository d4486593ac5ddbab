// A recent block and its committee, by which a node tells the true chain from one that retired validators continue (JOIN-1).

public import Consensus
public import Governance
public import Primitives
public import Sodium
public import Wire

/// What somebody trusted knew of a chain at one time.
///
/// Validators keep their identity keys and their key shares after they have left. So the disks of any past committee can continue
/// the chain from that committee's time, with valid votes and valid group signatures. Only knowledge that is newer than their
/// departure exposes such a chain. Ethereum's checkpoints and CometBFT's trusted height serve the same purpose.
public struct TrustPoint: Hashable, Sendable, WireCodable {
  /// A committee is trusted for this long after it was known to be in office.
  public static let lifetime: Int64 = 7 * Duration64.day
  /// A chain that has had more group keys than this leaves out the oldest.
  public static let groupKeysMax: Int = 1 << 16

  /// What a trust point says about the state after some block.
  public enum Verdict: Sendable {
    /// It is the trusted block, or a later state that the trusted committee has signed.
    case vouched
    /// It lies before the trusted block. Only the blocks in between can show whether it leads there.
    case earlier
    /// It is another block or state at the trusted height.
    case conflicting
    /// It is later, and too few of the trusted validators have signed it. It is false, or the committee has changed too much.
    case unvouched
  }

  public var chain: Digest
  public var height: Height
  public var block: Digest
  /// Of the state after `block`.
  public var stateRoot: Digest
  /// The number of the committee that orders the next block.
  public var epoch: Epoch
  /// That committee in its order, with its addresses. It is never empty.
  public var validators: [Validator]
  /// Every group key that the chain has had, oldest first. The last is the one in force.
  public var groupKeys: [PublicKey]
  /// When this was the newest that its maker knew. On a halted network, that is later than the block's own time.
  public var madeAt: Timestamp

  public init(
    chain: Digest, height: Height, block: Digest, stateRoot: Digest, epoch: Epoch, validators: [Validator],
    groupKeys: [PublicKey], madeAt: Timestamp
  ) {
    self.chain = chain
    self.height = height
    self.block = block
    self.stateRoot = stateRoot
    self.epoch = epoch
    self.validators = validators
    self.groupKeys = groupKeys
    self.madeAt = madeAt
  }

  public var expiry: Timestamp { madeAt.saturatingAdding(Self.lifetime) }

  public func isExpired(at now: Timestamp) -> Bool { now > expiry }

  /// JOIN-1: judges the state with the root `stateRoot` after `block`. The caller must have computed that root from the records.
  ///
  /// - Parameters:
  ///   - votes: The quorum certificate of that state, if there is one.
  ///   - voters: The keys of the committee that cast `votes`. They may come from the very data that is judged, since only the
  ///     signatures of trusted validators count.
  public func verdict(
    height: Height, block: Digest, stateRoot: Digest, votes: Certificate?, voters: [PublicKey], scheme: SignatureScheme
  ) -> Verdict {
    guard height >= self.height else { return .earlier }
    guard height > self.height else {
      return block == self.block && stateRoot == self.stateRoot ? .vouched : .conflicting
    }
    guard let votes, votes.kind == .state, votes.block == block, votes.stateRoot == stateRoot, votes.epoch >= epoch,
      (1...ConsensusLimits.validators).contains(voters.count), hasTrustedSigners(votes, voters: voters)
    else { return .unvouched }
    let committee = Committee(chain: chain, epoch: votes.epoch, keys: voters)
    return votes.verify(committee: committee, scheme: scheme) ? .vouched : .unvouched
  }

  /// Whether `votes` name more trusted validators than can be faulty. It does not verify their signatures.
  ///
  /// One of them is then honest, and has executed the block. So the state is a true one, and so is the committee that it names.
  public func hasTrustedSigners(_ votes: Certificate, voters: [PublicKey]) -> Bool {
    let signers = Set(votes.entries.compactMap { Int($0.voter) < voters.count ? voters[Int($0.voter)] : nil })
    return validators.count { signers.contains($0.key) } > VoteRules(n: validators.count).f
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(height)
    writer.write(block)
    writer.write(stateRoot)
    writer.write(epoch)
    writer.write(validators)
    writer.write(groupKeys)
    writer.write(madeAt)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    chain = try reader.readBytes32()
    height = try reader.readOrdinal()
    block = try reader.readBytes32()
    stateRoot = try reader.readBytes32()
    epoch = try reader.readOrdinal()
    validators = try reader.readArray(limit: ConsensusLimits.validators)
    guard !validators.isEmpty, Set(validators.map(\.key)).count == validators.count else {
      throw reader.invalid("committee")
    }
    groupKeys = try reader.readArray(limit: Self.groupKeysMax)
    madeAt = try reader.read()
    guard madeAt >= 0, madeAt < Int64(ordinalLimit) else { throw reader.invalid("time") }
  }
}
