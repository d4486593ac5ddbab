// The bytes of the probe file: a header that names its owner, a record of the whole log, and appended records of later
// changes. docs/spec/operations/reliability.md gives the layout.

public import Primitives
import Sodium
import Wire

public struct ProbeFileFormat: Sendable {
  /// Why a file cannot be used.
  public enum Fault: Error, Equatable, CustomStringConvertible {
    case notAProbeFile
    case foreign
    case damaged(offset: Int)

    public var description: String {
      switch self {
      case .notAProbeFile: "it is not a probe file"
      case .foreign: "it belongs to another validator or chain"
      case .damaged(let offset): "it is damaged at byte \(offset)"
      }
    }
  }

  /// A writer replaces the file before it grows beyond this. A whole day takes 605 kB.
  public static let bytesMax: Int = 2 << 20

  private static let magic: [UInt8] = Array("novation-probes/1\n".utf8)
  private static let checksumBytes: Int = 4
  private static let spanBytes: Int = 12
  private static let resultBytes: Int = 7
  private static let busyFlag: UInt8 = 0x80
  private static let closedFlag: UInt8 = 0x40

  private let owner: [UInt8]

  public init(chain: Digest, validator: PublicKey) { owner = chain.bytes + validator.bytes }

  /// A whole file.
  public func encode(_ log: ProbeLog) -> [UInt8] {
    Self.magic + Self.withChecksum(owner) + record(of: log.seconds, in: log)
  }

  /// What to append to a file after these seconds have changed.
  public func record(of seconds: Range<UnixSecond>, in log: ProbeLog) -> [UInt8] {
    let held: Range<UnixSecond> = seconds.clamped(to: log.seconds)
    var span: WireWriter = WireWriter(capacity: Self.spanBytes)
    span.write(held.lowerBound)
    span.write(UInt32(held.count))
    var results: WireWriter = WireWriter(capacity: held.count * Self.resultBytes)
    for second in held {
      let result: ProbeResult? = log[second]
      let flags = (result?.isBusy == true ? Self.busyFlag : 0) | (result?.isMarketClosed == true ? Self.closedFlag : 0)
      results.write((result?.outcome.rawValue ?? 0) | flags)
      results.write(result?.millisecond ?? 0)
      results.write(result?.microseconds ?? 0)
    }
    return Self.withChecksum(span.finish()) + Self.withChecksum(results.finish())
  }

  /// An appended record that a crash cut short or left as zeros is ignored. Anything else that is wrong is a fault.
  public func decode(_ bytes: [UInt8]) throws(Fault) -> ProbeLog {
    guard bytes.starts(with: Self.magic) else { throw .notAProbeFile }
    var rest: ArraySlice<UInt8> = bytes.dropFirst(Self.magic.count)
    guard let named: [UInt8] = try Self.take(owner.count, from: &rest) else { throw .damaged(offset: bytes.count) }
    guard named == owner else { throw .foreign }
    var log: ProbeLog = ProbeLog()
    guard try Self.applyRecord(from: &rest, to: &log, isFirst: true) else { throw .damaged(offset: bytes.count) }
    while rest.contains(where: { $0 != 0 }), try Self.applyRecord(from: &rest, to: &log, isFirst: false) {}
    log.advance(to: log.seconds.upperBound * Duration64.second)
    return log
  }

  /// False if the bytes end within the record.
  private static func applyRecord(
    from rest: inout ArraySlice<UInt8>, to log: inout ProbeLog, isFirst: Bool
  ) throws(Fault) -> Bool {
    let fault: Fault = .damaged(offset: rest.startIndex)
    guard let span: [UInt8] = try take(spanBytes, from: &rest) else { return false }
    var reader: WireReader = WireReader(span)
    // An appended record never leaves a gap, so the work of reading is bounded by the file's size.
    guard let first: UnixSecond = try? reader.read(), let count: UInt32 = try? reader.read(),
      count <= ProbeLog.capacity,
      (0...ProbeLog.lastSecond - Int64(count)).contains(first),
      isFirst || log.isEmpty || first <= log.seconds.upperBound
    else { throw fault }
    guard let results: [UInt8] = try take(Int(count) * resultBytes, from: &rest) else { return false }
    reader = WireReader(results)
    for second in first..<first + Int64(count) {
      do { log.record(try readResult(from: &reader), at: second) } catch { throw fault }
    }
    return true
  }

  private static func readResult(from reader: inout WireReader) throws(WireError) -> ProbeResult? {
    let kind: UInt8 = try reader.read()
    let millisecond: UInt16 = try reader.read()
    let microseconds: UInt32 = try reader.read()
    guard kind != 0 else { return nil }
    guard let outcome = ProbeOutcome(rawValue: kind & ~(busyFlag | closedFlag)), millisecond < 1_000 else {
      throw reader.invalid("probe result")
    }
    return ProbeResult(
      outcome, offset: Int64(millisecond) * Duration64.millisecond,
      latency: Int64(microseconds) * Duration64.microsecond, isBusy: kind & busyFlag != 0,
      isMarketClosed: kind & closedFlag != 0)
  }

  private static func withChecksum(_ bytes: [UInt8]) -> [UInt8] {
    bytes + Blake2b.hash(bytes).bytes.prefix(checksumBytes)
  }

  /// Takes `count` bytes and their checksum. Nil if there are fewer.
  private static func take(_ count: Int, from rest: inout ArraySlice<UInt8>) throws(Fault) -> [UInt8]? {
    guard rest.count >= count + checksumBytes else { return nil }
    let bytes: [UInt8] = Array(rest.prefix(count))
    guard rest.starts(with: withChecksum(bytes)) else { throw .damaged(offset: rest.startIndex) }
    rest = rest.dropFirst(count + checksumBytes)
    return bytes
  }
}
