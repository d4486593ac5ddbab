// Real processes under load: four validators become seven, and three of the first four leave.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct TurnoverTests {
    private let devnet: Devnet
    private let new = [4, 5, 6]

    /// The new validators have about three seconds to get their shares: the full load makes 30 blocks a second, the paced one 14.
    init() throws { devnet = try Devnet(["--epoch-blocks", TestVolume.choose(quick: "100", full: "200")]) }

    private func home(_ node: Int) -> String { "\(devnet.directory)/node\(node)" }
    private func api(_ node: Int) -> API { API(socket: home(node) + "/novation.sock") }
    private func key(_ node: Int) -> String { home(node) + (node < 4 ? "/identity.key" : "/keys/identity.key") }

    /// Its node follows the chain until it is a validator; returns its identity key.
    private func start(_ node: Int) throws -> (key: String, port: Int) {
      let port = Socket.freePort()
      let made = devnet.run(
        ["init", "--home", home(node), "--listen", "127.0.0.1:\(port)", "--unencrypted", "--json"])
      try #require(made.code == 0, made.summary)
      let program = try #require(Program.path)
      let started = Program.runTool([
        "bash", "-c",
        """
        cp \(devnet.directory)/genesis.json \(home(node))/genesis.json
        \(program) start --config \(home(node))/novation.toml --synthetic-seed 1 > \(home(node))/log 2>&1 &
        echo $! > \(home(node))/pid
        """,
      ])
      try #require(started.code == 0, started.summary)
      return (made.json["publicKey"].text, port)
    }

    private func operate(_ node: Int, _ words: [String]) throws {
      let result = devnet.run(["validator"] + words + ["--key", key(node), "--socket", devnet.socket(0), "--json"])
      try #require(result.code == 0, "\(words): \(result.summary)\n\(devnet.logs())")
    }

    /// Node0 proposes, and the approvers complete a quorum. Each change alters the quorum, so it returns once this one is in force.
    private func decide(_ proposal: [String], change: Int, approvers: [Int]) throws {
      try operate(0, ["propose"] + proposal)
      for node in approvers {
        try operate(node, ["approve", "\(change)"] + (node == approvers.last ? ["--wait"] : []))
      }
    }

    private func tearDown() {
      for node in new {
        let text = FileManager.default.contents(atPath: home(node) + "/pid").map { String(decoding: $0, as: UTF8.self) }
        if let pid = text.flatMap({ pid_t($0.trimmingCharacters(in: .whitespacesAndNewlines)) }) { kill(pid, SIGKILL) }
      }
      devnet.tearDown()
    }

    @Test func fourBecomeSevenAndThreeOfTheFirstLeaveUnderLoad() throws {
      defer { tearDown() }
      let future = try devnet.future()
      #expect(Moment.wait { devnet.groupKey.count == 64 }, devnet.logs())
      let groupKey = devnet.groupKey
      let added = try new.map { ($0, try start($0)) }
      let load = Load(
        devnet, clients: [("maker1", 0), ("bob", 0)], instrument: future.name, price: future.low,
        pause: TestVolume.choose(quick: 0.4, full: 0))
      let (began, first) = (Moment.now, devnet.api(0).height)

      for (node, made) in added {
        let proposal = ["add", "node\(node)", made.key, "127.0.0.1:\(made.port)"]
        try decide(proposal, change: node - 3, approvers: node == 4 ? [1, 2] : [1, 2, 3])
      }
      #expect(Moment.wait { devnet.api(0).status["validators"].integer == 7 }, devnet.logs())
      #expect(Moment.wait { new.allSatisfy { api($0).status["role"].text == "validator" } }, devnet.logs())
      let grown = Moment.now
      #expect(devnet.groupKey == groupKey, "an addition keeps the group key")

      for node in 1...3 {
        try decide(["remove", "node\(node)"], change: node + 3, approvers: node == 1 ? new + [1] : new)
      }
      #expect(Moment.wait { devnet.api(0).status["validators"].integer == 4 }, devnet.logs())
      let shrunk = Moment.now
      let goal = devnet.api(0).height + 20
      #expect(Moment.wait { ([0] + new).allSatisfy { api($0).height >= goal } }, devnet.logs())

      #expect(Moment.wait { load.count > 50 }, devnet.logs())
      let (acknowledged, refusals) = load.stop()
      #expect(acknowledged.count > 50 && refusals.isEmpty, "\(refusals.prefix(5))")
      for node in [0, 5] { #expect(api(node).lost(of: acknowledged).isEmpty) }
      // Each removal has brought a new group key, and those who left follow.
      #expect(devnet.groupKey != groupKey && devnet.api(0).status["groupKeyGeneration"].integer == 3)
      #expect(Moment.wait { (0...6).allSatisfy { api($0).status["groupKey"].text == devnet.groupKey } }, devnet.logs())
      #expect(Moment.wait { (1...3).allSatisfy { api($0).status["role"].text == "observer" } })
      let gap = devnet.api(0).longestGap(from: first)
      print(
        "4 to 7 in \(grown - began) s, to 4 in \(shrunk - grown) s more; longest time without a block \(gap) s; "
          + "\(acknowledged.count) transactions acknowledged, none lost")
    }
  }
}
