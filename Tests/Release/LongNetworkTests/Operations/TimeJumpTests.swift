// A jump of the clocks deletes nothing that a resumption from before it needs.

import Foundation
import Glibc
import Primitives
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct TimeJumpTests {
    @Test func theBlocksBeforeAJumpOutliveIt() throws {
      let devnet = try Devnet(["--validators", "1", "--no-instruments"], nodes: 1)
      defer { devnet.tearDown() }
      try devnet.configure(0, "history = \"full\"", "history = \"pruned\"\nkeep_age = \"30d\"")
      try run("devnet restart --dir $D --node 0 --clock-ahead=\(40 * 86_400)", on: devnet)
      var producer = try BlockProducer(directory: devnet.directory)
      producer.clockAhead = 40 * Duration64.day
      try #require(producer.reaches(devnet.api(0).height + 150) && devnet.advances([0]), devnet.logs())
      #expect(devnet.signal(SIGTERM, 0))
      #expect(try run("prune --config $D/node0/novation.toml --json", on: devnet)["forgotten"].integer == 0)
      try export(devnet)
    }

    /// The services run on through the resumption. With `isCompacted` they have only a later snapshot, as under `--keep 0s`.
    @Test(arguments: [false, true]) func aShardsTradersArePaidAfterTheAnchorGoesBack(isCompacted: Bool) throws {
      let devnet = try Devnet(
        ["--validators", "1", "--shards", "1", "--no-instruments", "--segment-period", "500ms"]
          + ["--challenge-period", "1s", "--halt-period", "1h"] + Devnet.brisk, nodes: 1)
      defer { devnet.tearDown() }
      try devnet.end("shard0/watcher")
      try devnet.must("shard deposit --shard shard0 --amount 50000 --key alice")
      try devnet.must("shard wait --shard shard0 --until accepted")
      try run("devnet restart --dir $D --node 0 --clock-ahead=172800", on: devnet)
      let signed = devnet.shard["signed"].integer
      try #require(Moment.wait(3 * Timeout.hang) { devnet.shard["accepted"].integer > signed + 18 }, devnet.logs())
      #expect(devnet.signal(SIGTERM, 0))
      if isCompacted {
        for service in ["signer0", "attester0"] {
          let archive = "\(devnet.directory)/shard0/\(service)/archive"
          for number in 1...signed { for kind in ["segment", "snapshot"] { unlink("\(archive)/\(kind)-\(number)") } }
        }
      } else {
        for name in ["signer0", "node0"] { try devnet.end("shard0/" + name) }
      }

      try export(devnet)
      let trust = "--config $D/node0/novation.toml"
      try run("genesis resume $D/resumed.json --from $D/state --former $D/genesis.json \(trust)", on: devnet)
      let key = try run("key show $D/node0/identity.key --json", on: devnet)["publicKey"].text
      let settings = TemporaryFolder.contents(of: devnet.home(0) + "/novation.toml")
      let address = try #require(settings.firstMatch(of: /listen = "(127.0.0.1:\d+)"/)).1
      try run("genesis add $D/resumed.json --validator node0 --key \(key) --address \(address)", on: devnet)
      try devnet.configure(0, "/genesis.json", "/resumed.json")
      try run("restore --config $D/node0/novation.toml --state $D/state", on: devnet)
      try run("devnet restart --dir $D --node 0", on: devnet)

      let isFinished = Moment.wait(3 * Timeout.hang) { devnet.shard["state"].text == "finished" }
      try #require(
        isFinished, "\(TemporaryFolder.contents(of: devnet.directory + "/shard0/attester0/log").suffix(2000))")
      try devnet.must("shard exit --shard shard0 --from \(devnet.document["shards"][0]["archive"].text) --key alice")
      #expect(devnet.api(0).cash(of: devnet.account("alice")) == 1_000_000)
    }

    private func export(_ devnet: Devnet) throws {
      let now = Date().ISO8601Format()
      try run("export-state --config $D/node0/novation.toml --before \(now) --drop-payments --out $D/state", on: devnet)
    }

    @discardableResult private func run(_ line: String, on devnet: Devnet) throws -> JSON {
      let result = devnet.run(line.split(separator: " ").map { String($0).replacing("$D", with: devnet.directory) })
      try #require(result.code == 0, "\(line): \(result.summary)")
      return result.json
    }
  }
}
