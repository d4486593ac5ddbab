// Where the engine and the model disagree about the remembered and the overdue surfaces, or the bases (CARRY-1, CARRY-4,
// BASIS-1).

import Clearing
import Ledger
import Primitives
import Wire

extension Model {
  private static let trustedSurfacesTable: TableID = TableID(110)
  private static let overdueTable: TableID = TableID(111)
  private static let basesTable: TableID = TableID(132)

  func carryDifference(_ engine: ClearingHouse) -> String? {
    var stored = StoredRecords(of: [Self.trustedSurfacesTable, Self.overdueTable, Self.basesTable])
    var oracle = engine.market.oracle
    oracle.visit(&stored)
    let trusted = state.trustedSurfaces.mapValues { [$0.marketTime, $0.index, $0.forward] + $0.volatilities }
    let overdue = state.overdueSince.mapValues { [$0] }
    let bases = state.bases.mapValues { [$0.marketTime, $0.index, $0.forward, $0.reported] }
    return compare("trusted surface", stored.found[Self.trustedSurfacesTable] ?? [:], Self.encoded(trusted))
      ?? compare("overdue surface", stored.found[Self.overdueTable] ?? [:], Self.encoded(overdue))
      ?? compare("basis", stored.found[Self.basesTable] ?? [:], Self.encoded(bases))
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
