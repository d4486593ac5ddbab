// KEY-2: the delegated key behind each open order and trigger. An owner's own orders have no record, and so cost none.

public import Ledger
public import Primitives
import Wire

public struct OrderSigners: StateTables {
  private var table: Table<OrderKey, SignerRecord> = Table(id: TableID(117), since: 4)

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(busy: &table) }

  public var count: Int { table.count }

  /// Nil for an order of the owner's, and for one from before protocol version 4.
  public subscript(id: OrderID) -> PublicKey? { table[OrderKey(id)]?.key }

  /// A quote keeps its number, so a maker that requotes writes nothing.
  mutating func assign(_ id: OrderID, to key: PublicKey) {
    if self[id] != key { table.put(SignerRecord(key: key), for: OrderKey(id)) }
  }

  mutating func forget(_ id: OrderID) { if table.count > 0 { table.remove(OrderKey(id)) } }
}

private struct SignerRecord: TableRecord {
  let key: PublicKey

  init(key: PublicKey) { self.key = key }
  func encode(to writer: inout WireWriter) { writer.write(key) }
  init(from reader: inout WireReader) throws(WireError) { key = try reader.readBytes32() }
}
