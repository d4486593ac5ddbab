// Printed records with their paths in the state tree, verified, and what an account document must say by them.

import APIModel
import ChainModel
import ClearingModel
import Ledger
import Platform
import Primitives
import Wire

struct ProvenRecords {
  private struct Item {
    var table: TableID
    var key: [UInt8]
    var value: [UInt8]
  }

  private var items: [Item] = []
  /// The keys that are proven to have no record, with empty values.
  private var absent: [Item] = []
  /// The records as they were printed; everything in them was checked.
  let document: JSONValue
  private static let countMax = 100_000

  /// Refuses a record whose path does not end in the root.
  init(_ proof: JSONValue, root: Digest, allowsAbsence: Bool) throws(ProofFault) {
    guard let records = proof["records"], let list = records.array, !list.isEmpty, list.count <= Self.countMax else {
      throw ProofFault("proof.records is not a list of 1 to \(Self.countMax) records")
    }
    document = records
    for (place, record) in list.enumerated() {
      let name = "proof.records.\(place)"
      guard let members = record.object, members.keys.allSatisfy(["table", "key", "value", "path"].contains) else {
        throw ProofFault("\(name) is not a record")
      }
      guard let number = record["table"]?.integer, let table = UInt8(exactly: number) else {
        throw ProofFault("\(name).table is not a table number")
      }
      guard let value = record["value"], value != .null || allowsAbsence else {
        throw ProofFault("\(name) proves that a record is absent, which supports nothing in the document")
      }
      let item = Item(
        table: TableID(table), key: try Self.hex(record["key"], name + ".key"),
        value: value == .null ? [] : try Self.hex(value, name + ".value"))
      let path: StateProof = try Self.decode(try Self.hex(record["path"], name + ".path"), name + ".path")
      guard path.verify(root: root, table: item.table, key: item.key, value: value == .null ? nil : item.value) else {
        throw ProofFault("\(name) is not under the certified state root")
      }
      guard !items.contains(where: { $0.table == item.table && $0.key == item.key }) else {
        throw ProofFault("\(name) appears twice")
      }
      if value == .null { absent.append(item) } else { items.append(item) }
    }
  }

  private static func hex(_ value: JSONValue?, _ name: String) throws(ProofFault) -> [UInt8] {
    guard let text = value?.string, let bytes = Hex.decode(text) else {
      throw ProofFault("\(name) is not hexadecimal text")
    }
    return bytes
  }

  private static func decode<Value: WireDecodable>(_ bytes: [UInt8], _ name: String) throws(ProofFault) -> Value {
    do throws(WireError) {
      return try WireReader.decode(Value.self, from: bytes)
    } catch {
      throw ProofFault("\(name) does not decode: \(error)")
    }
  }

  /// What the numbers of underlyings mean.
  func underlyings() throws(ProofFault) -> [UnderlyingTerms] {
    guard let item = items.first(where: { $0.table == BlockRecord.table }) else {
      throw ProofFault("the record of the block, which names the underlyings, is not in the proof")
    }
    let record: BlockRecord = try Self.decode(item.value, "the record of the block")
    return record.underlyings
  }

  /// The one record of a table among them, beside that of the block; refuses records of anything else.
  func only<Key: TableKey, Record: TableRecord>(in table: TableID, _ noun: String) throws(ProofFault) -> (Key, Record) {
    let own = items.filter { $0.table != BlockRecord.table }
    guard own.count == 1, let item = own.first, item.table == table else {
      throw ProofFault("proof.records is not the record of one \(noun)")
    }
    return (try Self.decode(item.key, "the \(noun)'s key"), try Self.decode(item.value, "the \(noun)'s record"))
  }

  /// Nil if the proof has no record with this key.
  func record<Record: WireDecodable>(in table: TableID, _ key: some TableKey) throws(ProofFault) -> Record? {
    let bytes: [UInt8] = key.wireBytes
    guard let item = items.first(where: { $0.table == table && $0.key == bytes }) else { return nil }
    let record: Record = try Self.decode(item.value, "the record of table \(table.rawValue)")
    return record
  }

  /// Nil if the proof shows that there is no such record. Refuses a proof that says nothing about the key.
  func recordOrAbsence<Record: WireDecodable>(in table: TableID, _ key: some TableKey) throws(ProofFault) -> Record? {
    if let record: Record = try record(in: table, key) { return record }
    let bytes: [UInt8] = key.wireBytes
    guard absent.contains(where: { $0.table == table && $0.key == bytes }) else {
      throw ProofFault("proof.records lacks the record \(Hex.encode(bytes)) of table \(table.rawValue)")
    }
    return nil
  }

  // MARK: Accounts

