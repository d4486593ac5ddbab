// One attempt to make a committee key: Threshold's key generation, with phases that count both blocks and time.

public import Primitives
import Sodium
public import Threshold
import Wire

/// A point on the chain.
public struct ChainMoment: Hashable, Sendable {
  public var height: Height
  /// The block's timestamp.
  public var time: Timestamp

  public init(height: Height, time: Timestamp) {
    self.height = height
    self.time = time
  }

  /// Whether at least `blocks` blocks and `nanoseconds` of block time lie between `start` and this moment.
  func isAtLeast(blocks: UInt64, nanoseconds: Int64, after start: ChainMoment) -> Bool {
    height >= start.height.saturatingAdding(blocks) && time >= start.time.saturatingAdding(nanoseconds)
  }
}

/// A ceremony under way.
public struct KeyCeremony: Sendable {
  /// Its state record. With the transcript, it determines the rest.
  struct Record: Hashable, Sendable {
    /// Counts the purpose's ceremonies from 1, so no two have the same id.
    var number: UInt64
    var members: KeyMembers
    /// Failed attempts in a row before this one.
    var failures: UInt8
    /// `KeyGeneration.phaseNumber`.
    var phase: UInt8 = 0
    var phaseStart: ChainMoment
  }

  enum Outcome {
    case made(GroupKeys)
    case failed
  }

  private(set) var record: Record
  public private(set) var state: KeyGeneration
  /// The messages that changed `state`, in chain order.
  private(set) var transcript: [KeyGenerationMessage] = []

  /// Starts a ceremony, or restores one by replaying its transcript.
  init?(
    _ record: Record, transcript: [KeyGenerationMessage] = [], purpose: KeyPurpose, chain: Digest,
    scheme: SignatureScheme
  ) {
    guard
      let ceremony = Ceremony(
        chain: chain, epoch: record.number, source: .fresh, dealers: record.members.keys,
        recipients: record.members.keys, threshold: record.members.threshold, domain: purpose.ceremonyDomain)
    else { return nil }
    self.record = record
    state = KeyGeneration(ceremony, scheme: scheme, startingAt: 0)
    for message in transcript {
      replay(toPhase: message.body.phaseNumber)
      _ = apply(message)
    }
    replay(toPhase: Int(record.phase))
  }

  public var number: UInt64 { record.number }
  public var members: KeyMembers { record.members }

  private mutating func replay(toPhase phase: Int) {
    for _ in 0..<max(0, phase - state.phaseNumber) { state.endPhase() }
  }

  /// Takes the next message of the chain. Nil if it was accepted.
  mutating func apply(_ message: KeyGenerationMessage) -> KeyGenerationRefusal? {
    let refusal: KeyGenerationRefusal? = state.apply(message)
    if refusal.changesState { transcript.append(message) }
    return refusal
  }

  /// After the last message of a block. Nil while the ceremony goes on.
  mutating func endBlock(at now: ChainMoment) -> Outcome? {
    guard hasEverybodySpoken || isWindowOver(at: now) else { return nil }
    state.endPhase()
    record.phase = UInt8(truncatingIfNeeded: state.phaseNumber)
    record.phaseStart = now
    switch state.phase {
    // Only members with an encryption key can prove a share.
    case .keys, .dealing, .complaints, .life: return count(state.hasPublishedKey) < members.quorum ? .failed : nil
    case .done(let keys): return count(state.isAlive) < members.quorum ? .failed : .made(keys)
    case .failed: return .failed
    }
  }

  /// A member that missed the first phase is not awaited in the others, so a dead one costs a single window.
  private var hasEverybodySpoken: Bool {
    state.awaited?.isEmpty ?? (count { state.hasPublishedKey($0) && !state.hasDealt($0) } == 0)
  }

  private func isWindowOver(at now: ChainMoment) -> Bool {
    now.isAtLeast(
      blocks: KeyTiming.windowBlocks(failures: record.failures),
      nanoseconds: KeyTiming.window(members: members.keys.count, failures: record.failures), after: record.phaseStart)
  }

  private func count(_ isCounted: (Participant) -> Bool) -> Int {
    (1...members.keys.count).count { isCounted(Participant(truncatingIfNeeded: $0)) }
  }
}

extension KeyCeremony.Record: WireCodable {
  func encode(to writer: inout WireWriter) {
    writer.write(number)
    writer.write(members)
    writer.write(failures)
    writer.write(phase)
    writer.write(phaseStart.height)
    writer.write(phaseStart.time)
  }

  init(from reader: inout WireReader) throws(WireError) {
    number = try reader.readOrdinal()
    members = try KeyMembers(from: &reader)
    failures = try reader.read()
    phase = try reader.read()
    phaseStart = ChainMoment(height: try reader.readOrdinal(), time: try reader.read())
    guard phase < 4 else { throw reader.invalid("phase of a key generation") }
  }
}
