// Two networks of one validator each, with the same traders and a link that maker1 sponsors.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

final class LinkedDevnets {
  static let capital: Decimal = 500_000

  let a: Devnet
  let b: Devnet
  private(set) var link = ""
  private(set) var identities: (a: String, b: String) = ("", "")
  private var relayers: [Process] = []

  init() throws {
    a = try Devnet(["--validators", "1", "--clock-start", "2026-03-25T09:00:00Z"] + Devnet.lively, nodes: 1)
    do {
      b = try Devnet(["--validators", "1", "--like", a.directory, "--trading"] + Devnet.lively, nodes: 1)
    } catch {
      a.tearDown()
      throw error
    }
  }

  func tearDown() {
    for relayer in relayers { stop(relayer, with: SIGKILL) }
    a.tearDown()
    b.tearDown()
  }

  /// Runs a command, given as one line, that must succeed.
  @discardableResult func must(_ line: String, on network: Devnet, location: SourceLocation = #_sourceLocation) throws
    -> JSON
  {
    let result = ask(line, on: network)
    try #require(result.code == 0, "\(line): \(result.summary)", sourceLocation: location)
    return result.json
  }

  func ask(_ line: String, on network: Devnet) -> Program.Result {
    network.ask(line.split(separator: " ").map(String.init))
  }

  /// The sponsor's fee is 0.1 %.
  func open() throws {
    identities = (try must("link identity", on: a)["peer"].text, try must("link identity", on: b)["peer"].text)
    let links = try [(a, identities.b), (b, identities.a)].map { network, peer in
      try must("account sub open 1 --key maker1", on: network)
      try must("transfer --to maker1/1 --amount \(Self.capital) --key maker1", on: network)
      let line = "link open --peer \(peer) --subaccount 1 --allowance 200000 --fee-ppm 1000 --key maker1"
      return try must(line, on: network)["link"].text
    }
    try #require(links[0] == links[1] && links[0].count == 64)
    link = links[0]
  }

  /// Alice sends from `network` to the other one.
  func send(_ options: String, from network: Devnet) -> Program.Result {
    ask(
      "link send \(link.prefix(6)) --peer \(network === a ? identities.b : identities.a) --key alice \(options)",
      on: network)
  }

  func record(on network: Devnet) -> JSON { network.api(0).get("/v1/links/\(link)?consistency=local").json["link"] }

  var isSettled: Bool {
    [a, b].map(record(on:)).allSatisfy { $0["sent"].integer >= 0 && $0["sent"] == $0["settled"] }
  }

  func cash(_ name: String, on network: Devnet) throws -> Decimal {
    try #require(try must("query account \(name)", on: network)["balances"]["USD"].decimal)
  }

  func positions(_ name: String, on network: Devnet) throws -> [String: Decimal] {
    let lines = try must("query account \(name)", on: network)["positions"].list
    return Dictionary(uniqueKeysWithValues: lines.map { ($0["instrument"].text, $0["quantity"].decimal ?? 0) })
  }

  // MARK: Relayers

  private func relay(throughURL: Bool) -> [String] {
    let target = throughURL ? b.document["nodes"][0]["url"].text : b.socket(0)
    return ["link", "relay", "--from", a.socket(0), "--to", target, "--key", "maker2"]
  }

  func relayOnce() -> Program.Result { a.run(relay(throughURL: false) + ["--once", "--json"]) }

  func startRelayer(log: String, throughURL: Bool = false) throws -> Process {
    a.folder.write(log, "")
    let process = try Program.process(relay(throughURL: throughURL))
    process.standardError = FileHandle(forWritingAtPath: a.folder.path(log))
    try process.run()
    relayers.append(process)
    return process
  }

  @discardableResult func stop(_ relayer: Process, with signal: Int32) -> Bool {
    if relayer.isRunning { kill(relayer.processIdentifier, signal) }
    return Moment.wait { !relayer.isRunning }
  }
}
