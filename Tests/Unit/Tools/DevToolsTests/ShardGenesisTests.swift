// What the anchor's validators check in a shard's genesis before they approve it, which the anchor's state cannot see.

import TestSupport
import APIModel
import DevTools
import Execution
import Primitives
import Sodium
import Testing

@Suite struct ShardGenesisTests {
  private let groupKey = SigningKey.generate().publicKey
  private let anchor: GenesisFile
  private let shard: GenesisFile

  init() throws {
    let directory = TemporaryDirectory()
    var options = DevnetOptions()
    (options.validators, options.isProtected) = (1, true)
    anchor = try GenesisFile.load(try Devnet.create(at: directory.path + "/net", options: options).layout.genesis)
    var file = try anchor.shard(named: "east", groupKey: groupKey, version: newestProtocolVersion)
    try file.add(.init(name: "east0", key: SigningKey.generate().publicKey.hex, address: "127.0.0.1:7400"))
    shard = file
  }

  private func fault(after change: (inout GenesisFile) -> Void) throws -> String? {
    var file = shard
    change(&file)
    return try file.genesis().fault(asShardOf: anchor.genesis(), groupKey: groupKey, version: newestProtocolVersion)
  }

  @Test func aShardKeepsItsAnchorsRulesButNotItsMoney() throws {
    #expect(try fault { _ in } == nil)
    #expect(shard.trading?.bandOfMarkPpm == anchor.trading?.bandOfMarkPpm && shard.trading != nil)
    #expect(shard.accounts.isEmpty && shard.instruments.isEmpty && shard.liquidation?.insurance == nil)
    #expect(throws: GenesisError.self) { try fault { $0.accounts = anchor.accounts } }
  }

  @Test func aGenesisForAnotherAnchorKeyClockOrMarketIsRefused() throws {
    let other = SigningKey.generate().publicKey.hex
    #expect(try fault { $0.anchor = nil }?.contains("no anchor") == true)
    #expect(try fault { $0.anchor?.chain = other }?.contains("names the anchor") == true)
    #expect(try fault { $0.anchor?.groupKey = other }?.contains("group key") == true)
    let former = newestProtocolVersion - 1
    let tooNew = try shard.genesis().fault(asShardOf: anchor.genesis(), groupKey: groupKey, version: former)
    #expect(tooNew?.contains("the anchor runs \(former)") == true)
    #expect(try fault { $0.clockRate = 2 }?.contains("clockRate") == true)
    #expect(try fault { $0.clockStart = "2030-01-01T00:00:00Z" }?.contains("clockStart") == true)
    #expect(try fault { $0.underlyings.reverse() }?.contains("underlyings") == true)
  }
}
