// Where the engine and the model disagree about waterfall payments, repairs, the backlog of reviews, bonds and pending smiles.

import Clearing
import Governance
import Ledger
import Primitives
import Wire

extension Model {
  private static let paymentsTable: TableID = TableID(108)
  private static let backlogTable: TableID = TableID(119)
  private static let repairsTable: TableID = TableID(131)

  func bystanderDifference(_ engine: ClearingHouse) -> String? {
    var bonds: [AccountID: Amount] = [:]
    engine.market.rulebook.governance.bonds.forEach { bonds[$0] = $1 }
    var isPending: [Series: Bool] = [:]
    engine.market.oracle.tables.smiles.forEach { key, _, record in
      isPending[Series(underlying: key.underlying, expiry: key.expiry)] = record.fault == .jump
    }

    // Default management keeps these tables to itself, so they are compared as they are stored.
    var stored = StoredRecords(of: [Self.paymentsTable, Self.backlogTable, Self.repairsTable])
    var defaults = engine.defaults
    defaults.visit(&stored)
    var payments: [[UInt8]: [UInt8]] = [:]
    for (payer, amount) in state.payments {
      payments[AccountKey(payer.id).wireBytes + [payer.layer]] = StoredAmount(amount: Amount(amount)).wireBytes
    }
    var repairs: [[UInt8]: [UInt8]] = [:]
    for (id, records) in state.tearUps {
      for (underlying, record) in records { repairs[AccountKey(id).wireBytes + [underlying]] = record.wireBytes }
    }
    var backlog: [[UInt8]: [UInt8]] = [:]
    backlog[SingletonKey().wireBytes] = state.backlog?.wireBytes
    return compare("bond", bonds, state.bonds) ?? compare(
      "pending smile", isPending, state.smiles.mapValues { $0.pending != nil })
      ?? compare("waterfall payment", stored.found[Self.paymentsTable] ?? [:], payments)
      ?? compare("repair", stored.found[Self.repairsTable] ?? [:], repairs)
      ?? compare("backlog of reviews", stored.found[Self.backlogTable] ?? [:], backlog)
  }
}

extension Backlog: WireEncodable {
  func encode(to writer: inout WireWriter) {
    writer.write(priced)
    writer.write(next)
  }
}

extension TearUps: WireEncodable {
  func encode(to writer: inout WireWriter) {
    for lots in [former, taken, traded, left] {
      writer.write(UInt32(lots.count))
      for id in lots.keys.sorted() {
        writer.write(id)
        writer.write(lots[id] ?? 0)
      }
    }
    writer.write(UInt32(earlierExcess.count))
    let excesses = earlierExcess.map { ($0.key.expiry ?? 0, $0.key.slot, $0.key.strike ?? 0, $0.value) }
    for (expiry, slot, strike, share) in excesses.sorted(by: <) {
      writer.write(expiry)
      writer.write(UInt8(slot))
      writer.write(strike)
      writer.write(Int64(share))
    }
    writer.write(Int64(cost))
    writer.write(time)
    writer.write(triedAt)
  }
}

private struct StoredAmount: WireEncodable {
  let amount: Amount

  func encode(to writer: inout WireWriter) { writer.write(amount) }
}
