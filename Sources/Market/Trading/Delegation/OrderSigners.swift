// The table that names the delegated key behind each open order and trigger (KEY-2).
//
// It lets an owner revoke a key together with everything that the key has placed. Orders that the owner signed have no
// record here, so an account without delegated keys pays nothing for it.

public import Ledger
public import MarketState
public import Primitives
import Wire

public struct OrderSigners: StateTables {
  private var table: Table<OrderKey, SignerRecord> = Table(id: TableID(117), since: 4)

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(busy: &table) }

  public var count: Int { table.count }

  /// Nil for an order that the owner signed, and for one that is older than this table.
  public subscript(id: OrderID) -> PublicKey? { table[OrderKey(id)]?.key }

  /// Writes only if the key changes. A quote keeps its number, so a maker that requotes causes no write.
  mutating func assign(_ id: OrderID, to key: PublicKey) {
    if self[id] != key { table.put(SignerRecord(key: key), for: OrderKey(id)) }
  }

  /// Called for every order that ends, so an empty table skips the look-up.
  mutating func forget(_ id: OrderID) {
    if table.count > 0 { table.remove(OrderKey(id)) }
  }
}

private struct SignerRecord: TableRecord {
  let key: PublicKey

  init(key: PublicKey) { self.key = key }

  func encode(to writer: inout WireWriter) { writer.write(key) }

  init(from reader: inout WireReader) throws(WireError) { key = try reader.readBytes32() }
}
