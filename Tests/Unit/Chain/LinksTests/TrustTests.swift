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

@Suite struct TrustTests {
  /// Two certificates of the network's newest height.
  private func equivocation(of network: SimulatedNetwork) -> (GroupCertificate, GroupCertificate) {
    (network.certified([]).certificate, network.forge([], changing: [RecordChange(.linkEntry(9), [1])]).certificate)
  }

  @Test func `LINK-10: a conflict stops sending, refuses packets and believes no answer`() throws {
    let pair = LinkedPair()
    pair.send(dollars(1))
    pair.relay(from: pair.a, to: pair.b)
    let (honest, forged) = equivocation(of: pair.b)
    let stranger = pair.b.forge([], changing: [RecordChange(.linkEntry(9), [2])], signedBy: SimulatedNetwork.key("x"))
    for other in [honest, stranger.certificate, pair.b.forge([], height: pair.b.height + 1).certificate] {
      #expect(pair.a.run(.conflict(pair.id, honest, other), by: pair.relayer) == .badProof)
    }
    #expect(pair.a.run(.conflict(pair.id, honest, forged), by: pair.relayer) == nil)
    #expect(pair.a.run(.conflict(pair.id, honest, forged), by: pair.relayer) == .linkStopped)
    #expect(pair.send(dollars(1)) == .linkStopped)
    #expect(pair.deliver(pair.answers(0), to: pair.a) == .linkStopped)

    // The peer's senders get their refunds.
    var back = pair.transfer(dollars(5))
    (back.peerChain, back.peerKey, back.recipient) = (pair.a.chain, pair.a.groupKey, pair.alice.account)
    #expect(pair.b.run(.send(back), by: pair.dealer) == nil)
    pair.relay(from: pair.b, to: pair.a)
    pair.relay(from: pair.a, to: pair.b)
    #expect(pair.a.links.answer(0, of: pair.id)?.reason == .linkStopped)
    #expect(pair.b.gain(pair.dealer) == -LinkedPair.cent && pair.a.cash(.escrow) == dollars(1))
    pair.expectSound()
  }

  @Test func `LINK-10: a resumed network stops its links and still settles its own packets`() throws {
    let pair = LinkedPair()
    pair.send(dollars(1))
    pair.relay(from: pair.a, to: pair.b)
    pair.a.resume()
    #expect(try pair.link(on: pair.a).state == .resumed)
    #expect(pair.send(dollars(1)) == .linkStopped)
    pair.relay(from: pair.b, to: pair.a)
    #expect(pair.a.cash(pair.desk) == LinkedPair.capital + dollars(1))
    #expect(pair.plan(from: pair.a, to: pair.b) == .blocked(.wrongPeer))
    pair.expectSound()
  }

  @Test func `RESUME-6 No link sends during the hold, because none can be opened`() {
    let pair = LinkedPair()
    pair.a.resume { $0.resumeAttempt = 1 }
    let open = LinkAction.open(account: pair.desk, peer: pair.b.end(pair.desk), terms: LinkedPair.terms)
    #expect(pair.send(dollars(1)) == .linkStopped && pair.a.run(open, by: pair.sponsor) == .tooEarly)
    #expect(pair.a.send(.attest(ReconciliationStep.finish.attestation), by: pair.a.custodian) == nil)
    #expect(pair.a.run(open, by: pair.sponsor) == nil)
  }

  @Test func `LINK-10: either party concedes to the other, and the answer then moves nothing`() throws {
    let pair = LinkedPair()
    let call = [lots(1_000, pair.a.market.call)]
    pair.acquire(call)
    pair.send(dollars(10)) { $0.lifetime = 1 }
    pair.send(dollars(20))
    pair.send(dollars(5_000), call)
    let before = pair.a.cash(pair.alice.account)
    #expect(pair.a.run(.concede(pair.id, number: 0), by: pair.bob) == .notAuthorized)
    #expect(pair.a.run(.concede(pair.id, number: 3), by: pair.alice) == .unknownPacket)
    #expect(pair.a.run(.concede(pair.id, number: 0), by: pair.alice) == nil)
    #expect(pair.a.run(.concede(pair.id, number: 0), by: pair.sponsor) == .alreadyDecided)
    #expect(pair.a.run(.concede(pair.id, number: 1), by: pair.sponsor) == nil)
    #expect(pair.a.run(.concede(pair.id, number: 2), by: pair.alice) == nil)
    // Positions that nobody has accepted on the peer are not forced on the sponsor.
    #expect(pair.a.lots(pair.desk, pair.a.market.call) == 0)
    let parcel = try #require(pair.a.links.parcels.first).account
    #expect(pair.a.run(.collect(parcel: parcel), by: pair.sponsor, account: pair.desk) == nil)
    for _ in 0..<2 {
      #expect(pair.a.cash(pair.alice.account) == before + dollars(20))
      #expect(pair.a.cash(pair.desk) == LinkedPair.capital + dollars(5_010))
      #expect(pair.a.lots(pair.desk, pair.a.market.call) == 1_000)
      pair.relayAll()
    }
    #expect(try (0...2).map(pair.refusal) == [.packetExpired, nil, .notAccepted])
    #expect(try pair.link(on: pair.a).unsettled == 0)
    pair.expectSound()
  }

