// What the anchor's validators agree to when they admit a shard (SHARD-1).

import ClearingModel
public import Primitives
import Sodium
public import Wire

/// All in the anchor's running time, except `segment`, which is in the shard's block time.
public struct ShardPeriods: Hashable, Sendable, WireCodable {
  /// SHARD-4: a segment ends with the first block that is this much later than its first.
  public var segment: Timestamp
  /// SHARD-7: from posting to acceptance.
  public var challenge: Timestamp
  /// SHARD-3: the longest silence of the anchor's queue.
  public var tick: Timestamp
  /// SHARD-10: from a notice to closure.
  public var halt: Timestamp
  /// SHARD-9: from the start of a dispute to closure without a verdict.
  public var verdict: Timestamp

  public init(
    segment: Timestamp = Duration64.minute, challenge: Timestamp = 10 * Duration64.minute,
    tick: Timestamp = Duration64.minute, halt: Timestamp = 30 * Duration64.minute, verdict: Timestamp = Duration64.hour
  ) {
    self.segment = segment
    self.challenge = challenge
    self.tick = tick
    self.halt = halt
    self.verdict = verdict
  }

  package func fault(isTestNetwork: Bool) -> String? {
    let allowed: ClosedRange<Timestamp> = Duration64.millisecond...(7 * Duration64.day)
    guard [segment, challenge, tick, halt, verdict].allSatisfy(allowed.contains) else {
      return "every period must be between a millisecond and seven days"
    }
    if isTestNetwork { return nil }
    let least: ShardPeriods = ShardPeriods()
    if challenge < least.challenge { return "the challenge period must be at least 10 minutes" }
    if halt < least.halt { return "the halt period must be at least 30 minutes" }
    if verdict < least.verdict { return "the verdict period must be at least an hour" }
    if tick < 10 * Duration64.second { return "the tick period must be at least 10 seconds" }
    // Otherwise an honest shard runs out of places for checkpoints, or of time to answer.
    if challenge > 24 * segment { return "the challenge period must be at most 24 segment periods" }
    if halt < 10 * max(segment, tick) { return "the halt period must be at least 10 segment and tick periods" }
    return nil
  }

  public func encode(to writer: inout WireWriter) {
    for period in [segment, challenge, tick, halt, verdict] { writer.write(period) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    segment = try reader.read()
    challenge = try reader.read()
    tick = try reader.read()
    halt = try reader.read()
    verdict = try reader.read()
  }
}

public struct ShardTerms: Hashable, Sendable, WireCodable {
  /// Lower-case letters, digits and hyphens, beginning with a letter.
  public var name: String
  /// The hash of the shard's genesis, and its identifier on the anchor.
  public var chain: Digest
  public var genesisRoot: Digest
  /// The identity keys of the genesis validators, in committee order.
  public var committee: [PublicKey]
  public var periods: ShardPeriods
  /// What each of the shard's validators locks on the anchor.
  public var bond: Amount
  /// What a challenge costs if the checkpoint is valid.
  public var stake: Amount
  /// Cash that can be claimed from the vault in a day while the shard has no payouts.
  public var dailyAllowance: Amount

  /// 1,000 USD: the least bond and stake outside test networks.
  public static let amountMin: Amount = 1_000_000_000
  /// 1,000,000,000 USD, so that sums of bonds stay far from overflow.
  public static let amountMax: Amount = 1_000_000_000_000_000

  public init(
    name: String, chain: Digest, genesisRoot: Digest, committee: [PublicKey], periods: ShardPeriods = ShardPeriods(),
    bond: Amount = 100 * ShardTerms.amountMin, stake: Amount = ShardTerms.amountMin,
    dailyAllowance: Amount = 1_000 * ShardTerms.amountMin
  ) {
    self.name = name
    self.chain = chain
    self.genesisRoot = genesisRoot
    self.committee = committee
    self.periods = periods
    self.bond = bond
    self.stake = stake
    self.dailyAllowance = dailyAllowance
  }

  /// What `ShardAction.approve` names.
  public var hash: Digest { Blake2b.hash(domain: "novation/shard-terms/v1", wireBytes) }

  /// Checkpoint 0, which is accepted by definition.
  public var genesisCheckpoint: ShardCheckpoint {
    ShardCheckpoint(
      chain: chain, number: 0, predecessor: .zero, header: chain, height: 0, time: 0, stateRoot: genesisRoot,
      messagesExecuted: 0, committee: committee, segment: .zero)
  }

  /// Why an anchor would refuse these terms, as a phrase; nil if it would not.
  public func fault(isTestNetwork: Bool) -> String? {
    guard hasPlainName else {
      return "the name must be 1 to \(ShardLimits.nameBytesMax) lower-case letters, digits or hyphens, first a letter"
    }
    guard ShardCheckpoint.isCommittee(committee) else {
      return "the committee must have 1 to \(Limits.maxValidators) different keys"
    }
    guard [bond, stake, dailyAllowance].allSatisfy({ $0 > 0 && $0 <= Self.amountMax }) else {
      return "bond, stake and allowance must be positive and at most 1,000,000,000 USD"
    }
    if !isTestNetwork, min(bond, stake) < Self.amountMin { return "bond and stake must be at least 1,000 USD" }
    return periods.fault(isTestNetwork: isTestNetwork)
  }

  private var hasPlainName: Bool {
    let letters: ClosedRange<UInt8> = UInt8(ascii: "a")...UInt8(ascii: "z")
    let digits: ClosedRange<UInt8> = UInt8(ascii: "0")...UInt8(ascii: "9")
    guard let first = name.utf8.first, letters.contains(first), name.utf8.count <= ShardLimits.nameBytesMax else {
      return false
    }
    return name.utf8.allSatisfy { letters.contains($0) || digits.contains($0) || $0 == UInt8(ascii: "-") }
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(name)
    writer.write(chain)
    writer.write(genesisRoot)
    writer.write(committee)
    writer.write(periods)
    for amount in [bond, stake, dailyAllowance] { writer.write(amount) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    name = try reader.readString(limit: ShardLimits.nameBytesMax)
    chain = try reader.readBytes32()
    genesisRoot = try reader.readBytes32()
    committee = try reader.readArray(limit: Limits.maxValidators)
    periods = try ShardPeriods(from: &reader)
    bond = try reader.read()
    stake = try reader.read()
    dailyAllowance = try reader.read()
  }
}
