// What `novation validator` says before it signs a change, and how `--wait` follows one to its end.

import Clearing
import Foundation
import Glibc
import Governance
import Primitives
import Sodium
import Testing
import Wire

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ChangeCommandTests {
    /// Runs `novation validator` with these words as one validator, through node0.
    private func run(_ line: String, as node: Int = 0, on devnet: Devnet) -> Program.Result {
      let signer = ["--key", devnet.home(node) + "/identity.key", "--socket", devnet.socket(0)]
      return devnet.run(["validator"] + line.split(separator: " ").map(String.init) + signer)
    }

    @discardableResult private func must(_ line: String, as node: Int = 0, on devnet: Devnet) throws -> Program.Result {
      let result = run(line, as: node, on: devnet)
      try #require(result.code == 0, "\(line): \(result.summary)")
      return result
    }

    /// Proposes a change in a network of four, approves it, and returns the last approval, which waits.
    private func decide(_ proposal: String, on devnet: Devnet) throws -> Program.Result {
      let id = try must("propose \(proposal) --json", on: devnet).json["changeId"].integer
      try must("approve \(id)", as: 1, on: devnet)
      return run("approve \(id) --wait --unseen --json", as: 2, on: devnet)
    }

    @Test func valuesThatCannotWorkAreRefusedAndConsequencesAreNamed() throws {
      let devnet = try Devnet(["--no-instruments", "--protected"])
      defer { devnet.tearDown() }
      let (alice, bob) = (devnet.account("alice"), devnet.account("bob"))
      try must("operator-key alice", as: 3, on: devnet)
      try must("attestation-key set bob", as: 2, on: devnet)
      for (line, reason) in [
        ("propose address node1 224.0.0.1:7470", "is a multicast address"),
        ("propose address node1 [ff02::1]:7470", "is a multicast address"),
        ("propose address node1 255.255.255.255:7470", "is the broadcast address"),
        ("propose address node1 [fe80::1]:7470", "is link-local"),
        ("propose address node1 [1:2:3]:7470", "is no valid IPv6 address"),
        ("propose address node1 10.0.0.256:7470", "is no valid IPv4 address"),
        ("propose address node1 a..example:7470", "is no valid host name"),
        ("nominate spare \(devnet.account("maker1")) 224.0.0.1:7470", "is a multicast address"),
        ("propose add new \(alice) 127.0.0.1:9", "is the operator key of node3"),
        ("propose replace node1 new \(bob) 127.0.0.1:9", "is the attestation key of node2"),
        ("nominate spare \(alice) 127.0.0.1:9", "is the operator key of node3"),
        ("propose replace-key node1 \(alice)", "is the operator key of node3"),
        ("propose operator-key node1 bob", "is the attestation key of node2"),
        ("propose operator-key node2 bob", "is the attestation key of node2"),
        ("propose custodian bob", "is the attestation key of node2"),
        ("propose replace-key node3 \(alice)", "is the operator key of node3"),
        ("propose add 7 \(devnet.account("maker1")) 127.0.0.1:9", "the name 7 is a number"),
        ("propose parameter trading.limitOfVolatilityPpm 15", "write a percentage as 15%"),
        ("propose parameter trading.limitOfMarkPpm 0 trading.limitOfIndexPpm 0", "switch this protection off"),
        ("propose parameter custody.accountDaily 0", "nobody could withdraw"),
      ] {
        let result = run(line, on: devnet)
        #expect(result.error.contains("--no-strict"), "\(line): \(result.summary)")
        #expect(
          result.code == 1 && result.error.contains(reason) && result.output.isEmpty, "\(line): \(result.summary)")
      }
      #expect(devnet.api(0).get("/v1/validators").json["changes"].list.isEmpty)

      for (line, warning) in [
        ("propose data node0", "changes nothing"), ("propose parameter fees.takerPpm 300", "changes nothing"),
        ("propose address node1 0.0.0.0:9", "only while all validators are on one host"),
        ("propose operator-key node2 maker1", "ends the attestation key of node2"),
      ] {
        let result = try must(line + " --dry-run --json", on: devnet)
        #expect(
          result.json["warnings"].list.map(\.text).contains { $0.contains(warning) }, "\(line): \(result.summary)")
        #expect(result.error.contains(warning), result.summary)
      }
      let sound = try must("propose parameter fees.takerPpm 250 --dry-run", on: devnet)
      #expect(sound.error.isEmpty, sound.summary)

      for line in ["propose address node1 224.0.0.1:7470", "nominate spare \(devnet.account("maker1")) 224.0.0.1:7470"]
      {
        let sent = try must(line + " --no-strict", on: devnet)
        #expect(!sent.error.contains("multicast"), sent.summary)
      }
      #expect(devnet.api(0).get("/v1/validators").json["changes"].list.count == 1)
    }

    @Test func aDryRunForecastsWhatDistanceCosts() throws {
      let devnet = try Devnet(["--no-instruments"])
      defer { devnet.tearDown() }
      let proposal = "propose add far \(devnet.account("maker1")) 127.0.0.1:9 --dry-run --json --latency"
      // The validators need a moment to tell each other their round trips.
      try #require(Moment.wait { run("\(proposal) 1ms", on: devnet).json["now"].keys.contains("p50Milliseconds") })
      let near = try must("\(proposal) 1ms", on: devnet)
      let far = try must("\(proposal) 400ms", on: devnet)
      #expect(far.json["now"]["quorum"].integer == 3 && far.json["after"]["quorum"].integer == 4, far.summary)
      #expect(far.json["remark"].text.contains("orders sent to node0"), far.summary)
      // An order that meets the distant leader's view has to wait for it.
      guard case .number(let short) = near.json["after"]["p99Milliseconds"],
        case .number(let long) = far.json["after"]["p99Milliseconds"]
      else {
        Issue.record(far.summary)
        return
      }
      #expect(long > short, "\(near.summary) \(far.summary)")
    }

    /// Another program can propose anything that the chain accepts.
    @Test func anApprovalChecksTheValuesToo() throws {
      let devnet = try Devnet(["--no-instruments"])
      defer { devnet.tearDown() }
      let key = try SigningKey.read(devnet.home(0) + "/identity.key")
      let now = Timestamp(time(nil)) * Duration64.second
      let noPoint = try #require(PublicKey(hex: "02" + String(repeating: "0", count: 61) + "7"))
      try #require(Ed25519.agreementKey(of: noPoint) == nil)
      var proposal = Transaction(
        chain: try #require(Digest(hex: devnet.chain)), signer: key.publicKey, nonce: Nonce.make(time: now, random: 1),
        expiry: now + Duration64.minute,
        actions: [
          .proposeChange(.address(key.publicKey, host: "255.255.255.255", port: 7470)),
          .proposeChange(.market(.role(.custodian, noPoint))),
        ])
      proposal.signature = key.sign(proposal.signingBytes)
      let answer = devnet.api(0).post("/v1/transactions", type: "application/octet-stream", proposal.wireBytes)
      try #require(answer.json["status"].text == "final", answer.summary)
      for (id, reason) in [(1, "is the broadcast address"), (2, "nobody can sign with it")] {
        let result = run("approve \(id)", as: 1, on: devnet)
        #expect(result.code == 1 && result.error.contains(reason), result.summary)
        let sent = try must("approve \(id) --no-strict", as: 1, on: devnet)
        #expect(!sent.error.contains(reason), sent.summary)
      }
    }

    @Test func `HEAL-2: proposals, nominations and the status warn of an operator with too many seats`() throws {
      let devnet = try Devnet(["--no-instruments"] + Devnet.lively)
      defer { devnet.tearDown() }
      let first = try decide("data node0 --operator Acme", on: devnet)
      try #require(first.code == 0 && !first.error.contains("would have"), first.summary)
      let late = try must("approve 1 --wait", as: 3, on: devnet)
      #expect(late.output.contains("already approved") && late.output.contains("is in force"), late.summary)
      let nominated = try must("nominate spare \(devnet.account("bob")) 127.0.0.1:9 --operator acme", on: devnet)
      #expect(nominated.error.contains("will not be given the seat of another operator"), nominated.summary)
      let second = try decide("data node1 --operator Acme", on: devnet)
      let seats = "2 seats (node0, node1), enough to halt the chain alone"
      #expect(second.code == 0 && second.error.contains("Acme would have \(seats)"), second.summary)
      let status = devnet.run(["validator", "status", "--socket", devnet.socket(0)])
      #expect(status.output.contains("warning: the operator Acme has \(seats)"), status.summary)
    }

    @Test func `CHANGE-6: a wait ends with the outcome of every kind of change`() throws {
      let devnet = try Devnet(["--no-instruments", "--epoch-blocks", "64"] + Devnet.brisk)
      defer { devnet.tearDown() }
      for proposal in [
        "parameter rekeySeconds 700", "parameter governance.noticeSeconds 2s", "parameter fees.takerPpm 400",
        "underlying SOL", "operator-key node3 alice",
      ] {
        let result = try decide(proposal, on: devnet)
        #expect(result.code == 0 && result.json["outcome"]["state"].text == "inForce", "\(proposal): \(result.summary)")
        #expect(result.json["status"].text == "final" && !result.json["change"]["summary"].text.isEmpty, result.summary)
      }
      let fees = devnet.api(0).get("/v1/parameters").json["market"]["parameters"].list
      #expect(fees.first { $0["name"].text == "fees.takerPpm" }?["value"].text == "400")

      let absent = try decide("replace node3 ghost \(devnet.account("bob")) 127.0.0.1:9 --unseen", on: devnet)
      #expect(absent.code == 1 && absent.json["outcome"]["reason"].text == "absent", absent.summary)
      #expect(absent.error.contains(/change 6 waits for .*ghost/), absent.summary)
      #expect(absent.error.contains(/change 6 was dropped.*ghost/), absent.summary)
      let status = devnet.run(["validator", "status", "--socket", devnet.socket(0)])
      #expect(status.output.contains(/6 +dropped/) && status.output.contains(/change 6: .*ghost/), status.summary)
      for (id, code, state) in [(6, 1, "dropped"), (4, 0, "inForce"), (99, 4, "unknown")] {
        let result = devnet.ask(["validator", "status", "--wait", "\(id)"])
        #expect(result.code == code && result.json["outcome"]["state"].text == state, result.summary)
      }
    }

    @Test func aWaitOutlastsARestartOfItsNodeAndSeesAWithdrawal() throws {
      let devnet = try Devnet(["--no-instruments"])
      defer { devnet.tearDown() }
      try must("propose parameter rekeySeconds 700", on: devnet)
      let waiter = try Program.process([
        "validator", "status", "--wait", "1", "--timeout", "5m", "--socket", devnet.socket(3),
      ])
      devnet.folder.write("stages", "")
      waiter.standardError = FileHandle(forWritingAtPath: devnet.folder.path("stages"))
      try waiter.run()
      defer { if waiter.isRunning { waiter.terminate() } }
      func hasSaid(_ text: String) -> Bool { Moment.wait { devnet.folder.read("stages").contains(text) } }
      try #require(hasSaid("change 1 waits for 2 more approvals"))
      try #require(devnet.signal(SIGKILL, 3) && hasSaid("the node gives no answer"))
      try must("withdraw 1", on: devnet)
      try #require(devnet.restart(3).code == 0)
      #expect(hasSaid("change 1 was dropped. It was withdrawn"), "\(devnet.folder.read("stages"))")
      #expect(Moment.wait { !waiter.isRunning } && waiter.terminationStatus == 1)
    }

    @Test func `V12: an upgrade must leave time for its approvals`() throws {
      let devnet = try Devnet(["--validators", "2", "--protocol-version", "4", "--no-instruments"], nodes: 2)
      defer { devnet.tearDown() }
      // A block can arrive between reading the height and the command.
      func isTold(_ text: String, blocksAhead: Int) -> Bool {
        Moment.wait {
          run("propose upgrade 5 --from \(devnet.api(0).height + blocksAhead) --dry-run --json", on: devnet).output
            .contains(text)
        }
      }
      #expect(isTold("would lapse before anybody can approve it", blocksAhead: 3))
      #expect(isTold("at the present pace the proposal lapses in", blocksAhead: 40))
    }

    @Test func beforeVersion5TheCommandsSayWhatToDoAndAWaitJudgesByTheSet() throws {
      let options = ["--validators", "1", "--protocol-version", "4", "--no-instruments", "--epoch-blocks", "64"]
      let devnet = try Devnet(options + Devnet.brisk, nodes: 1)
      defer { devnet.tearDown() }
      let key = devnet.account("bob")
      for (line, advice) in [
        ("propose replace node0 new \(key) 127.0.0.1:9", "`novation validator propose add`"),
        ("rotate-key \(key) --address 127.0.0.1:9", "`novation validator propose address`"),
        ("attestation-key set bob", "attest with the validator's voting key"),
      ] {
        let result = run(line, on: devnet)
        #expect(result.code == 1 && result.error.contains("needs protocol version 5"), result.summary)
        #expect(result.error.contains(advice), result.summary)
      }
      let early = run("propose group-key", on: devnet)
      #expect(early.code == 1 && early.error.contains("version 7, but the network runs version 4"), early.summary)
      // The warning rests on the pace of the latest blocks, and a new chain's first ones come at once.
      let isWarned = Moment.wait {
        let far = run("propose upgrade 5 --from 1800000000 --dry-run", on: devnet)
        return far.code == 0 && far.error.contains("more than a year away") && far.output.contains("alone decides")
      }
      #expect(isWarned)
      let moved = try must("propose data node0 --country FI --wait", on: devnet)
      #expect(moved.output.contains("is in force") && !moved.output.contains("others"), moved.summary)
      #expect(devnet.api(0).get("/v1/validators").json["validators"][0]["country"].text == "FI")
      try must("propose upgrade 5 --from \(devnet.api(0).height + 60) --wait", on: devnet)
      #expect(devnet.api(0).status["protocolVersion"].integer == 5)
    }
  }
}
