// The chains beside the repository, in the folder that NOVATION_SHARED names.

import Glibc
import OptionChains
import Platform
import Pricing
import Testing

private let shared: String? = getenv("NOVATION_SHARED").map { String(cString: $0) }

@Suite(.enabled(if: shared.map { FileAccess.exists($0 + "/inputs") } == true, "no shared inputs: set NOVATION_SHARED"))
struct SharedChainTests {
  @Test func everyVariantReadsAsItsCleanTwin() throws {
    let folder = try #require(shared) + "/inputs"
    let clean = try Reading(paths: [folder + "/chain.csv"])
    let names = FileAccess.names(in: folder).filter { $0.hasPrefix("chain-") }
    #expect(names.count >= 10 && clean.options.count == 10)
    for name in names {
      let reading = try Reading(paths: ["\(folder)/\(name)"])
      #expect(reading.snapshots.map(\.time) == clean.snapshots.map(\.time), "\(name)")
      #expect(reading.snapshots.map(\.index) == clean.snapshots.map(\.index), "\(name)")
      try #require(reading.options.count == clean.options.count, "\(name)")
      for (found, expected) in zip(reading.options, clean.options) {
        #expect(found.kind == expected.kind && found.strike == expected.strike, "\(name)")
        #expect(abs((found.volatility ?? 0) - (expected.volatility ?? 1)) < 1e-12, "\(name)")
        // Prices in USD were rounded to cents.
        for (a, b) in [(found.bid, expected.bid), (found.ask, expected.ask), (found.mark, expected.mark)] {
          #expect(abs((a ?? 0) - (b ?? 1)) <= 0.005_001, "\(name)")
        }
      }
    }
  }

  @Test(arguments: ["deribit-chain", "deribit-crash"]) func recordedMarketsRaiseNoFalseAlarm(name: String) throws {
    let reading = try Reading(paths: [try #require(shared) + "/data/" + name])
    #expect(reading.summary.notes == [])
    #expect(reading.options.count == reading.summary.rows && reading.summary.rows > 3_000)
  }
}
