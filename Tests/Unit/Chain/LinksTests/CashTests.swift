import BlockSimulator
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Sodium
import Testing
import Threshold
import Wire

@testable import LinksFixtures

@Suite struct CashTests {
  @Test func `LINK-1: a link costs 1,000 USD, and sends once the peer's record is proven`() throws {
    let pair = LinkedPair(connects: false)
    #expect(pair.a.cash(SystemAccount.insurance.id) == dollars(1_000))
    #expect(pair.a.links.linkIDs == [pair.id] && pair.b.links.linkIDs == [pair.id])
    #expect(pair.send(dollars(1)) == .linkNotReady)
    let absent = pair.b.forge([.link(pair.id)], changing: [RecordChange(.link(pair.id), nil)])
    #expect(pair.deliver(absent, to: pair.a) == .linkNotReady)
    pair.relayAll()
    #expect(try pair.link(on: pair.a).state == .open)
    #expect(pair.send(dollars(1)) { $0.peerKey = pair.a.groupKey } == .wrongPeer)
    #expect(pair.send(dollars(1)) { $0.peerChain = pair.a.chain } == .wrongPeer)
    #expect(pair.send(dollars(1)) { $0.link = .zero } == .unknownLink)
    #expect(pair.send(dollars(1)) == nil)
  }

  @Test func `LINK-1: only a sub-account's owner opens a link on it, once, to another network`() {
    let pair = LinkedPair(connects: false)
    func open(_ account: AccountID, to peer: LinkEnd, by signer: Signer, fee: UInt32 = 0) -> RejectionCode? {
      pair.a.run(
        .open(account: account, peer: peer, terms: LinkTerms(outbound: 1, inbound: 1, feeRate: fee)), by: signer)
    }
    let other = pair.b.end(pair.bob.account)
    #expect(open(pair.desk, to: pair.b.end(pair.desk), by: pair.sponsor) == .alreadyExists)
    #expect(open(pair.desk, to: other, by: pair.alice) == .notAuthorized)
    #expect(open(pair.sponsor.account, to: other, by: pair.sponsor) == .notAuthorized)
    #expect(open(AccountID(subAccount: 9, of: pair.sponsor.account), to: other, by: pair.sponsor) == .unknownAccount)
    #expect(open(pair.desk, to: pair.a.end(pair.desk), by: pair.sponsor) == .wrongPeer)
    #expect(open(pair.desk, to: other, by: pair.sponsor, fee: 100_001) == .badTerms)
    #expect(pair.a.cash(SystemAccount.insurance.id) == dollars(1_000))
  }

  @Test func `LINK-5, LINK-8: accepted cash reaches the recipient, and the escrow and fee reach the sponsor`() throws {
    let pair = LinkedPair(terms: LinkTerms(outbound: dollars(1_000), inbound: dollars(1_000), feeRate: 2_500))
    let fee: Amount = 250_000
    #expect(pair.send(dollars(100)) { $0.feeMax = fee + LinkedPair.cent - 1 } == .badTerms)
    #expect(pair.send(dollars(100)) { $0.feeMax = fee + LinkedPair.cent } == nil)
    #expect(pair.a.cash(.escrow) == dollars(100) + fee)
    pair.expectSound()
    pair.relayAll()
    #expect(pair.a.gain(pair.alice) == -dollars(100) - fee - LinkedPair.cent)
    #expect(pair.b.gain(pair.bob) == dollars(100))
    #expect(pair.a.cash(pair.desk) == LinkedPair.capital + dollars(100) + fee)
    #expect(pair.b.cash(pair.desk) == LinkedPair.capital - dollars(100))
    #expect(pair.a.cash(.escrow) == 0 && pair.a.links.packet(0, of: pair.id) == nil)
    pair.expectSound()
  }

  @Test func `LINK-4, LINK-5: a refusal returns the escrow and the allowance, and blocks no later packet`() throws {
    let pair = LinkedPair(terms: LinkTerms(outbound: dollars(900_000), inbound: dollars(900_000), feeRate: 1_000))
    pair.send(dollars(5)) { $0.lifetime = 1 }
    pair.send(dollars(5)) { $0.recipient = SimulatedNetwork.signer("nobody").account }
    pair.send(LinkedPair.capital + 1)
    pair.send(dollars(7))
    pair.relayAll()
    #expect(try (0...3).map(pair.refusal) == [.packetExpired, .unknownAccount, .badAmount, nil])
    #expect(pair.a.gain(pair.alice) == -dollars(7) - 7_000 - 4 * LinkedPair.cent)
    #expect(pair.b.gain(pair.bob) == dollars(7))
    let (source, destination) = (try pair.link(on: pair.a), try pair.link(on: pair.b))
    #expect(source.returned == 3 && destination.refused == 3)
    #expect(source.allowances(at: 0).outbound.available(at: 0) >= dollars(900_000 - 7))
    #expect(destination.allowances(at: 0).inbound.available(at: 0) == dollars(900_000 - 7))
    pair.expectSound()
  }

