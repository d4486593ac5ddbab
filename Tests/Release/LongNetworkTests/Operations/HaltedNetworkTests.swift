// Two of four validators are lost under load. The survivors find, prove and export what came before (ANSWER-4, PROOF-3, RESUME-11).

import Clearing
import Consensus
import Execution
import Foundation
import Glibc
import Primitives
import Replica
import Simulator
import Sodium
import Storage
import TestSupport
import Testing
import Wire

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct HaltedNetworkTests {
    /// One transaction that requests a withdrawal and revokes a delegated key.
    private struct Payment {
      let bytes: [UInt8]
      let hash: String
      let height: Int
      let withdrawal: String
      let revokedKey: String
    }

    private static let type: String = "application/octet-stream"

    private let devnet: Devnet

    init() throws { devnet = try Devnet(["--no-instruments"]) }

    @Test func theSurvivorsFindProveAndExportWhatCameBefore() throws {
      defer { devnet.tearDown() }
      try #require(Moment.wait { devnet.groupKey.count == 64 }, devnet.logs())
      let trust = ["--chain", devnet.chain, "--group-key", devnet.groupKey]
      let withdrawn = devnet.ask([
        "withdraw", "--amount", "100", "--destination", "A", "--key", devnet.keyPath("alice"), "--proven",
      ])
      try #require(withdrawn.code == 0, withdrawn.summary)
      let payment = try haltAboveTheLedger()

      func expectAnswers(on node: Int) {
        let found = devnet.ask(["query", "transaction", payment.hash], node: node)
        #expect(found.code == 0 && found.json["height"].integer == payment.height, found.summary)
        let block = devnet.api(node).get("/v1/blocks/\(payment.height)?consistency=local")
        #expect(block.json["transactions"].list.contains { $0.text == payment.hash }, block.summary)
        for query in [
          ["withdrawal", "1"], ["account", "maker2"], ["transaction", withdrawn.json["transaction"].text],
        ] {
          let proof = devnet.ask(["query"] + query + ["--proof", "--consistency", "local"], node: node)
          let verified = devnet.run(["verify", "-"] + trust, input: proof.output)
          #expect(proof.code == 0 && verified.code == 0, "\(proof.summary)\n\(verified.summary)")
        }
      }
      expectAnswers(on: 0)
      let unproven = devnet.ask(["query", "transaction", payment.hash, "--proof"])
      #expect(unproven.code == 1 && unproven.error.contains("no certificate"), unproven.summary)
      let tooNew = devnet.api(0).get("/v1/withdrawals/1?proof=true&consistency=local&atLeast=\(payment.height)")
      #expect(tooNew.code == "notCertified", tooNew.summary)
      // The client gives up long before the node would.
      let repeated = devnet.api(0).post("/v1/transactions?timeout=30", type: Self.type, payment.bytes, seconds: 10)
      #expect(repeated.status == 200 && repeated.json["height"].integer == payment.height, repeated.summary)
      let withoutProof = devnet.ask(["submit", "-", "--proven", "--timeout", "8"], input: Hex.encode(payment.bytes))
      #expect(withoutProof.json["height"].integer == payment.height, withoutProof.summary)
      #expect(withoutProof.code == 0 && withoutProof.error.contains("no proof"), withoutProof.summary)
      try #require(Moment.wait { devnet.api(1).height >= payment.height }, devnet.logs())

      // The survivor that is killed and started alone never denies the payment.
      try #require(devnet.signal(SIGKILL, 0, 2, 3) && devnet.signal(SIGTERM, 1))
      let node = try Program.process(["start", "--config", configuration(0)])
      node.standardError = FileHandle.nullDevice
      try node.run()
      defer { if node.isRunning { kill(node.processIdentifier, SIGKILL) } }
      let isFound = Moment.wait {
        let answer = devnet.api(0).get("/v1/transactions/\(payment.hash)?consistency=local")
        #expect(answer.status != 404, answer.summary)
        return answer.status == 200
      }
      try #require(isFound, devnet.logs())
      expectAnswers(on: 0)
      node.terminate()
      try #require(Moment.wait { !node.isRunning })

      let exports = [0, 1].map { export($0) }
      for result in exports { try #require(result.code == 0, result.summary) }
      #expect(exports[0].json["height"].integer >= payment.height && exports[0].json["votes"].integer == 0)
      #expect(exports[0].json["stateRoot"] == exports[1].json["stateRoot"])
      for result in exports {
        #expect(subjects("openWithdrawals", in: result).contains(payment.withdrawal), result.summary)
        #expect(!subjects("delegatedKeys", in: result).contains(payment.revokedKey), result.summary)
        #expect(!subjects("undecided", in: result).contains(payment.hash), result.summary)
      }
      let verified = devnet.run([
        "verify", devnet.home(0) + "/state", "--chain", devnet.chain, "--config", configuration(1),
      ])
      #expect(verified.code == 0, verified.summary)

      let older: String = devnet.home(0) + "/older"
      let ledgerOnly: Program.Result = devnet.run([
        "export-state", "--config", configuration(0), "--out", older, "--ledger-only", "--json",
      ])
      #expect(ledgerOnly.code == 0 && ledgerOnly.json["height"].integer < payment.height, ledgerOnly.summary)
      #expect(ledgerOnly.error.contains("neither kept nor listed"), ledgerOnly.summary)
      let behind: Program.Result = devnet.run(["verify", older, "--chain", devnet.chain, "--config", configuration(0)])
      #expect(behind.code == 0 && behind.error.contains("final blocks after the state"), behind.summary)

      try forgetFinality(on: 0)
      let undecided: Program.Result = devnet.run([
        "verify", devnet.home(0) + "/state", "--chain", devnet.chain, "--config", configuration(0),
      ])
      #expect(undecided.code == 0 && undecided.error.contains("may never have become final"), undecided.summary)
      #expect(!verified.error.contains("may never have become final"), verified.summary)

      // A node that never saw the payment become final cannot keep it, and lists it instead.
      let unsure: Program.Result = export(0, to: "unsure")
      #expect(unsure.code == 0 && unsure.json["height"].integer < payment.height, unsure.summary)
      #expect(subjects("undecided", in: unsure).contains(payment.hash), unsure.summary)
      #expect(!subjects("openWithdrawals", in: unsure).contains(payment.withdrawal), unsure.summary)
      #expect(subjects("delegatedKeys", in: unsure).contains(payment.revokedKey), unsure.summary)
      #expect(subjects("dropped", in: unsure).contains(payment.revokedKey), unsure.summary)
    }

    /// A rejection would tell the client that it may pay again (ANSWER-3).
    @Test func aRepeatedRequestAboveTheLedgerGetsItsFirstReceipt() throws {
      defer { devnet.tearDown() }
      let producer = try BlockProducer(directory: devnet.directory)
      let (api, paused) = (devnet.api(0), [2, 3].compactMap { devnet.pid($0) })
      for clientID in UInt64(1)...100 {
        try #require(producer.reaches(api.height + 2), devnet.logs())
        let first = api.post("/v1/transactions", type: Self.type, producer.transfer(clientID: clientID)).json
        try #require(Moment.wait { api.status["storedHeight"].integer >= first["height"].integer })
        let repeated = producer.transfer(clientID: clientID)
        _ = api.post("/v1/transactions", type: Self.type, repeated)
        for pid in paused { kill(pid, SIGSTOP) }
        defer { for pid in paused { kill(pid, SIGCONT) } }
        let rejected = api.get("/v1/transactions/\(TransactionCheck.hash(of: repeated).hex)?consistency=local").json
        guard api.status["storedHeight"].integer < rejected["height"].integer else { continue }

        // The node notices the halt after two seconds, so it answers these in different ways.
        for _ in 0..<4 {
          let answer = api.post("/v1/transactions?timeout=1", type: Self.type, repeated)
          #expect(answer.status == 200 && answer.json["transaction"] == first["transaction"], answer.summary)
        }
        return
      }
      Issue.record("no halt fell between a receipt and the votes on its state")
    }

    @Test func clock4_allNodesExportTheSameEarlierState() throws {
      defer { devnet.tearDown() }
      let producer = try BlockProducer(directory: devnet.directory)
      try #require(devnet.signal(SIGTERM, 3))
      let middle = devnet.api(0).height + 21
      try #require(producer.reaches(middle + 20), devnet.logs())
      let time = devnet.api(0).get("/v1/blocks/\(middle + 1)").json["timestamp"].text
      try #require(devnet.restart(3).code == 0 && devnet.advances([0, 1, 2, 3]), devnet.logs())
      devnet.run(["devnet", "down", "--dir", devnet.directory])

      let late = export(0, ["--before", (Date() + 60).ISO8601Format()])
      #expect(late.code == 1 && late.error.contains("omit --before"), late.summary)
      let exports = (0..<4).map { export($0, ["--before", time, "--drop-payments"]) }
      for result in exports { #expect(result.code == 0 && result.json["height"].integer == middle, result.summary) }
      #expect(Set(exports.map { $0.json["stateRoot"].text }).count == 1)
    }

    private func configuration(_ node: Int) -> String { devnet.home(node) + "/novation.toml" }

    private func export(_ node: Int, _ options: [String] = [], to name: String = "state") -> Program.Result {
      let path: String = devnet.home(node) + "/" + name
      return devnet.run(["export-state", "--config", configuration(node), "--out", path, "--json"] + options)
    }

    /// What one list of an export's report is about.
    private func subjects(_ list: String, in export: Program.Result) -> [String] {
      export.json["resumption"][list].list.map { $0["subject"].text }
    }

    /// Takes the certificates out of a stopped node's journal, as if it had crashed before it wrote them.
    private func forgetFinality(on node: Int) throws {
      let path: String = devnet.home(node) + "/ledger/journal"
      let identity: PublicKey = try SigningKey.read(devnet.home(node) + "/identity.key").publicKey
      let owner: Digest = Digest(words: identity.words)
      var kept: [[UInt8]] = []
      for bytes in try Journal.examine(image: try Journal.image(at: path), owner: owner).records {
        let record: JournalRecord = try WireReader.decode(JournalRecord.self, from: bytes)
        if case .consensus(.certificate) = record { continue }
        kept.append(bytes)
      }
      try Data(JournalImage(owner: owner, generation: 1, records: kept).bytes).write(to: URL(fileURLWithPath: path))
    }

    /// Pauses two validators right after a receipt, until that leaves the receipt's block above the ledger, and the ledger above
    /// its last certificate.
    private func haltAboveTheLedger() throws -> Payment {
      let producer = try BlockProducer(directory: devnet.directory)
      let (api, paused) = (devnet.api(0), [2, 3].compactMap { devnet.pid($0) })
      // Each attempt leaves an open withdrawal, of which an owner may have 16.
      let owners: [SigningKey] = try ["bob", "maker1", "maker2", "alice"].map {
        try SigningKey.read(devnet.keyPath($0))
      }
      var halted: Payment?
      for attempt in 0..<60 where halted == nil {
        let owner: SigningKey = owners[attempt % owners.count]
        let key: PublicKey = SigningKey.generate().publicKey
        let delegation = Delegation(key: key, scope: .cancel, until: Height(api.height + 10_000))
        let granted = api.post("/v1/transactions", type: Self.type, producer.signed([.delegate(delegation)], by: owner))
        try #require(granted.json["status"].text == "final", granted.summary)
        try #require(producer.reaches(api.height + 20 + attempt % 7), devnet.logs())
        let bytes = producer.signed([.withdraw(amount: 100_000_000, destination: [0x42]), .revoke(key)], by: owner)
        let receipt = api.post("/v1/transactions", type: Self.type, bytes).json
        for pid in paused { kill(pid, SIGSTOP) }
        usleep(700_000)
        #expect(receipt["status"].text == "final", "\(receipt.rendered)")
        let (status, height) = (api.status, receipt["height"].integer)
        if status["storedHeight"].integer < height, status["certifiedHeight"].integer < status["storedHeight"].integer {
          halted = Payment(
            bytes: bytes, hash: receipt["transaction"].text, height: height,
            withdrawal: String(receipt["withdrawals"][0].integer), revokedKey: key.hex)
        } else {
          for pid in paused { kill(pid, SIGCONT) }
        }
      }
      return try #require(halted, "no halt fell between a receipt and the votes on its state")
    }
  }
}
