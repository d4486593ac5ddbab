// The timing of a change of the committee that waits for no epoch (CHANGE-3, CHANGE-4, CHANGE-10 and CHANGE-11 of
// docs/spec/protocol/validators.md).
//
// A busy network makes hundreds of blocks a second, and a halted one makes none. So every wait here lasts both a number of
// blocks and a time.

public import Primitives
public import Wire

/// What a block tells a hand-over about the rest of the state before it.
public struct HandoverTerms: Hashable, Sendable {
  /// Whether the successors have made the keys for sealed orders and elections that they will need.
  public var areCommitteeKeysReady: Bool
  /// Whether a batch of sealed orders waits to be opened.
  public var isBatchLocked: Bool
  /// Whether a resharing goes on without holders that stay and are silent (CHANGE-10). Version 5 repeats it twice for them.
  public var sparesSilentHolders: Bool
  /// The holders of whom the chain has heard nothing since validators proposed the change (CHANGE-11).
  public var silentSinceProposal: [PublicKey] = []
  /// Whether successors that lack a present holder make a fresh group key (REKEY-4). Earlier versions reshare the old one.
  public var retiresGroupKeys: Bool = false
  /// Whether the change whose turn it is asks for a fresh group key, although nobody leaves (REKEY-7).
  public var isFreshKeyWanted: Bool = false

  public init(areCommitteeKeysReady: Bool = true, isBatchLocked: Bool = false, sparesSilentHolders: Bool = false) {
    self.sparesSilentHolders = sparesSilentHolders
    self.areCommitteeKeysReady = areCommitteeKeysReady
    self.isBatchLocked = isBatchLocked
  }

  /// REKEY-4: whoever leaves takes its shares along, and nobody can make it erase them.
  func needsFreshKey(from holders: KeyCommittee, to successors: KeyCommittee) -> Bool {
    guard retiresGroupKeys else { return false }
    let isAnybodyLeaving = !holders.keys.allSatisfy(successors.keys.contains) && !Mutant.has(.leaverKeepsGroupKey)
    return isFreshKeyWanted || isAnybodyLeaving
  }
}

/// One attempt to let another committee sign: the phases of its ceremony, and then the wait until it takes over. The ceremony
/// reshares the group key or makes a fresh one, and the waits are the same for both.
public struct Handover: Hashable, Sendable, WireCodable {
  private struct Wait {
    let blocks: UInt64
    let nanoseconds: Int64

    /// For dealers without whom the resharing can go on.
    static var short: Wait { Wait(blocks: 4, nanoseconds: Duration64.second) }

    /// For holders that stay and are known to be absent. A message takes about four blocks to be ordered.
    static func medium(under terms: KeyScheduleTerms) -> Wait {
      Wait(blocks: 16, nanoseconds: min(4 * Duration64.second, long(under: terms).nanoseconds))
    }

    /// For any other holder that would be left out. It outlasts an ordinary restart.
    static func extended(under terms: KeyScheduleTerms) -> Wait {
      let once = long(under: terms)
      return Wait(blocks: 2 * once.blocks, nanoseconds: 2 * once.nanoseconds)
    }

    /// For everybody else.
    static func long(under terms: KeyScheduleTerms) -> Wait {
      let halfEpoch = (terms.minimumEpoch ?? 0) / 2
      return Wait(blocks: 32, nanoseconds: min(max(halfEpoch, 2 * Duration64.second), Duration64.minute))
    }
  }

  private static let phases: Int = 4
  /// The place of the complaints among the phases, counted from 1.
  private static let complaintsPhase: Int = 3

  /// The bits of the first byte. Versions 5 and 6 have only the lower one.
  private static let awaitsEveryDealerBit: UInt8 = 1
  private static let makesFreshKeyBit: UInt8 = 2

  /// REKEY-4: whether the successors make a fresh group key. It is fixed at the start, so an upgrade does not alter a hand-over.
  public let makesFreshKey: Bool
  /// REKEY-5: nil until the successors have proven their shares of a fresh key.
  public internal(set) var retirement: KeyRetirement?
  /// Whether every dealer gets the long wait.
  private let awaitsEveryDealer: Bool
  /// The blocks that ended the phases so far.
  private var phaseEnds: [Height] = []
  /// The block that began the present phase, or that ended the last one.
  private var since: Height
  private var sinceTime: Timestamp
  /// The block from which only a locked batch holds the hand-over up. No batch closes from then on.
  public private(set) var dueSince: Height?

  init(startingAt height: Height, time: Timestamp, makesFreshKey: Bool, awaitsEveryDealer: Bool = false) {
    self.makesFreshKey = makesFreshKey
    self.awaitsEveryDealer = awaitsEveryDealer
    since = height
    sinceTime = time
  }

  /// CHANGE-3: ends the present phase of `resharing` if everybody has spoken, or the wait for the others is over.
  mutating func advance(_ resharing: inout KeyGeneration, to height: Height, _ terms: KeyScheduleTerms) {
    guard resharing.silent.isEmpty || hasPassed(wait(in: resharing, terms), at: height, time: terms.time) else {
      return
    }
    if terms.handover?.sparesSilentHolders == true { resharing.endPhaseSparingHolders() } else { resharing.endPhase() }
    phaseEnds.append(height)
    (since, sinceTime) = (height, terms.time)
  }

