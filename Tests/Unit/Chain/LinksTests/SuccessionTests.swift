import BlockSimulator
import Clearing
import Consensus
import Execution
import Interchain
import Ledger
import Primitives
import Sodium
import Testing
import Threshold
import Wire

@testable import LinksFixtures

@Suite struct SuccessionTests {
  private let thief = SimulatedNetwork.key("thief")

  @Test func `LINK-14: packets, answers and refunds in flight survive hand-overs on both sides, days later`() throws {
    let pair = LinkedPair()
    pair.send(dollars(1))
    pair.relay(from: pair.a, to: pair.b)
    pair.send(dollars(2))
    for seat in 0..<3 {
      pair.a.handOver(seat: seat)
      pair.b.handOver(seat: seat)
    }
    pair.skip(3 * Duration64.day)
    pair.relayAll()
    #expect(try pair.refusal(0) == nil && pair.refusal(1) == .packetExpired)
    #expect(pair.a.cash(.escrow) == 0 && pair.a.gain(pair.alice) == -dollars(1) - 2 * LinkedPair.cent)
    #expect(pair.send(dollars(200_000)) == nil)
    pair.relayAll()
    #expect(pair.b.gain(pair.bob) == dollars(200_001))
    pair.a.restart()
    pair.expectSound()
  }

  @Test func `LINK-14: senders and the sponsor go on naming the key that they know`() throws {
    let pair = LinkedPair()
    let opening = pair.b.groupKey
    let higher = LinkTerms(outbound: dollars(300_000), inbound: dollars(300_000))
    for _ in 0...PeerPin.retiredKeysMax {
      #expect(pair.a.run(.follow(pair.id, pair.b.handOver()), by: pair.relayer) == nil)
    }
    #expect(pair.send(1) { $0.peerKey = opening } == nil)
    #expect(pair.send(1) == .linkNotReady)
    pair.relayAll()
    for key in [opening, pair.b.groupSigners[5].publicKey, pair.b.groupKey] {
      #expect(pair.send(1) { $0.peerKey = key } == nil)
    }
    #expect(pair.send(1) { $0.peerKey = thief.publicKey } == .wrongPeer)
    #expect(pair.a.run(.limit(pair.id, terms: higher, peerKey: thief.publicKey), by: pair.sponsor) == .wrongPeer)
    #expect(pair.a.run(.limit(pair.id, terms: higher, peerKey: opening), by: pair.sponsor) == nil)
  }

  @Test func `LINK-14: validators who have left can neither pay, stop nor take over a link`() throws {
    let pair = LinkedPair()
    pair.send(dollars(1))
    pair.relay(from: pair.a, to: pair.b)
    let (retired, answer) = (pair.b.groupSigners[0], pair.answers(0))
    let succession = pair.b.handOver()
    let lastCommittee = try #require(pair.b.committeeProof(1))
    #expect(pair.a.run(.follow(pair.id, succession), by: pair.relayer) == nil)
    #expect(pair.a.run(.follow(pair.id, succession), by: pair.relayer) == .alreadyRelayed)

    #expect(pair.deliver(answer, to: pair.a) == .badProof)
    #expect(pair.deliver(pair.b.forge([.answer(0, of: pair.id)], signedBy: retired), to: pair.a) == .badProof)
    let fork = [1, 2].map { pair.b.forge([], time: $0, signedBy: retired).certificate }
    #expect(pair.a.run(.conflict(pair.id, fork[0], fork[1]), by: pair.relayer) == .badProof)
    for oldKey in [retired.publicKey, pair.b.groupKey] {
      let forged = pair.b.forgeSuccession(from: oldKey, to: thief.publicKey, signedBy: retired)
      #expect(pair.a.run(.follow(pair.id, forged), by: pair.relayer) == .badSuccession)
    }
    let signed = try #require(pair.b.forgeSuccession(after: 1, to: thief.publicKey))
    var unsigned = signed
    (unsigned.committee, unsigned.endorsements) = ([], [])
    for action in [
      LinkAction.rekey(pair.id, signed), .rekey(pair.id, unsigned), .catchUp(pair.id, signed, lastCommittee),
    ] {
      #expect(pair.a.run(action, by: pair.relayer) == .badSuccession)
    }
    pair.relayAll()
    #expect(pair.a.cash(.escrow) == 0)
  }

  @Test func `LINK-14: a stranger who brings the signatures first costs no allowance, and keeps no committee`() throws {
    let pair = LinkedPair()
    pair.b.handOver()
    let signatures = try #require(pair.b.executor.system.keys.successions.first).succession
    #expect(pair.a.run(.rekey(pair.id, signatures), by: pair.dealer) == nil)
    let forged = try #require(pair.b.forgeSuccession(after: 1, to: thief.publicKey))
    #expect(pair.a.run(.rekey(pair.id, forged), by: pair.dealer) == .badSuccession)
    pair.relayAll()
    #expect(pair.send(dollars(200_000)) == nil)
  }