  @Test func `LINK-11: packets in transit settle under a replaced key, which the sponsor confirms in version 6`() throws
  {
    let pair = LinkedPair(version: 6)
    pair.send(dollars(1))
    pair.relay(from: pair.a, to: pair.b)
    pair.send(dollars(2))
    let (oldKey, underOldKey) = (pair.b.groupKey, pair.answers(0))
    let succession = pair.b.replaceGroupKey()
    #expect(pair.deliver(pair.answers(0), to: pair.a) == .badProof)
    #expect(pair.plan(from: pair.b, to: pair.a) == .submit(.rekey(pair.id, succession)))
    #expect(pair.a.run(.rekey(pair.id, succession), by: pair.relayer) == nil)
    #expect(pair.a.run(.rekey(pair.id, succession), by: pair.relayer) == .alreadyRelayed)
    #expect(pair.deliver(underOldKey, to: pair.a) == .badProof)
    pair.relayAll()
    #expect(pair.a.cash(pair.desk) == LinkedPair.capital + dollars(3) && pair.b.gain(pair.bob) == dollars(3))

    #expect(pair.send(1) { $0.peerKey = oldKey } == .wrongPeer)
    #expect(pair.send(1) == .overAllowance)
    #expect(pair.a.run(.limit(pair.id, terms: LinkedPair.terms, peerKey: oldKey), by: pair.sponsor) == .wrongPeer)
    #expect(pair.a.run(.limit(pair.id, terms: LinkedPair.terms, peerKey: pair.b.groupKey), by: pair.sponsor) == nil)
    try pair.ageRaise(by: Duration64.day)
    pair.relayAll()
    #expect(pair.send(dollars(200_000)) == nil)
    pair.expectSound()
  }

  @Test func `LINK-11: in version 6, successions of the source cancel a raise, and its packets are refunded`() throws {
    let pair = LinkedPair(version: 6)
    let higher = LinkTerms(outbound: dollars(300_000), inbound: dollars(300_000))
    #expect(pair.b.run(.limit(pair.id, terms: higher, peerKey: pair.a.groupKey), by: pair.sponsor) == nil)
    pair.send(dollars(4))
    for _ in 0..<2 { pair.a.replaceGroupKey() }
    pair.relayAll()
    let link = try pair.link(on: pair.b)
    #expect(link.pin.groupKey == pair.a.groupKey && link.pin.generation == 2 && link.id == pair.id)
    #expect(link.allowances(at: .max).inbound.perDay == 0)
    #expect(try pair.refusal(0) == .overAllowance && pair.a.gain(pair.alice) == -LinkedPair.cent)
  }

  @Test func `LINK-11: a succession needs a quorum of the pinned committee`() throws {
    // Only a peer of version 6 keeps its key when a validator leaves.
    let pair = LinkedPair(versionOfB: 6)
    pair.b.replaceValidator(at: 0)
    pair.b.makeBlock()
    let newCommittee = pair.b.certified(PeerPin.refreshNames(epoch: pair.b.lastBlock.header.epoch))
    let succession = pair.b.replaceGroupKey()
    #expect(pair.a.run(.rekey(pair.id, succession), by: pair.relayer) == .badSuccession)
    #expect(pair.deliver(newCommittee, to: pair.a) == nil)
    var (short, redirected, unrelated) = (succession, succession, succession)
    short.endorsements.removeLast()
    redirected.newKey = pair.alice.publicKey
    unrelated.oldKey = pair.alice.publicKey
    for bad in [short, redirected, unrelated] {
      #expect(pair.a.run(.rekey(pair.id, bad), by: pair.relayer) == .badSuccession)
    }
    #expect(pair.a.run(.rekey(pair.id, succession), by: pair.relayer) == nil)
  }

  @Test func `LINK-11: the relayer keeps the pin fresh, and a stale pin neither sends nor follows`() throws {
    let pair = LinkedPair(versionOfB: 6)
    let old = pair.b.certified(PeerPin.refreshNames(epoch: pair.b.lastBlock.header.epoch))
    let newcomer = pair.b.replaceValidator(at: 1)
    #expect(pair.relay(from: pair.b, to: pair.a) == 1)
    #expect(try pair.link(on: pair.a).pin.committee.contains(newcomer.publicKey))
    #expect(pair.deliver(old, to: pair.a) == .alreadyRelayed)
    pair.skip(Duration64.day)
    #expect(pair.send(1) == .stalePin)
    #expect(pair.relay(from: pair.b, to: pair.a) == 1)
    #expect(pair.send(1) == nil)

    // A block from the future buys no time.
    let names = PeerPin.refreshNames(epoch: pair.b.lastBlock.header.epoch)
    let future = pair.b.forge(names, height: pair.b.height + 1, time: pair.clock.now + 9 * Duration64.day)
    #expect(pair.deliver(future, to: pair.a) == nil)
    pair.skip(Duration64.day)
    #expect(pair.send(1) == .stalePin)
    #expect(pair.a.run(.rekey(pair.id, pair.b.replaceGroupKey()), by: pair.relayer) == .stalePin)
  }
}
