// KEY-1: the times at which an account's delegated keys end. `DelegationsRecord` keeps its released layout.

public import Ledger
public import Primitives
public import Wire

public struct KeyExpiriesRecord: TableRecord, Hashable {
  /// Real times. A key that is not here ends by height alone.
  public var times: [PublicKey: Timestamp] = [:]

  package init() {}

  public func encode(to writer: inout WireWriter) {
    writer.write(UInt32(clamping: times.count))
    for (key, time) in times.sorted(by: { $0.key < $1.key }) {
      writer.write(key)
      writer.write(time)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    var last: PublicKey?
    for _ in 0..<(try reader.readCount(limit: Limits.maxDelegations)) {
      let key: PublicKey = try reader.readBytes32()
      guard last.map({ $0 < key }) ?? true else { throw reader.invalid("order of keys") }
      (times[key], last) = (try reader.read(Timestamp.self), key)
    }
  }
}
