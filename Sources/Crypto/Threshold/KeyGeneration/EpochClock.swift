// When an epoch of key shares ends (EPOCH-1 of docs/spec/cryptography/threshold.md).

public import Primitives
public import Wire

/// What a block tells the key schedule besides its messages. A rule that the protocol version lacks is nil.
public struct KeyScheduleTerms: Hashable, Sendable {
  /// The block's timestamp.
  public var time: Timestamp
  /// EPOCH-1: the minimum length of an epoch, in nanoseconds.
  public var minimumEpoch: Int64?
  /// REKEY-1: how long resharings must fail before the group key is replaced, in nanoseconds.
  public var rekeyAfter: Int64?
  /// Whether a validator that the last resharing left out may deal from a repaired share.
  public var dealsFromRepairedShares: Bool
  /// CHANGE-2: with these, a change of the committee begins at once instead of with an epoch.
  public var handover: HandoverTerms?
  /// TSS-14: the minimum time of a phase of any other key generation, in nanoseconds.
  public var minimumPhase: Int64?

  public init(
    time: Timestamp = 0, minimumEpoch: Int64? = nil, rekeyAfter: Int64? = nil, dealsFromRepairedShares: Bool = false,
    handover: HandoverTerms? = nil
  ) {
    self.handover = handover
    self.dealsFromRepairedShares = dealsFromRepairedShares
    self.time = time
    self.minimumEpoch = minimumEpoch
    self.rekeyAfter = rekeyAfter
  }
}

/// EPOCH-1: an epoch ends at a multiple of `epochBlocks`, but skips multiples until its minimum time has passed.
///
/// The decision falls three quarters of the way to each multiple, so the last quarter of every epoch is known in advance.
/// Lateness reports, health verdicts and nonces for the next shares all need that notice. A clock that never ticks skips
/// nothing, which is the behaviour of protocol version 1.
public struct EpochClock: Hashable, Sendable, WireCodable {
  /// Timestamp of the epoch's first block, or of the first block executed under this rule.
  public private(set) var startedAt: Timestamp?
  /// Whether the latest decision was to skip a multiple.
  public private(set) var isExtended: Bool = false

  public init() {}

  /// Advances by the block at `height`, whose timestamp is `time`. An epoch also waits for a resharing that was prolonged
  /// (TSS-14).
  mutating func tick(
    height: Height, time: Timestamp, minimum: Int64, epochBlocks: UInt64, awaitsResharing: Bool = false
  ) {
    if startedAt == nil || startsEpoch(height, epochBlocks: epochBlocks) { startedAt = time }
    guard height % epochBlocks == Self.decisionOffset(epochBlocks), let startedAt else { return }
    let isTooEarly = time < startedAt.saturatingAdding(minimum) && !Mutant.has(.epochIgnoresTime)
    isExtended = isTooEarly || awaitsResharing
  }

  func startsEpoch(_ height: Height, epochBlocks: UInt64) -> Bool { !isExtended && height.isMultiple(of: epochBlocks) }

  /// The number of blocks after `height` until the next epoch starts; nil while that is undecided.
  func blocksToEnd(after height: Height, epochBlocks: UInt64) -> UInt64? {
    let offset: UInt64 = height % epochBlocks
    return !isExtended && offset >= Self.decisionOffset(epochBlocks) ? epochBlocks - offset : nil
  }

  /// The lowest height above `height` at which the next epoch can start.
  func earliestEnd(after height: Height, epochBlocks: UInt64) -> Height {
    let offset: UInt64 = height % epochBlocks
    let next: Height = height.saturatingAdding(epochBlocks - offset)
    return isExtended && offset >= Self.decisionOffset(epochBlocks) ? next.saturatingAdding(epochBlocks) : next
  }

  static func decisionOffset(_ epochBlocks: UInt64) -> UInt64 { epochBlocks / 4 * 3 }

  public func encode(to writer: inout WireWriter) {
    writer.write(startedAt != nil)
    if let startedAt { writer.write(startedAt) }
    writer.write(isExtended)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    startedAt = try reader.readBool() ? try reader.read(Timestamp.self) : nil
    isExtended = try reader.readBool()
  }
}

/// Each takes the height of the last block that the schedule has seen.
extension KeySchedule {
  /// Whether the block at `height` is the first of an epoch.
  public func opensEpoch(_ height: Height) -> Bool {
    settings.isOn && clock.startsEpoch(height, epochBlocks: settings.epochBlocks)
  }

  /// Whether the block at `height` opens the last quarter of its epoch. True once in each epoch.
  public func opensLastQuarter(_ height: Height) -> Bool {
    settings.isOn && !clock.isExtended
      && height % settings.epochBlocks == EpochClock.decisionOffset(settings.epochBlocks)
  }

  /// The number of blocks until the next epoch starts, which is 1 after an epoch's last block. Nil before the last quarter.
  public func blocksToNextEpoch(after height: Height) -> UInt64? {
    settings.isOn ? clock.blocksToEnd(after: height, epochBlocks: settings.epochBlocks) : nil
  }

  /// The lowest height at which the next epoch can start; nil in a network without a group key.
  public func earliestNextEpoch(after height: Height) -> Height? {
    settings.isOn ? clock.earliestEnd(after: height, epochBlocks: settings.epochBlocks) : nil
  }
}
