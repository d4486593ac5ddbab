// The binary bodies of `POST /v1/records`.

public import ChainModel
public import Primitives
public import Wire

public struct RecordsRequest: Hashable, Sendable, WireCodable {
  public static let namesMax: Int = CertifiedRecords.entriesMax
  /// Of the values and paths in one answer.
  public static let answerBytesMax: Int = CertifiedRecords.valueBytesMax

  public var names: [RecordName]

  public init(_ names: [RecordName]) { self.names = names }

  public func encode(to writer: inout WireWriter) { writer.write(names) }

  public init(from reader: inout WireReader) throws(WireError) { names = try reader.readArray(limit: Self.namesMax) }
}

/// Records of one final state, without proof.
public struct RecordValues: Hashable, Sendable, WireCodable {
  public var height: Height
  /// Of the block at `height`.
  public var time: Timestamp
  public var stateRoot: Digest
  /// In the order of the request; nil where there is no such record.
  public var values: [[UInt8]?]

  public init(height: Height, time: Timestamp, stateRoot: Digest, values: [[UInt8]?]) {
    self.height = height
    self.time = time
    self.stateRoot = stateRoot
    self.values = values
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(height)
    writer.write(time)
    writer.write(stateRoot)
    writer.write(UInt32(truncatingIfNeeded: values.count))
    for value in values {
      writer.write(value != nil)
      if let value { writer.write(bytes: value) }
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    height = try reader.readOrdinal()
    time = try reader.read()
    stateRoot = try reader.readBytes32()
    values = []
    for _ in 0..<(try reader.readCount(limit: RecordsRequest.namesMax)) {
      values.append(try reader.readBool() ? try reader.readBytes(limit: RecordsRequest.answerBytesMax) : nil)
    }
  }
}