  @Test func `LINK-14: a link that a retired key has led astray refuses a sender who names its true successor`() {
    let pair = LinkedPair()
    let retired = pair.b.groupSigners[0]
    pair.b.handOver()
    let forged = pair.b.forgeSuccession(from: retired.publicKey, to: thief.publicKey, signedBy: retired)
    #expect(pair.a.run(.follow(pair.id, forged), by: pair.dealer) == nil)
    #expect(pair.send(1) == .wrongPeer && pair.plan(from: pair.b, to: pair.a) == .blocked(.wrongPeer))
  }

  @Test func `LINK-14: a height that the outgoing key has pinned does not outlast it`() throws {
    let pair = LinkedPair()
    let names = PeerPin.refreshNames(epoch: pair.b.lastBlock.header.epoch)
    #expect(pair.deliver(pair.b.forge(names, height: 1 << 40), to: pair.a) == nil)
    pair.b.handOver()
    pair.skip(Duration64.day)
    pair.relayAll()
    #expect(pair.send(1) == nil)
  }

  @Test func `LINK-16: a link that the peer never had takes nothing from a sender who names the peer's true key`() {
    let pair = LinkedPair()
    #expect(pair.sendOverStrayLink() == .linkNotReady && pair.a.cash(.escrow) == 0)
  }

  @Test func `LINK-11: a link of version 6 follows hand-overs by their signatures, and by nothing else`() throws {
    let pair = LinkedPair(version: 6, versionOfB: 7)
    pair.send(dollars(3))
    let first = pair.b.handOver(seat: 0)
    pair.b.handOver(seat: 1)
    let open = LinkAction.openAs(
      groupKey: pair.a.groupKey, account: pair.desk, peer: pair.b.end(pair.desk), terms: LinkedPair.terms)
    #expect(pair.a.run(.follow(pair.id, first), by: pair.relayer) == .malformed)
    #expect(pair.a.run(open, by: pair.sponsor) == .malformed)
    pair.relayAll()
    let link = try pair.link(on: pair.a)
    #expect(link.pin.groupKey == pair.b.groupKey && link.allowances(at: .max).outbound.perDay == 0)
    #expect(pair.a.cash(.escrow) == 0 && pair.b.gain(pair.bob) == dollars(3))
  }

  @Test func `LINK-15: a link connects although both keys change between its two openings`() throws {
    let pair = LinkedPair()
    let account = AccountID(subAccount: 2, of: pair.sponsor.account)
    let (here, there) = (pair.a.end(account), pair.b.end(account))
    for (network, own, peer) in [(pair.a, here, there), (pair.b, there, here)] {
      pair.a.handOver()
      pair.b.handOver()
      network.send(.openSubAccount(2), by: pair.sponsor)
      for (key, outcome) in [(thief.publicKey, RejectionCode?.some(.wrongPeer)), (own.groupKey, nil)] {
        let open = LinkAction.openAs(groupKey: key, account: account, peer: peer, terms: LinkedPair.terms)
        #expect(network.run(open, by: pair.sponsor) == outcome)
      }
    }
    let id = here.linkID(to: there)
    for _ in 0..<3 {
      var round = RelayRound(link: id, recordAtTarget: try #require(pair.a.links.link(id)))
      while let names = round.wanted { round.receive(pair.b.certified(names)) }
      if case .submit(let action) = round.outcome { pair.a.run(action, by: pair.relayer) }
    }
    #expect(pair.a.links.link(id)?.state == .open)
  }

  @Test func `the planner takes a hand-over between its reads, and waits for a node that lags`() throws {
    let pair = LinkedPair()
    pair.send(dollars(1))
    let height = pair.a.height
    var round = RelayRound(link: pair.id, recordAtTarget: try pair.link(on: pair.b))
    round.receive(pair.a.certified(try #require(round.wanted)))
    let succession = pair.a.handOver()
    while let names = round.wanted { round.receive(pair.a.certified(names)) }
    #expect(round.outcome == .submit(.follow(pair.id, succession)))
    pair.relayAll()
    var lagging = RelayRound(link: pair.id, recordAtTarget: try pair.link(on: pair.b))
    while let names = lagging.wanted { lagging.receive(pair.a.certified(names, at: height)) }
    #expect(lagging.outcome == .idle)
  }

  @Test func `the planner finds the succession of a link that was opened in a late generation`() {
    func key(_ generation: UInt32) -> PublicKey { PublicKey(words: (1, 0, 0, UInt64(generation))) }
    var records: [RecordName: [UInt8]] = [:]
    for generation in 1...UInt32(600) {
      let succession = KeySuccession(
        generation: generation, oldKey: key(generation - 1), newKey: key(generation), height: 1, committee: [key(0)])
      records[.succession(generation)] = ActivatedSuccession(succession, activatedAt: 2).wireBytes
    }
    for (pinned, found) in [(UInt32(599), UInt32?.some(600)), (600, nil)] {
      var plan = SuccessionPlan(for: PeerPin(chain: .zero, groupKey: key(pinned)), under: .newest, at: 0)
      while let names = plan.wanted { plan.receive(names.map { records[$0] }) }
      #expect(plan.wantedProof == found)
    }
  }
}
