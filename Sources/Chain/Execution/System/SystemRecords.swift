// The records of the system itself, beside those of the clearing house, in the same state tree and under the same root.

public import ChainModel
public import Ledger
public import Primitives
public import Threshold
public import Wire

/// Which shares sign, and how key generation stands at the start of the one under way.
public struct KeyScheduleRecord: TableRecord {
  public var schedule: KeySchedule.Record
  /// Messages of the key generation under way, in `KeyMessageRecord`s.
  public var messages: UInt32

  public init(schedule: KeySchedule.Record, messages: UInt32) {
    self.schedule = schedule
    self.messages = messages
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(schedule)
    writer.write(messages)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    schedule = try KeySchedule.Record(from: &reader)
    messages = try reader.read()
  }
}

extension KeySchedule.Supplement: TableRecord {}
extension HandoverRecord: TableRecord {}
extension CeremonyPace: TableRecord {}
extension ActivatedSuccession: TableRecord {}

/// The generation of the key that a succession introduced, from 1.
public struct GenerationKey: TableKey {
  public var generation: UInt32
  public init(_ generation: UInt32) { self.generation = generation }
  public func encode(to writer: inout WireWriter) { writer.write(generation) }
  public init(from reader: inout WireReader) throws(WireError) { generation = try reader.read() }
}

extension NextKeyRecord {
  /// What the state promises while `succession` waits for its certificate.
  public init(_ succession: KeySuccession) { self.init(newKey: succession.newKey, generation: succession.generation) }
}

/// The group key whose successor a `NextKeyRecord` names.
public struct RetiringKey: TableKey {
  public var key: PublicKey
  public init(_ key: PublicKey) { self.key = key }
  public func encode(to writer: inout WireWriter) { writer.write(key) }
  public init(from reader: inout WireReader) throws(WireError) { key = try reader.readBytes32() }
}

/// Place of a message in the order of the chain, from the start of its key generation.
public struct KeyMessageKey: TableKey {
  public var place: UInt32
  public init(_ place: UInt32) { self.place = place }
  public func encode(to writer: inout WireWriter) { writer.write(place) }
  public init(from reader: inout WireReader) throws(WireError) { place = try reader.read() }
}

/// A message of the key generation under way that changed something.
public struct KeyMessageRecord: TableRecord {
  public var height: Height
  public var message: KeyGenerationMessage

  public init(height: Height, message: KeyGenerationMessage) {
    self.height = height
    self.message = message
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(height)
    writer.write(message)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    height = try reader.readOrdinal()
    message = try KeyGenerationMessage(from: &reader)
  }
}
