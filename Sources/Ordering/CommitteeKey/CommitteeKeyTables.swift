// How schedules are stored under the state root. The layouts are in docs/spec/cryptography/committee-keys.md.

public import Ledger
public import Primitives
import Threshold
public import Wire

/// What a client needs to know of the active key. The record exists exactly while the key is usable.
public struct PublishedKey: TableRecord {
  public let publicKey: PublicKey
  public let generation: UInt64
  public let threshold: UInt16
  /// The size of the committee that holds it.
  public let members: UInt16

  public init(publicKey: PublicKey, generation: UInt64, threshold: UInt16, members: UInt16) {
    self.publicKey = publicKey
    self.generation = generation
    self.threshold = threshold
    self.members = members
  }

  public init(_ key: ThresholdKey) {
    self.init(
      publicKey: key.publicKey, generation: key.generation, threshold: key.keys.threshold,
      members: UInt16(truncatingIfNeeded: key.members.count))
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(publicKey)
    writer.write(generation)
    writer.write(threshold)
    writer.write(members)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    publicKey = try reader.readBytes32()
    generation = try reader.readOrdinal()
    threshold = try reader.read()
    members = try reader.read()
  }
}

/// A purpose's keys and counters.
public struct CommitteeKeyRecord: TableRecord {
  let schedule: CommitteeKeySchedule.Record

  init(_ schedule: CommitteeKeySchedule.Record) { self.schedule = schedule }

  public var active: ThresholdKey? { schedule.active }

  public func encode(to writer: inout WireWriter) { writer.write(schedule) }

  public init(from reader: inout WireReader) throws(WireError) {
    schedule = try CommitteeKeySchedule.Record(from: &reader)
  }
}

public struct CommitteeKeyTables: StateTables {
  public private(set) var schedules: Table<KeyPurpose, CommitteeKeyRecord> = Table(id: TableID(69), since: 2)
  private var ceremonies: Table<KeyPurpose, KeyCeremony.Record> = Table(id: TableID(70), since: 2)
  public private(set) var published: Table<KeyPurpose, PublishedKey> = Table(id: TableID(71), since: 2)
  private var transcripts: Table<TranscriptKey, TranscriptRecord> = Table(id: TableID(72), since: 2)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (
      visitor.list(&schedules), visitor.list(&ceremonies), visitor.list(&published), visitor.list(&transcripts)
    )
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }
}

extension CommitteeKeyTables {
  /// Empty tables. Declared in an extension, and with an unused parameter, so that Swift still synthesizes its initializers.
  public init(_: Void = ()) { self.init() }

  /// Writes what has changed since the schedule was last stored, which is nothing in most blocks.
  public mutating func store(_ schedule: CommitteeKeySchedule) {
    let purpose: KeyPurpose = schedule.purpose
    if schedule.record != schedules[purpose]?.schedule ?? CommitteeKeySchedule.Record() {
      schedules.put(CommitteeKeyRecord(schedule.record), for: purpose)
      if let key = schedule.active { published.put(PublishedKey(key), for: purpose) } else { published.remove(purpose) }
    }
    if let stored = ceremonies[purpose], stored.number != schedule.ceremony?.number {
      ceremonies.remove(purpose)
      var place: Int = 0
      while transcripts.remove(TranscriptKey(purpose, place)) != nil { place += 1 }
    }
    guard let ceremony = schedule.ceremony else { return }
    if ceremonies[purpose] != ceremony.record { ceremonies.put(ceremony.record, for: purpose) }
    for place in ceremony.transcript.indices.reversed() {
      if transcripts.contains(TranscriptKey(purpose, place)) { break }
      transcripts.put(TranscriptRecord(message: ceremony.transcript[place]), for: TranscriptKey(purpose, place))
    }
  }

  /// After a restart or a state sync: makes `schedule` the one that was stored.
  public func load(into schedule: inout CommitteeKeySchedule) {
    let purpose: KeyPurpose = schedule.purpose
    var transcript: [KeyGenerationMessage] = []
    while let next = transcripts[TranscriptKey(purpose, transcript.count)] { transcript.append(next.message) }
    schedule.restore(
      schedules[purpose]?.schedule ?? CommitteeKeySchedule.Record(), ceremony: ceremonies[purpose],
      transcript: transcript)
  }
}

extension KeyCeremony.Record: TableRecord {}

private struct TranscriptKey: TableKey {
  let purpose: KeyPurpose
  let place: UInt32

  init(_ purpose: KeyPurpose, _ place: Int) {
    self.purpose = purpose
    self.place = UInt32(truncatingIfNeeded: place)
  }

  func encode(to writer: inout WireWriter) {
    writer.write(purpose)
    writer.write(place)
  }

  init(from reader: inout WireReader) throws(WireError) {
    purpose = try KeyPurpose(from: &reader)
    place = try reader.read()
  }
}

private struct TranscriptRecord: TableRecord {
  let message: KeyGenerationMessage

  init(message: KeyGenerationMessage) { self.message = message }
  func encode(to writer: inout WireWriter) { writer.write(message) }
  init(from reader: inout WireReader) throws(WireError) { message = try KeyGenerationMessage(from: &reader) }
}
