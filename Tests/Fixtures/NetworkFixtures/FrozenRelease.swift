// The networks that a released executable recorded, unpacked into a temporary folder (docs/spec/development/testing.md).

import Foundation
import Primitives
import TestSupport
import Testing

final class FrozenRelease: Sendable {
  /// The protocol version of each release. The first is always among them, so that no test passes for lack of fixtures.
  static let versions: [ProtocolVersion] = (1...newestProtocolVersion).filter {
    $0 == 1 || FileManager.default.fileExists(atPath: Package.path("Tests/Compatibility/Recorded/release-\($0)"))
  }

  /// Those that have `upgraded`, `committee` and `anchor`.
  static let versionsFrom2: [ProtocolVersion] = versions.filter { $0 >= 2 }
  /// Those that have `migrated`, `governed`, `lagging` and `jailed`.
  static let versionsFrom3: [ProtocolVersion] = versions.filter { $0 >= 3 }

  /// For tests that run many nodes: the newest release, and at full volume all.
  static let sample: [ProtocolVersion] = TestVolume.first(1, of: versions.sorted(by: >))
  static let sampleFrom2: [ProtocolVersion] = sample.filter { $0 >= 2 }

  private let folder: TemporaryFolder

  init(_ version: ProtocolVersion) throws {
    folder = try #require(TemporaryFolder())
    let result = Program.runTool([Package.path("Tests/Compatibility/unpack.sh"), "\(version)", folder.directory])
    try #require(result.code == 0, "unpacking needs tar and xz: \(result.summary)")
  }

  deinit { folder.remove() }

  /// Four validators, a former one and two observers, with sources of money.
  var market: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("market")) }
  /// One validator, with a custodian.
  var custodian: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("custodian")) }
  /// One validator that went on from the exported state of `custodian`.
  var resumed: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("resumed")) }
  /// Four validators that began at version 1, in the first ceremony of their coin.
  var upgraded: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("upgraded")) }
  /// Four validators and an observer, with a replaced group key and a locked batch of sealed orders.
  var committee: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("committee")) }
  /// Two validators, with swaps, a link, shards and private books.
  var anchor: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("anchor")) }
  /// One validator each: the other end of the anchor's link, and its open shard.
  var peer: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("peer")) }
  var shard: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("shard")) }
  /// Four validators that began at version 2, during the margin notice of their release's version.
  var migrated: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("migrated")) }
  /// One validator, with every kind of market change and an expiry that waits after a gap. In release 3 it also has a
  /// relief and a close-out, in release 4 an open price step, and from release 5 an overdue surface and a
  /// correction's debt.
  var governed: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("governed")) }
  /// From release 4: one validator that stays at version 3, with claims, a relief and a close-out.
  var legacy: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("legacy")) }
  /// Four validators whose last header passes over a state root.
  var lagging: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("lagging")) }
  /// Four validators, of which one is jailed for outlier prices.
  var jailed: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("jailed")) }
  /// From release 5: four validators, of which one has replaced a stopped one and another has a new key and address.
  var replaced: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("replaced")) }
  /// From release 5: one validator in the middle of a default, with a lost hedge and payments that await a refund.
  /// It stays at version 5.
  var unwound: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("unwound")) }
  /// From release 5: one validator that stays at version 4, with an open price step, a hidden debt and a deferred gain.
  var deferred: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("deferred")) }
  /// From release 5: two validators with 600 accounts, an expiry that took several blocks, and a backlog of reviews.
  var crowded: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("crowded")) }
  /// From release 6: one validator in the middle of a default, with a repair that waits.
  var repaired: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("repaired")) }
  /// From release 6: four validators, of which one is silent, and an observer that refuses its seat.
  var refused: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("refused")) }
  /// From release 6: two validators with a vault. Tests/EndToEnd/Vault/test_frozen.py also revives its contract.
  var vaulted: FrozenNetwork { FrozenNetwork(release: self, directory: folder.path("vaulted")) }
}

struct FrozenNetwork: Sendable {
  /// Keeps the files.
  let release: FrozenRelease
  let directory: String

  func path(_ name: String) -> String { directory + "/" + name }
  func names(in folder: String) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: path(folder)).sorted()
  }
  func bytes(_ name: String) -> [UInt8] { Array(FileManager.default.contents(atPath: path(name)) ?? Data()) }
  func text(_ name: String) -> String { String(decoding: bytes(name), as: UTF8.self) }
  func json(_ name: String) -> JSON { JSON.parse(text(name)) ?? .null }

  /// What the release reported when the recording ended.
  var recorded: JSON { json("recorded.json") }
  var nodes: [String] { recorded["nodes"].keys.sorted() }
  /// The options of `novation verify` for this network.
  var trust: [String] { ["--chain", recorded["chain"].text, "--group-key", recorded["groupKey"].text] }

  /// Where a node's ledger ended.
  func head(of node: String) -> (height: Int, stateRoot: String) {
    let head: JSON = recorded["nodes"][node]
    return (head["height"].integer, head["stateRoot"].text)
  }

  func configuration(of node: String) -> String { path(node + "/novation.toml") }

  /// Replaces the first line of each key with a TOML value.
  func configure(_ node: String, _ settings: [String: String]) throws {
    var lines: [String] = text(node + "/novation.toml").components(separatedBy: "\n")
    for (key, value) in settings {
      let place: Int = try #require(lines.firstIndex { $0.hasPrefix(key + " = ") })
      lines[place] = "\(key) = \(value)"
    }
    try lines.joined(separator: "\n").write(toFile: configuration(of: node), atomically: false, encoding: .utf8)
  }

  /// The JSON document of a command that has to succeed.
  @discardableResult func ask(_ arguments: [String], input: String? = nil) throws -> JSON {
    let result: Program.Result = Program.run(arguments + ["--json"], home: directory, input: input)
    try #require(result.code == 0, "\(arguments): \(result.summary)")
    return result.json
  }
}
