// A network whose node 0 has a history, is stopped, and keeps its home on a `FaultyDisk`.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

struct BadSectorNetwork {
  static let ledger: String = "ledger/state/ledger.mdb"
  static let accounts: String = "ledger/state/accounts.mdb"
  static let journal: String = "ledger/journal"

  let devnet: Devnet
  let disk: FaultyDisk

  /// Blocks 1 to 63 are then in the first compressed run.
  init(validators: Int, observers: Int = 0) throws {
    let sizes = ["--validators", "\(validators)", "--observers", "\(observers)"]
    devnet = try Devnet(sizes + Devnet.lively, nodes: validators + observers)
    do {
      try devnet.grow(beyond: 140, on: 0)
      try #require(devnet.signal(SIGTERM, 0))
      disk = try FaultyDisk(over: devnet.home(0))
    } catch {
      devnet.tearDown()
      throw error
    }
  }

  var configuration: String { path("novation.toml") }
  var log: String { devnet.log(0) }
  var damageWarning: String? { devnet.api(0).warnings.first { $0.hasPrefix("damage: ") } }
  var quarantined: [String] {
    ((try? FileManager.default.contentsOfDirectory(atPath: path("ledger"))) ?? []).filter { $0.contains("damaged") }
  }

  func path(_ file: String) -> String { devnet.home(0) + "/" + file }
  func pages(of file: String = ledger) throws -> LedgerPages { try LedgerPages(path(file)) }

  /// Makes the bytes unreadable, and returns the words with which a message must name them.
  @discardableResult func spoil(_ bytes: Range<Int>, of file: String = ledger) throws -> String {
    try disk.failReads(of: file, at: bytes)
    return "\(file) cannot be read from its disk at byte \(bytes.lowerBound)."
  }

  /// The first page of the first run.
  func spoilOldBlocks() throws -> String { try spoil(pages().first(.largeValue, of: "blocks")) }

  /// Only some blocks have a certificate, and the index of transactions is written in steps, so a short chain may lack the leaves
  /// that a test needs. The node is stopped again afterwards.
  func grow(until table: String, hasLeaves count: Int) throws {
    for _ in 0..<10 {
      if try pages().all(.leaf, of: table).count >= count { return }
      try start()
      try devnet.grow(beyond: devnet.api(0).height + 150, on: 0)
      try stop()
    }
  }

  func start() throws { try #require(devnet.restart(0).code == 0, devnet.logs()) }
  func stop() throws { try #require(devnet.signal(SIGTERM, 0)) }
  /// For a node that may not get as far as serving.
  func launch() throws -> ForegroundNode { try ForegroundNode(configuration, log: devnet.folder.path("launched.log")) }
  func switchScrubOff() throws { try devnet.configure(0, "# scrub_percent = 1", "scrub_percent = 0") }

  /// A command that takes the node's configuration.
  func run(_ arguments: String...) -> Program.Result { devnet.run(arguments + ["--config", configuration]) }

  /// What `doctor` says about one check, and its advice.
  func finding(_ check: String) -> String {
    let findings = run("doctor", "--json").json["findings"].list.filter { $0["check"].text == check }
    return findings.map { $0["detail"].text + " " + $0["advice"].text }.joined(separator: "\n")
  }

  func tearDown() {
    try? disk.heal()
    devnet.run(["devnet", "down", "--dir", devnet.directory])
    disk.unmount()
    devnet.tearDown()
  }
}
