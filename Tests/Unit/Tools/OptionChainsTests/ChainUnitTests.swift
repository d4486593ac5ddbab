// Units are inferred from the numbers. A file that mixes them, or has others, is refused.

import OptionChains
import Testing

@Suite struct ChainUnitTests {
  private let table = Table()

  @Test(arguments: [false, true], [false, true])
  func infersEveryCombination(isDollars: Bool, isPercent: Bool) throws {
    let written = (isDollars ? table.inDollars() : table).scaling(.volatility, by: isPercent ? 100 : 1)
    let reading = try Reading(written.text())
    reading.expectCleanValues()
    #expect(
      reading.summary.notes
        == (isDollars ? ["chain.csv: read bid_price, ask_price, mark_price in USD, not in coin"] : [])
        + (isPercent ? ["chain.csv: read implied_volatility in percent"] : []))
    // Any single row is enough.
    for row in written.rows {
      var single = written
      single.rows = [row]
      let option = try #require(try Reading(single.text()).options.first)
      #expect(reading.options.contains(option))
    }
  }

  @Test func eachColumnAndFileHasItsOwnUnit() throws {
    try Reading(table.scaling(.mark, by: Table.forward).text()).expectCleanValues()
    try Reading(table.scaling(.ask, by: Table.forward).text()).expectCleanValues()
    try Reading(table.inDollars().changing(.mark) { _ in "" }.text()).options.forEach { #expect(($0.bid ?? 0) < 9_000) }
    let scratch = Scratch()
    var (first, second) = (table, table.inDollars().scaling(.volatility, by: 100))
    (first.rows, second.rows) = (Array(first.rows[..<4]), Array(second.rows[4...]))
    try Reading(paths: [scratch.write(first.text().utf8, as: "a"), scratch.write(second.text().utf8, as: "b")])
      .expectCleanValues()
  }

  @Test func eachUnderlyingHasItsOwnUnit() throws {
    var both = table.inDollars().changing(.name, .currency) { $0.replacing("BTC", with: "ETH") }
    both.rows += table.rows
    let reading = try Reading(both.text())
    #expect(reading.summary.notes == ["chain.csv: read bid_price, ask_price, mark_price of ETH in USD, not in coin"])
    #expect(
      zip(reading.options[..<10], reading.options[10...]).allSatisfy { abs(($0.mark ?? 0) - ($1.mark ?? 1)) < 1e-6 })
  }

  /// 6 is 600 % in one file and 6 % in the other.
  @Test(arguments: [(6.0, 1.0), (0.06, 100.0)]) func pricesDecideAnAmbiguousVolatility(value: Double, scale: Double)
    throws
  {
    let written = Table(volatility: value).scaling(.volatility, by: scale)
    #expect(try Reading(written.text()).options.allSatisfy { $0.volatility == value })
    let bare = written.changing(.bid, .ask, .mark) { _ in "" }.text()
    #expect(refusal { try Reading(bare) }.hasSuffix("could be a fraction or percent; give --volatility-unit"))
    #expect(try Reading(bare, format { $0.volatilityUnit = .percent }).options[0].volatility == 0.06)
  }

  @Test func readsUnitsInCells() throws {
    try Reading(table.scaling(.volatility, by: 100).changing(.volatility) { $0 + "%" }.text()).expectCleanValues()
    try Reading(table.inDollars().changing(.bid) { "$" + $0 }.text()).expectCleanValues()
    try Reading(table.changing(.bid) { $0 + " BTC" }.text()).expectCleanValues()
    #expect(
      refusal { try Reading(table.changing(.bid) { "$" + $0 }.text()) }
        == "chain.csv:2: bid_price matches Black-76 in coin, but line 2 labels it USD")
  }

  @Test func refusesAStatedUnitThatTheNumbersContradict() {
    #expect(
      refusal { try Reading(table.inDollars().text(), format { $0.priceUnit = .coin }) }
        == "chain.csv:2: mark_price matches Black-76 in USD, but --price-unit says coin")
    #expect(
      refusal { try Reading(table.text(), format { $0.volatilityUnit = .percent }) }
        .hasSuffix("its unit is fraction, not percent"))
    #expect(
      refusal { try Reading(table.scaling(.volatility, by: 100).text(), format { $0.volatilityUnit = .fraction }) }
        .hasSuffix("its unit is percent, not fraction"))
  }

  @Test(arguments: 0..<10) func refusesARowInAnotherUnit(row: Int) {
    let percent = table.scaling(.volatility, by: 100)
    let cases = [
      (table.inDollars(row: row), "mark_price", "is in USD, but the other rows are in coin"),
      (table.scaling(.bid, row: row, by: Table.forward), "bid_price", "is in USD, but"),
      (table.scaling(.ask, row: row, by: Table.forward), "ask_price", "is in USD, but"),
      (table.inDollars().scaling(.mark, row: row, by: 1 / Table.forward), "mark_price", "is in coin, but"),
      (table.scaling(.volatility, row: row, by: 100), "implied_volatility", "is in percent, but"),
      (percent.scaling(.volatility, row: row, by: 0.01), "implied_volatility", "is a fraction, but"),
    ]
    for (mixed, column, reason) in cases {
      let message = refusal { try Reading(mixed.text()) }
      #expect(message.hasPrefix("chain.csv:\(row + 2): \(column) ") && message.contains(reason), "\(message)")
    }
  }

  /// Percent of the forward, basis points, a tenth of a contract, and cents.
  @Test(arguments: [100, 10_000, 0.1, 100 * Table.forward]) func refusesOtherPriceUnits(factor: Double) {
    let scaled = [.bid, .ask, .mark].reduce(table) { $0.scaling($1, by: factor) }
    #expect(refusal { try Reading(scaled.text()) }.hasPrefix("chain.csv:2: mark_price is neither in coin nor in USD"))
  }

  @Test func refusesOtherSlips() {
    let swapped = format { $0.columns = [.bid: "ask_price", .ask: "bid_price"] }
    #expect(refusal { try Reading(table.text(), swapped) }.contains("ask_price is above bid_price in most rows"))
    #expect(refusal { try Reading(table.scaling(.volatility, by: 10_000).text()) }.contains("no annual volatility"))
    let thousands = table.scaling(.forward, by: 0.001).scaling(.index, by: 0.001)
    #expect(refusal { try Reading(thousands.text()) }.contains("futures_price 70.2505 is far from the strikes"))
    let excessive = table.changing(.mark, row: 4) { _ in "1.5" }
    #expect(
      refusal { try Reading(excessive.text()) }.hasPrefix("chain.csv:6: mark_price 1.5 read in coin is more than"))
  }

  @Test func acceptsOddQuotesAndNotesAPoorFit() throws {
    let odd = table.changing(.ask, row: 1) { _ in "2.5" }.changing(.bid, row: 2) { _ in "0.000001" }
      .changing(.bid, row: 3) { _ in "0.2" }
    #expect(try Reading(odd.text()).summary.notes == ["the bid is above the ask in 1 row"])
    let notes = try Reading(table.scaling(.volatility, by: 2).text()).summary.notes
    #expect(notes.count == 1 && notes[0].contains("mark_price differs from Black-76"))
  }
}