  /// The fields of an account's document that its records determine. Refuses records of anything else.
  func expectedAccount(_ account: AccountID) throws(ProofFault) -> [String: JSONValue] {
    let underlyings = try underlyings()
    var own: AccountRecord?
    var positions: [(key: InstrumentID, document: JSONValue)] = []
    var orders: [(key: OrderID, document: JSONValue)] = []
    var triggers: [(key: OrderID, document: JSONValue)] = []
    for (place, item) in items.enumerated() {
      let name = "proof.records.\(place)"
      let owner: AccountID
      switch item.table {
      case ClearingTable.accounts:
        let key: AccountKey = try Self.decode(item.key, name)
        owner = key.id
        own = try Self.decode(item.value, name)
      case ClearingTable.positions:
        let key: PositionKey = try Self.decode(item.key, name)
        owner = key.account
        let total = try fundingTotal(of: key.instrument)
        positions.append((key.instrument, Self.document(key, try Self.decode(item.value, name), total, underlyings)))
      case ClearingTable.orders:
        let key: OrderKey = try Self.decode(item.key, name)
        let record: OrderRecord = try Self.decode(item.value, name)
        owner = record.account
        orders.append((key.id, .object(Self.order(key.id, record, underlyings))))
      case ClearingTable.triggers:
        let key: OrderKey = try Self.decode(item.key, name)
        let record: TriggerRecord = try Self.decode(item.value, name)
        owner = record.account
        let document = TriggerDocument(TriggerView(key.id, record), underlyings: underlyings)
        triggers.append((key.id, .object(JSONValue.members(of: document))))
      case BlockRecord.table, ClearingTable.solvency, ClearingTable.funding: continue
      default: throw ProofFault("\(name) is from table \(item.table.rawValue), which holds no account data")
      }
      guard owner == account else { throw ProofFault("\(name) belongs to another account") }
    }
    guard let own else { throw ProofFault("the account's own record is not in the proof") }
    return [
      "account": .string(account.hex), "address": .string(account.address),
      "balances": .object(["USD": .string(money(own.cash))]),
      "margin": .object(["mode": .string(MarginMode(own).rawValue)]),
      "positions": .array(positions.sorted { $0.key < $1.key }.map(\.document)),
      "orders": .array(orders.sorted { $0.key < $1.key }.map(\.document)),
      "triggers": .array(triggers.sorted { $0.key < $1.key }.map(\.document)),
    ]
  }

  func expectedOrder(_ id: OrderID, _ record: OrderRecord) throws(ProofFault) -> [String: JSONValue] {
    Self.order(id, record, try underlyings())
  }

  /// INV-20: the account's balance has to be in the sum of all that the house owes, by the printed path.
  func expectedSolvency(_ account: AccountID, _ printed: JSONValue) throws(ProofFault) -> JSONValue {
    guard let sum = items.first(where: { $0.table == ClearingTable.solvency }),
      let own = items.first(where: { $0.table == ClearingTable.accounts })
    else { throw ProofFault("the total liabilities record is not in the proof") }
    let record: SolvencyRecord = try Self.decode(sum.value, "the total liabilities record")
    let balance: AccountRecord = try Self.decode(own.value, "the account's record")
    let path: SumPath = try Self.decode(
      try Self.hex(printed["path"], "proof.solvency.path"), "proof.solvency.path")
    guard record.includes(account, cash: balance.cash, by: path) else {
      throw ProofFault("proof.solvency: the account's balance is not included in the total liabilities")
    }
    let expected = ProofDocument.Solvency(record, path)
    return .object([
      "owed": .string(expected.owed), "held": .string(expected.held), "accounts": .integer(Int64(record.accounts)),
      "path": .string(expected.path),
    ])
  }

  /// A perpetual's entry value says nothing without its funding total, so the proof must have that record too (PERP-3).
  private func fundingTotal(of id: InstrumentID) throws(ProofFault) -> FundingTotal {
    guard id.isPerpetual else { return .zero }
    guard let item = items.first(where: { $0.table == ClearingTable.funding && $0.key == id.wireBytes }) else {
      throw ProofFault("the funding record of a perpetual is not in the proof")
    }
    let record: FundingRecord = try Self.decode(item.value, "the funding record")
    return record.total
  }

  private static func document(
    _ key: PositionKey, _ record: PositionRecord, _ total: FundingTotal, _ underlyings: [UnderlyingTerms]
  ) -> JSONValue {
    .object([
      "instrument": .string(InstrumentName.format(key.instrument, underlyings: underlyings)),
      "quantity": .string(lots(record.quantity)),
      "averagePrice": .string(money(total.breakEvenPrice(of: record))),
    ])
  }

  private static func order(
    _ id: OrderID, _ record: OrderRecord, _ underlyings: [UnderlyingTerms]
  ) -> [String: JSONValue] {
    var members = JSONValue.members(of: OrderDocument(OrderView(id, record), underlyings: underlyings))
    // In other records.
    (members["shown"], members["volatility"]) = (nil, nil)
    return members
  }
}