  @Test func `LINK-3: a send with bad terms changes nothing`() {
    let pair = LinkedPair()
    for amount in [0, -1, .min, .max] as [Amount] { #expect(pair.send(amount) == .badAmount) }
    for lifetime in [0, .min, Duration64.day + 1] { #expect(pair.send(1) { $0.lifetime = lifetime } == .badTime) }
    #expect(pair.send(1) { $0.recipient = .escrow } == .unknownAccount)
    #expect(pair.a.send(PortRequest(.link, body: [2, 0]), by: pair.alice) == .malformed)
    #expect(pair.a.gain(pair.alice) == 0 && pair.a.links.packets(of: pair.id).isEmpty)
  }

  @Test func `LINK-3: the fee doubles with every 1,024 unsettled packets, up to a full window`() throws {
    let pair = LinkedPair()
    for (unsettled, cents) in [(1_023, 1), (1_024, 2), (16_383, 32_768)] as [(UInt64, Amount)] {
      try pair.setCounters(on: pair.a, sent: unsettled)
      let before = pair.a.cash(SystemAccount.insurance.id)
      #expect(pair.send(1) == nil)
      #expect(pair.a.cash(SystemAccount.insurance.id) - before == cents * LinkedPair.cent)
    }
    #expect(pair.send(1) == .linkFull)
  }

  @Test func `LINK-9: each network enforces its own allowance, which refills over a day`() throws {
    let pair = LinkedPair(terms: LinkTerms(outbound: dollars(2_400), inbound: dollars(1_500)))
    #expect([1_500, 900, 1].map { pair.send(dollars($0)) } == [nil, nil, .overAllowance])
    pair.relayAll()
    #expect(try (0...1).map(pair.refusal) == [nil, .overAllowance])
    pair.skip(Duration64.hour)
    #expect([1_001, 1_000].map { pair.send(dollars($0)) } == [.overAllowance, nil])
  }

  @Test func `LINK-9: the sponsor lowers at once and raises after a day`() throws {
    let pair = LinkedPair()
    func limit(_ outbound: Int64, by signer: Signer) -> RejectionCode? {
      pair.a.run(
        .limit(pair.id, terms: LinkTerms(outbound: dollars(outbound), inbound: 0), peerKey: pair.b.groupKey), by: signer
      )
    }
    #expect(limit(10, by: pair.alice) == .notAuthorized)
    #expect(limit(-1, by: pair.sponsor) == .badTerms)
    #expect(limit(10, by: pair.sponsor) == nil)
    #expect(limit(5_000, by: pair.sponsor) == nil)
    try pair.ageRaise(by: 23 * Duration64.hour)
    pair.relayAll()
    #expect(pair.send(dollars(11)) == .overAllowance)
    // A smaller raise keeps the time of the pending one.
    #expect(limit(4_000, by: pair.sponsor) == nil)
    try pair.ageRaise(by: Duration64.hour)
    #expect([4_001, 4_000].map { pair.send(dollars($0)) } == [.overAllowance, nil])
  }

  @Test func `PERIOD-3: an outage leaves the sponsor its day to take back a raise`() throws {
    let pair = LinkedPair(terms: LinkTerms(outbound: dollars(10), inbound: 0))
    #expect(pair.a.run(.limit(pair.id, terms: LinkedPair.terms, peerKey: pair.b.groupKey), by: pair.sponsor) == nil)
    pair.skip(25 * Duration64.hour)
    pair.relayAll()
    try pair.ageRaise(by: Duration64.day - Duration64.minute)
    #expect(pair.send(dollars(11)) == .overAllowance)
    try pair.ageRaise(by: Duration64.minute)
    #expect(pair.send(dollars(11)) == nil)
  }

  @Test func `links survive a restart and a rolled-back block`() throws {
    let pair = LinkedPair()
    pair.send(dollars(3))
    pair.relay(from: pair.a, to: pair.b)
    pair.b.rollBack()
    #expect(pair.b.gain(pair.bob) == 0)
    let before = try pair.link(on: pair.a)
    for network in [pair.a, pair.b] { network.restart() }
    #expect(try pair.link(on: pair.a) == before)
    pair.relayAll()
    #expect(try pair.b.gain(pair.bob) == dollars(3) && pair.link(on: pair.a).unsettled == 0)
    pair.expectSound()
  }
}
