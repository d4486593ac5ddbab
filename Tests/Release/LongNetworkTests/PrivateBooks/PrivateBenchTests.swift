// `novation-lab bench private` at its smallest. No speed is asserted.

import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct PrivateBenchTests {
    @Test func aBookIsProvenAndVerifiedWithoutANetwork() throws {
      let result = Laboratory.run(["bench", "private", "--clients", "2,1,2", "--json"])
      try #require(result.code == 0, result.summary)
      let books = result.json["books"].list
      #expect(books.map { $0["clients"].integer } == [1, 2], result.summary)
      // A seat has 48 lots and 40 margins, and a proof takes 64 of either.
      #expect(books.map { $0["rangeProofs"].integer } == [2, 4], result.summary)
      #expect(books.allSatisfy { $0["batchBytes"].integer > 0 && $0["peakBytes"].integer > 0 }, result.summary)
      #expect(result.json["rangeProof"].keys.isSuperset(of: ["verifyUnits", "proveUnits"]), result.summary)
    }

    @Test(arguments: [
      "--clients 0", "--clients 321", "--clients 8,", "--siege",
      "--batches 2", "--dir D --clients 8,32", "--dir D --batches 33",
      "--dir D --rate nan",
    ])
    func badOptionsAreRefused(arguments: String) {
      let result = Laboratory.run(["bench", "private"] + arguments.split(separator: " ").map(String.init))
      #expect(result.code == 2, result.summary)
    }

    /// The command fails unless the flawed batch is refused for its proof and the valid one is committed.
    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite")) func ordersAreTimedBesideBatches() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let options = "--clients 2 --batches 1 --rate 20 --connections 8 --json"
      let result = Laboratory.run(
        ["bench", "private", "--dir", devnet.directory] + options.split(separator: " ").map(String.init))
      try #require(result.code == 0, result.summary)
      let finality = result.json["finality"]
      #expect(result.json["batches"].integer == 1, result.summary)
      // Each window lasts for at least the four seconds between batches.
      #expect(finality["withBatches"]["samples"].integer >= 79, result.summary)
      #expect(finality["withoutBatches"]["samples"].integer >= 79, result.summary)
    }
  }
}
