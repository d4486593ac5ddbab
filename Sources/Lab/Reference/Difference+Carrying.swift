// Where the engine and the model disagree about the remembered and the overdue surfaces (CARRY-1, CARRY-4).

import Clearing
import Ledger
import Primitives
import Wire

extension Model {
  private static let trustedSurfacesTable: TableID = TableID(110)
  private static let overdueTable: TableID = TableID(111)

  func carryDifference(_ engine: ClearingHouse) -> String? {
    var stored = StoredRecords(of: [Self.trustedSurfacesTable, Self.overdueTable])
    var oracle = engine.market.oracle
    oracle.visit(&stored)
    let trusted = state.trustedSurfaces.mapValues { [$0.marketTime, $0.index, $0.forward] + $0.volatilities }
    let overdue = state.overdueSince.mapValues { [$0] }
    return compare("trusted surface", stored.found[Self.trustedSurfacesTable] ?? [:], Self.encoded(trusted))
      ?? compare("overdue surface", stored.found[Self.overdueTable] ?? [:], Self.encoded(overdue))
  }

  private static func encoded(_ records: [Series: [Int64]]) -> [[UInt8]: [UInt8]] {
    var table: [[UInt8]: [UInt8]] = [:]
    for (series, values) in records {
      table[FeedKey(series.underlying, series.expiry).wireBytes] = StoredNumbers(values: values).wireBytes
    }
    return table
  }
}

private struct StoredNumbers: WireEncodable {
  let values: [Int64]

  func encode(to writer: inout WireWriter) {
    for value in values { writer.write(value) }
  }
}
