// RESUME-2: three validators that have been replaced still have their identity keys, and sign a state of their own making.

import Clearing
import Consensus
import Execution
import Foundation
import Glibc
import Ledger
import Primitives
import Sodium
import Testing
import Threshold
import Wire

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ForgedStateTests {
    @Test func resume2_retiredValidatorsCannotForgeAState() throws {
      let network = try ChangingNetwork(spares: 3)
      let devnet = network.devnet
      let (committee, proof) = try presentCommittee(of: devnet)
      for (leaver, newcomer) in [(1, 4), (2, 5), (3, 6)] { try replace(leaver, by: newcomer, in: network) }
      devnet.run(["devnet", "down", "--dir", devnet.directory])

      let (honest, forged) = (devnet.directory + "/honest", devnet.directory + "/forged")
      let config = devnet.home(0) + "/novation.toml"
      let exported = devnet.run(["export-state", "--config", config, "--out", honest, "--json"])
      try #require(exported.code == 0, exported.summary)
      let state = try forge(honest, by: committee, in: devnet)
      try Data(state.wireBytes + proof.wireBytes).write(to: URL(fileURLWithPath: forged))

      let (former, resumed) = (devnet.directory + "/genesis.json", devnet.directory + "/resumed.json")
      func verify(_ file: String, _ trust: [String]) -> Program.Result {
        devnet.run(["verify", file, "--chain", devnet.chain] + trust)
      }
      func resume(_ file: String, _ trust: [String]) -> Program.Result {
        devnet.run(["genesis", "resume", resumed, "--force", "--from", file, "--former", former] + trust)
      }
      let named = ["--block", exported.json["block"].text, "--state-root", exported.json["stateRoot"].text]
      for trust in [["--group-key", network.groupKey], ["--config", config], named] {
        for result in [verify(forged, trust), resume(forged, trust)] { #expect(result.code == 1, result.summary) }
      }
      for file in [honest, forged] {
        let unchecked = resume(file, [])
        #expect(unchecked.code == 1 && unchecked.error.contains("--state-root"), unchecked.summary)
      }
      #expect(!FileManager.default.fileExists(atPath: resumed))
      for trust in [["--config", config], named] {
        for result in [verify(honest, trust), resume(honest, trust)] { #expect(result.code == 0, result.summary) }
      }
      // The votes are valid, so whoever chooses to trust those keys is misled.
      let byVotes = verify(forged, ["--genesis", former, "--json"])
      #expect(byVotes.code == 0 && byVotes.error.contains("could have forged it"), byVotes.summary)
      #expect(byVotes.json["warnings"].list.contains { $0.text.contains("could have forged it") }, byVotes.summary)

      // A pin that has moved may have followed a succession of theirs. Any 32 bytes do for the key that it had before.
      let pin: String = devnet.directory + "/pin.json"
      for retired in ["", "\"\(devnet.chain)\""] {
        let text: String = """
          {"chainId": "\(devnet.chain)", "groupKey": "\(network.groupKey)", "retiredKeys": [\(retired)], "committee": [],
          "height": 0, "timestamp": "2026-03-02T08:00:00Z"}
          """
        try Data(text.utf8).write(to: URL(fileURLWithPath: pin))
        let pinned = verify(honest, ["--trust", pin])
        #expect(pinned.error.contains("replaced an earlier one") == !retired.isEmpty, pinned.summary)
        let confirmed = verify(honest, ["--trust", pin, "--group-key", network.groupKey])
        #expect(!confirmed.error.contains("replaced an earlier one"), confirmed.summary)
      }

      // The forgers supply the genesis too.
      let seat: [String] = network.candidate(0)
      func restore(_ file: String, holding state: ExportedState) throws -> Program.Result {
        try #require(resume(file, ["--block", state.block.hex, "--state-root", state.root().hex]).code == 0)
        let added = devnet.run([
          "genesis", "add", resumed, "--validator", seat[0], "--key", seat[1], "--address", seat[2],
        ])
        try #require(added.code == 0, added.summary)
        return devnet.run(["restore", "--config", config, "--state", file, "--json"])
      }
      try devnet.configure(0, "/genesis.json", "/resumed.json")
      let restored = try restore(forged, holding: state)
      #expect(restored.code == 1 && restored.error.contains("may be forged"), restored.summary)

      // With the present committee's number, the ledger has nothing to contradict.
      var disguised: ExportedState = state
      disguised.proposal.header.epoch = Epoch(exported.json["committee"].integer)
      try Data(disguised.wireBytes).write(to: URL(fileURLWithPath: forged))
      let warned = try restore(forged, holding: disguised)
      #expect(warned.code == 0 && warned.error.contains("cannot confirm"), warned.summary)
      #expect(warned.json["warnings"].list.count == 1, warned.summary)
    }

    /// With a public certificate from its time.
    private func presentCommittee(of devnet: Devnet) throws -> (Committee, CommitteeProof) {
      let chain = try #require(Digest(hex: devnet.chain))
      try #require(Moment.wait { devnet.api(0).get("/v1/certificates/latest").status == 200 })
      let printed = devnet.api(0).get("/v1/certificates/latest").json
      let header = try WireReader.decode(Header.self, from: try #require(Hex.decode(printed["header"].text)))
      let statement = CertificateStatement(
        chain: chain, epoch: header.epoch, view: header.view, height: header.height,
        headerHash: header.hash(chain: chain), stateRoot: try #require(Digest(hex: printed["stateRoot"].text)))
      let signature = try #require(Hex.decode(printed["signature"].text).flatMap { Signature($0) })
      let proof = CommitteeProof(certificate: GroupCertificate(statement, signature: signature), header: header)
      let keys = try (0..<4).map { try SigningKey.read(devnet.home($0) + "/identity.key").publicKey }
      try #require(proof.proves(keys, chain: chain, groupKey: try #require(PublicKey(hex: devnet.groupKey))))
      return (Committee(chain: chain, epoch: header.epoch, keys: keys), proof)
    }

    private func replace(_ leaver: Int, by newcomer: Int, in network: ChangingNetwork) throws {
      let voters = network.members.filter { $0 != leaver }
      try network.vote(["propose", "replace", "node\(leaver)"] + network.candidate(newcomer), by: voters[0])
      let id = try #require(network.validators()["changes"].list.map { $0["id"].integer }.max())
      for voter in voters.dropFirst() { try network.vote(["approve", String(id)], by: voter) }
      _ = try network.outcome(of: id)
      try #require(network.members.contains(newcomer), network.devnet.logs())
      network.expectSigning(by: voters + [newcomer])
      try #require(network.devnet.signal(SIGTERM, leaver))
    }

    /// Moves 900,000 USD from Alice to Bob, at a height that the chain never reached.
    private func forge(_ path: String, by committee: Committee, in devnet: Devnet) throws -> ExportedState {
      var state = try WireReader.decode(ExportedState.self, from: Array(try Data(contentsOf: URL(filePath: path))))
      for (name, change) in [("alice", -900_000_000_000), ("bob", 900_000_000_000)] as [(String, Amount)] {
        let key = AccountKey(AccountID(try SigningKey.read(devnet.keyPath(name)).publicKey)).wireBytes
        let place = try #require(state.records.firstIndex { $0.table == ClearingTable.accounts && $0.key == key })
        var account = try WireReader.decode(AccountRecord.self, from: state.records[place].value ?? [])
        account.cash += change
        state.records[place] = RecordChange(table: ClearingTable.accounts, key: key, value: account.wireBytes)
      }
      state.proposal.header.height += 1_000
      (state.proposal.header.epoch, state.proposal.header.validatorSetHash) = (committee.epoch, committee.setHash)
      (state.group, state.votes.kind, state.votes.epoch) = (nil, .state, committee.epoch)
      (state.votes.block, state.votes.stateRoot) = (state.block, state.root())
      var entry = state.votes.entries[0]
      let votes = state.votes
      state.votes.entries = try (1...3).map { node in
        (entry.voter, entry.kind, entry.stateRoot) = (ValidatorIndex(node), .finalize, .zero)
        let identity = try SigningKey.read(devnet.home(node) + "/identity.key")
        entry.signature = votes.vote(entry).signed(by: .ed25519(identity), committee: committee).signature
        return entry
      }
      return state
    }
  }
}
