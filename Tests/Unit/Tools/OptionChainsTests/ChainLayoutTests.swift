// Columns, names and times: every spelling gives the clean chain, or an error that says where and why.

import OptionChains
import Platform
import Primitives
import Testing

@Suite struct ChainLayoutTests {
  private let table = Table()

  @Test func theCleanFileHasTheRightValuesAndNoNotes() throws {
    let reading = try Reading(table.text())
    reading.expectCleanValues()
    #expect(reading.summary.notes == [] && reading.summary.rows == 10)
  }

  @Test(arguments: [nil, 3] as [Int?]) func aBlankForwardComesFromTheUnderlyingColumn(row: Int?) throws {
    let forward = table.rows[0][try #require(table.header.firstIndex(of: "futures_price"))]
    func text(_ table: Table, underlying: String) -> String {
      table.lines().enumerated().map { "\($1),\($0 == 0 ? "underlying" : underlying)\n" }.joined()
    }
    let blank = table.changing(.forward, row: row) { _ in "" }
    let reading = try Reading(text(blank, underlying: forward))
    reading.expectCleanValues()
    #expect(reading.summary.notes == ["chain.csv: used underlying where futures_price is blank"])
    #expect(refusal { try Reading(text(blank, underlying: "BTC")) }.contains("must be above zero"))
    try Reading(text(table, underlying: "60000")).expectCleanValues()
  }

  @Test func spreadsheetFormsGiveTheCleanValues() throws {
    let european = table.changingNumbers { $0.replacing(".", with: ",") }
    try Reading(european.text(";")).expectCleanValues()
    try Reading(european.changing(.strike, .forward, .index) { "\($0.prefix(2)).\($0.dropFirst(2))" }.text(";"))
      .expectCleanValues()
    try Reading(table.changing(.strike, .forward) { "\"$\($0.prefix(2)),\($0.dropFirst(2))\"" }.text())
      .expectCleanValues()
    var words = table.changing(.name, .currency) { $0.lowercased() }.changing(.kind) { $0.uppercased() }
    words.header = table.header.map { $0.replacing("_", with: " ").uppercased() }
    try Reading("Options of 7 April\n\n" + words.text("\t")).expectCleanValues()
    let indexed = table.lines().enumerated().map { "\($0 == 0 ? "" : "\($0)"),\($1),\n" }
    try Reading(indexed.joined()).expectCleanValues()
    let totalled = try Reading(table.text() + "Total,,,700000\n")
    totalled.expectCleanValues()
    #expect(totalled.summary.notes == ["chain.csv: skipped 1 total row, starting at line 12"])
  }

  @Test(arguments: ["BTC-USD-260424", "BTC-260424", "BTC_USDC-24APR26", "btc-24Apr2026", "BTC-20260424"])
  func readsOtherVenuesNames(start: String) throws {
    try Reading(table.changing(.name) { $0.replacing("BTC-24APR26", with: start) }.text()).expectCleanValues()
  }

  @Test(arguments: ["2026-04-24", "2026-04-24 00:00:00", "24APR26", "4/24/2026", "46136"])
  func anExpiryWithoutATimeOfDayIsAtEight(date: String) throws {
    let dated = table.changing(.expiry) { _ in date }
    let unnamed = format { $0.columns = [.name: "none"] }
    for reading in [try Reading(dated.text()), try Reading(dated.without(.name).text(), unnamed)] {
      reading.expectCleanValues()
      #expect(reading.summary.notes.contains { $0.contains("expiry_datetime has no time of day") })
    }
  }

  @Test(arguments: [
    (ChainColumn.strike, "63000", "strike (column 4) \"63000\" contradicts instrument_name BTC-24APR26-62000-P"),
    (.kind, "call", "option_type (column 3) \"call\" contradicts"), (.currency, "ETH", "\"ETH\" contradicts"),
    (.expiry, "2026-04-24 10:00", "which expires at 2026-04-24T08:00:00Z"), (.expiry, "2026-04-25", "contradicts"),
    (.name, "BTC-31APR26-62000-P", "is not an option name"), (.name, "BTC-PERPETUAL", "is not an option name"),
    (.time, "2026-04-07", "has no time of day"), (.time, "07/04/26 10:15", "--date-order"),
    (.time, "1950-01-01T00:00:00Z", "before 1970"), (.time, "2200-01-01T00:00:00Z", "after 2099"),
    (.mark, "-1", "from 0 to below 1e9"), (.bid, "nan", "bid_price (column 6) \"nan\" is not a number"),
    (.forward, "", "must be above zero"), (.index, "7010025", "is not within a factor of 2 of futures_price"),
    (.forward, "70250 EUR", "is not in USD"), (.ask, "0.1 ETH", "is neither in USD nor in the underlying"),
  ])
  func namesTheCellThatIsWrong(column: ChainColumn, value: String, reason: String) {
    let message = refusal { try Reading(table.changing(column, row: 1) { _ in value }.text()) }
    #expect(message.hasPrefix("chain.csv:3: ") && message.contains(reason), "\(message)")
  }

  @Test func mapsColumnsAndDerivesTheRest() throws {
    var other = table.without(.kind, .strike, .expiry, .currency, .index)
    other.header = ["Time", "Contract", "Bid", "Ask", "Theo", "Fwd", "IV"]
    #expect(refusal { try Reading(other.text()) }.hasPrefix("chain.csv:1: the header has no column timestamp, "))
    var mapped = format {
      $0.columns = [
        .time: "time", .name: "Contract", .bid: "bid", .ask: "ask", .mark: "theo", .forward: "fwd", .volatility: "iv",
      ]
    }
    let reading = try Reading(other.text(), mapped)
    reading.expectCleanValues(index: Table.forward)
    #expect(reading.summary.notes == ["chain.csv: no index price; used the nearest expiry's forward"])
    mapped.columns[.mark] = "none"
    #expect(try Reading(other.text(), mapped).options.allSatisfy { $0.mark == nil && $0.bid != nil })
    mapped.columns[.index] = "spot"
    #expect(refusal { try Reading(other.text(), mapped) }.contains("has no column spot;"))
    mapped.columns[.index] = nil
    mapped.columns[.forward] = "none"
    #expect(refusal { try Reading(other.text(), mapped) }.contains("has no column futures_price;"))
  }

  @Test(arguments: [
    "timestamp,instrument_name,best_bid_price,best_ask_price,mark_price,underlying_price,mark_iv,index_price",
    "creation_timestamp,instrument_name,bid_price,ask_price,mark_price,underlying_price,mark_iv,estimated_delivery_price",
  ])
  func readsDeribitsTickersAndBookSummaries(header: String) throws {
    var deribit = table.scaling(.volatility, by: 100).without(.kind, .strike, .expiry, .currency)
    deribit.header = header.split(separator: ",").map(String.init)
    let reading = try Reading(deribit.text())
    reading.expectCleanValues()
    #expect(reading.summary.notes.contains("chain.csv: read with Deribit's column names"))
  }

  @Test(arguments: ChainColumn.allCases) func theStandardLayoutNeedsEveryColumn(column: ChainColumn) {
    #expect(
      refusal { try Reading(table.without(column).text()) }.contains(":1: the header has no column \(column.rawValue);")
    )
  }

  @Test func refusesTwoColumnsOfOneName() {
    let doubled = table.lines().enumerated().map { $1 + ($0 == 0 ? ",mark_price\n" : ",1\n") }.joined()
    #expect(refusal { try Reading(doubled) }.hasPrefix("chain.csv:1: columns 8 and 13 could both be mark_price"))
  }

  @Test func skipsWhatIsNoChainInADirectory() throws {
    let scratch = Scratch()
    scratch.write(try gzip(table.text().utf8), as: "CHAIN.CSV.GZ")
    scratch.write([], as: "empty.csv")
    scratch.write("PK\u{3}\u{4}".utf8, as: "workbook.csv")
    let reading = try Reading(paths: [scratch.path])
    reading.expectCleanValues()
    #expect(reading.summary.skipped.map(\.path) == ["empty.csv", "workbook.csv"].map { "\(scratch.path)/\($0)" })
  }
}
