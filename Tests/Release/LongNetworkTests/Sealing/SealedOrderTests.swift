// Sealed orders through the HTTP API of real processes: the key, waiting, receipts, proofs, and what stays secret.

import Clearing
import Foundation
import Glibc
import Primitives
import Sodium
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SealedOrderTests {
    private static let observer = 4
    private let devnet: Devnet
    private let future: (name: String, mark: Int, low: String)
    private let key: PublicKey
    private let alice: Sealer
    private let bob: Sealer

    init() throws {
      let devnet = try Devnet(["--observers", "1"] + Devnet.lively, nodes: 5)
      self.devnet = devnet
      do {
        future = try devnet.future()
        key = try devnet.sealingKey()
        alice = try Sealer(devnet, "alice", instrument: future.name)
        bob = try Sealer(devnet, "bob", instrument: future.name)
      } catch {
        devnet.tearDown()
        throw error
      }
    }

    @Test func sealedOrdersFillAndAreProvenOnValidatorsAndObservers() throws {
      defer { devnet.tearDown() }
      let description = try OpenAPI()
      for node in [0, Self.observer] {
        let api = devnet.api(node)
        let terms = api.get("/v1/sealing?proof=true")
        #expect(terms.status == 200 && description.problems("get", "/v1/sealing", terms) == [], terms.summary)
        #expect(terms.json["enabled"].flag && terms.json["key"].text == key.hex && terms.json["threshold"].integer == 2)
        #expect(terms.json["fee"].text == "0.010000" && terms.json["reason"] == .null)
        expectProven(terms.body, changing: key.hex, to: devnet.groupKey)

        let receipt = try trade(on: node, "wait=proven")
        #expect(description.problems("post", "/v1/transactions", receipt) == [])
        expectProven(receipt.body, changing: "\"fee\":\"0.010000\"", to: "\"fee\":\"0.000000\"")
      }
      let status = devnet.api(0).get("/v1/status")
      #expect(description.problems("get", "/v1/status", status) == [])
      #expect(status.json["sealing"]["ownShare"].text == "held" && status.json["sealing"]["batchesOpened"].integer == 4)
      #expect(devnet.api(Self.observer).status["sealing"]["ownShare"] == .null)
      #expect(devnet.api(0).metric("novation_sealed_seconds_count") == 2)
      #expect(Moment.wait { devnet.log(0).contains(key.hex) }, devnet.logs())
      let events = devnet.api(0).get("/v1/events?types=sealQueued,sealClosed,sealOpened,sealResolved")
      #expect(description.problems("get", "/v1/events", events) == [])
      #expect(
        events.json["events"].list.prefix(4).map { $0["type"].text } == [
          "sealQueued", "sealClosed", "sealOpened", "sealResolved",
        ])
      try expectStatementToAddUp()

      #expect(devnet.signal(SIGKILL, 3))
      for node in [1, Self.observer] { _ = try trade(on: node, "") }
      #expect(devnet.agrees([0, 1, 2, Self.observer]), devnet.logs())
    }

    /// Bob's sealed order takes Alice's. Returns Bob's receipt.
    private func trade(on node: Int, _ query: String) throws -> Answer {
      let api = devnet.api(node)
      let resting = api.send(try alice.order(.sell, at: future.mark, sealedTo: key), isDirect: true)
      #expect(resting.status == 200 && resting.json["orders"][0]["state"].text == "open", resting.summary)
      let order = try bob.order(.buy, at: future.mark, sealedTo: key)
      let taken = api.send(order, query)
      let sealed = taken.json["sealed"]
      #expect(taken.status == 200 && taken.json["fills"][0]["maker"].text == devnet.account("alice"), taken.summary)
      #expect(sealed["state"].text == "opened" && sealed["openedHeight"] == taken.json["height"], taken.summary)
      #expect(sealed["queuedHeight"].integer <= sealed["closedHeight"].integer, taken.summary)
      #expect(sealed["closedHeight"].integer < sealed["openedHeight"].integer, taken.summary)
      #expect(devnet.api(2).receipt(of: order).json["sealed"] == sealed)
      let block = api.get("/v1/blocks/\(taken.json["height"].integer)").json
      #expect(block["transactions"][taken.json["index"].integer].text == order.hash)
      return taken
    }

    /// Both verifiers accept the document, and refuse it after the change.
    private func expectProven(_ document: String, changing old: String, to new: String) {
      #expect(document.contains(old))
      let trust = ["--chain", devnet.chain, "--group-key", devnet.groupKey]
      for (text, code) in [(document, Int32(0)), (document.replacingOccurrences(of: old, with: new), 1)] {
        let own = devnet.run(["verify", "-"] + trust, input: text)
        #expect(own.code == code, own.summary)
        guard PythonVerifier.hasPyNaCl else { continue }
        let python = Program.runTool(["python3", PythonVerifier.path, trust[1], trust[3]], input: text)
        #expect(python.code == code, python.summary)
      }
    }

    /// The fees of envelopes are in the statement, or its balances would not lead back to the first deposit.
    private func expectStatementToAddUp() throws {
      let rows = devnet.ask(["export", "statement", "--account", devnet.account("bob")]).json["statement"].list
      let first = try #require(rows.first)
      let start = (first["balance"].decimal ?? 0) - (first["amount"].decimal ?? 0) + (first["fee"].decimal ?? 0)
      #expect(start == 1_000_000, "\(rows.map(\.rendered))")
    }

    /// Opens a batch, so that the next one closes only after the window of two seconds. Returns the window's end.
    @discardableResult private func beginWindow() throws -> Date {
      let answer = devnet.api(0).send(try bob.order(.buy, at: future.mark / 2, sealedTo: key))
      try #require(answer.status == 200, answer.summary)
      let closing = devnet.api(0).get("/v1/blocks/\(answer.json["sealed"]["closedHeight"].integer)")
      let time = try #require(ISO8601.parse(closing.json["timestamp"].text), closing.summary)
      return Date(timeIntervalSince1970: Double(time) / 1e9 + 2)
    }

    @Test func aQueuedEnvelopeIsKnownEverywhereAndExecutesOnce() throws {
      defer { devnet.tearDown() }
      try devnet.set("sealingWindowMilliseconds", to: 2_000, change: 1)
      let description = try OpenAPI()
      let plain = devnet.api(0).send(try bob.order(.buy, at: future.mark / 2, sealedTo: nil), "wait=queued")
      #expect(plain.status == 200 && plain.json["status"].text == "final" && !plain.json.keys.contains("sealed"))

      // On a busy machine the window may be over before the second request, so this is repeated until it is not.
      var order: Sealer.Signed?
      var clientID: UInt64 = 0
      while order == nil, clientID < 10 {
        clientID += 1
        try beginWindow()
        let candidate = try alice.order(.buy, at: future.mark / 2, sealedTo: key, clientID: clientID)
        let queued = devnet.api(Self.observer).send(candidate, "wait=queued")
        if queued.status == 200 { continue }
        try #require(queued.status == 202 && queued.json["status"].text == "queued", queued.summary)
        #expect(description.problems("post", "/v1/transactions", queued) == [])
        #expect(queued.json["sealed"]["fee"].text == "0.010000" && queued.json["height"] == .null)
        let (found, again) = (devnet.api(1).receipt(of: candidate), devnet.api(2).send(candidate, "wait=queued"))
        try #require(found.status == 200 && [200, 202].contains(again.status), "\(found.summary) \(again.summary)")
        for answer in [found, again] {
          #expect(answer.json["sealed"]["queuedHeight"] == queued.json["sealed"]["queuedHeight"], answer.summary)
        }
        if again.status == 202, found.json["status"].text == "queued" { order = candidate }
      }
      let envelope = try #require(order)
      let second = devnet.api(0).send(try alice.order(.buy, at: future.mark / 2, sealedTo: key, clientID: clientID))
      #expect(second.status == 422 && second.code == "duplicateClientId", second.summary)
      #expect(second.json["duplicateOf"].text == envelope.hash && !second.json.keys.contains("sealed"), second.summary)
      let receipts = [3, 0, Self.observer].map { devnet.api($0).send(envelope, isDirect: $0 == 3) }
      #expect(receipts.allSatisfy { $0.status == 200 && $0.json == receipts[0].json }, "\(receipts.map(\.body))")
      let orders = devnet.api(0).get("/v1/accounts/\(devnet.account("alice"))").json["orders"].list
      #expect(orders.count == Int(clientID))
    }

    @Test func aMarkerInARefusedEnvelopeAppearsNowhere() throws {
      defer { devnet.tearDown() }
      try devnet.set("sealingWindowMilliseconds", to: 2_000, change: 1)
      let (api, low) = (devnet.api(0), future.mark / 2)
      let markers = (0..<6).map { _ in SecureRandom.uint64() | 1 << 63 }
      let plain = try alice.order(.buy, at: low, sealedTo: nil, marker: markers[0])
      let opened = try alice.order(.buy, at: low, sealedTo: key, marker: markers[1], clientID: 7)
      for order in [plain, opened] { #expect(api.send(order).status == 200) }

      let stranger = try #require(PublicKey(hex: devnet.groupKey))
      var refused: [Sealer.Signed] = []
      for (envelope, code) in [
        (try alice.order(.buy, at: low, sealedTo: key, marker: markers[2], clientID: 7), "duplicateClientId"),
        (try alice.relabelled(try alice.order(.buy, at: low, sealedTo: key, marker: markers[3])), "badSeal"),
        (try alice.order(.buy, at: low, sealedTo: stranger, marker: markers[4]), "sealKeyChanged"),
      ] {
        let answer = devnet.api(refused.count == 1 ? Self.observer : 1).send(envelope)
        #expect(answer.status == 422 && answer.code == code, answer.summary)
        refused.append(envelope)
      }
      let page = try Exposition(devnet.api(1).get("/metrics").body)
      for reason in ["duplicateClientId", "badSeal", "sealKeyChanged"] {
        #expect(page.value("novation_rejections_total", ["reason": reason]) == 1, "\(reason)")
      }
      refused.append(try expireInQueue(marker: markers[5]))
      try beginWindow()

      let hashes = ([plain, opened] + refused).map(\.hash)
      var searches = [MarkerSearch](repeating: MarkerSearch(), count: 5)
      for node in 0..<5 {
        searches[node].ask(devnet.api(node), transactions: hashes, accounts: [devnet.account("alice")])
      }
      #expect(devnet.signal(SIGTERM, 0, 1, 2, 3, 4))
      for node in 0..<5 {
        try searches[node].read(home: devnet.home(node), chain: devnet.chain)
        let search = searches[node]
        // The search finds what is public, in each kind of place. Only a lane's owner is certain to journal its batches.
        #expect(search.places(of: markers[0]).isSuperset(of: [.api, .ledger]), "node \(node)")
        if node == 0 {
          // A sector's frame can cut one of them in two.
          let pieces = [search.places(of: markers[0]), search.places(of: Array(plain.bytes.suffix(8)))]
          #expect(pieces.contains { $0.contains(.journal) })
        }
        #expect(search.places(of: markers[1]).isSuperset(of: [.api, .ledger]), "node \(node)")
        #expect(search.places(of: Array("node started".utf8)).contains(.log))
        for envelope in refused { #expect(search.places(of: envelope.bytes).contains(.ledger), "node \(node)") }
        for marker in markers[2...] { #expect(search.places(of: marker) == [], "node \(node)") }
      }
    }

    /// An envelope that is admitted, and dropped because it expires before the window ends.
    private func expireInQueue(marker: UInt64) throws -> Sealer.Signed {
      for attempt in 1... {
        let cash = devnet.api(0).cash(of: devnet.account("alice"))
        let lifetime = try beginWindow().timeIntervalSinceNow - 0.2
        let envelope = try alice.order(.buy, at: future.mark / 2, sealedTo: key, marker: marker, lifetime: lifetime)
        let answer = devnet.api(0).send(envelope)
        try #require(answer.code == "expired", answer.summary)
        // On a busy machine it may expire before it is admitted.
        if answer.json["sealed"] == .null, attempt < 10 { continue }
        #expect(answer.json["sealed"]["state"].text == "dropped", answer.summary)
        #expect(
          devnet.api(0).cash(of: devnet.account("alice"))
            == cash.map { $0 - (answer.json["sealed"]["fee"].decimal ?? 1) })
        return envelope
      }
      throw DevnetFailure()
    }
  }
}