  private func wait(in resharing: KeyGeneration, _ terms: KeyScheduleTerms) -> Wait {
    if resharing.hasEnoughDealings, !awaitsEveryDealer { return .short }
    guard let state = terms.handover, state.sparesSilentHolders, resharing.wouldPassOverHolders else {
      return .long(under: terms)
    }
    if Mutant.has(.stayerLeftOutAtOnce) { return .short }
    // CHANGE-11: without an honest holder, a faulty one can take the key with it. So it must not be able to pick a moment in
    // which the honest one only restarts.
    let isAbsenceKnown = resharing.awaitsOnlyAbsentees(state.silentSinceProposal) || Mutant.has(.restartCountsAsDeath)
    return isAbsenceKnown ? .medium(under: terms) : .extended(under: terms)
  }

  /// After a restart: ends a phase of `resharing` if the block at `height` did. A resharing that is still running has passed
  /// each of those ends, so the more lenient rule repeats them under every protocol version.
  func replay(_ resharing: inout KeyGeneration, at height: Height) {
    if phaseEnds.contains(height) { resharing.endPhaseSparingHolders() }
  }

  /// CHANGE-3: whether `resharing`, which has failed, lost dealings to complaints after it had stopped waiting for others.
  /// Those others might have made up for them, so the failure is nobody's.
  func wasTooHasty(for resharing: KeyGeneration) -> Bool {
    resharing.phase == .failed(.tooFewDealings) && phaseEnds.count == Self.complaintsPhase && !awaitsEveryDealer
      && !resharing.silentDealers.isEmpty && !Mutant.has(.hastyResharingCounts)
  }

  /// CHANGE-4, in each block once the successors have proven their shares: whether they take over from `holders` after this one.
  mutating func isDue(at height: Height, from holders: KeyCommittee, _ terms: KeyScheduleTerms) -> Bool {
    retirement?.endBlock(height, quorum: Int(holders.threshold), terms)
    // Batches go on closing meanwhile, because a lost key makes this wait a long one.
    guard retirement?.isSettled != false else { return false }
    let state = terms.handover ?? HandoverTerms()
    if dueSince == nil {
      guard state.areCommitteeKeysReady || hasPassed(.long(under: terms), at: height, time: terms.time) else {
        return false
      }
      dueSince = height
    }
    guard state.isBatchLocked, !Mutant.has(.handoverDuringLock), let dueSince else { return true }
    return height - dueSince >= BarrierRule.noticeBlocks(faults: (holders.keys.count - 1) / 3)
  }

  private func hasPassed(_ wait: Wait, at height: Height, time: Timestamp) -> Bool {
    height >= since.saturatingAdding(wait.blocks) && time >= sinceTime.saturatingAdding(wait.nanoseconds)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write((awaitsEveryDealer ? Self.awaitsEveryDealerBit : 0) | (makesFreshKey ? Self.makesFreshKeyBit : 0))
    writer.write(UInt32(truncatingIfNeeded: phaseEnds.count))
    for height in phaseEnds { writer.write(height) }
    writer.write(since)
    writer.write(sinceTime)
    writer.write(dueSince != nil)
    if let dueSince { writer.write(dueSince) }
    if makesFreshKey { writer.write(retirement) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let bits: UInt8 = try reader.read()
    guard bits <= Self.awaitsEveryDealerBit | Self.makesFreshKeyBit else { throw reader.invalid("kind of a hand-over") }
    awaitsEveryDealer = bits & Self.awaitsEveryDealerBit != 0
    makesFreshKey = bits & Self.makesFreshKeyBit != 0
    for _ in 0..<(try reader.readCount(limit: Self.phases)) { phaseEnds.append(try reader.readOrdinal()) }
    since = try reader.readOrdinal()
    sinceTime = try reader.read()
    dueSince = try reader.readBool() ? try reader.readOrdinal() : nil
    if makesFreshKey { retirement = try reader.readOptional() }
  }
}

/// The state that protocol version 5 adds to a key schedule. It keeps its initial value under earlier versions.
public struct HandoverRecord: Hashable, Sendable, WireCodable {
  var current: Handover?
  /// The number of the latest hand-over's shares. Later shares get higher ones, also if it has failed.
  var lastEpoch: Epoch = 0
  /// CHANGE-2: the group key has been in doubt, and no new shares have signed since. Changes that keep failing would otherwise
  /// displace every routine resharing, and old shares would never be wiped.
  var awaitsNewShares: Bool = false

  public init() {}

  public func encode(to writer: inout WireWriter) {
    writer.write(current)
    writer.write(lastEpoch)
    writer.write(awaitsNewShares)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    current = try reader.readOptional()
    lastEpoch = try reader.readOrdinal()
    awaitsNewShares = try reader.readBool()
  }
}
