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

@testable import LinksFixtures

/// The peers run version 6, under which a group key outlasts its committee.
@Suite struct MissedCommitteeTests {
  /// The network changes these seats, and then replaces its key.
  @discardableResult private func change(seats: [Int], of network: SimulatedNetwork) -> KeySuccession {
    for seat in seats { network.replaceValidator(at: seat) }
    return network.replaceGroupKey()
  }

  @Test func `LINK-12: every escrow empties after missed committees and keys, even if no validator is left`() throws {
    let pair = LinkedPair(versionOfB: 6)
    pair.send(dollars(1_500))
    pair.relay(from: pair.a, to: pair.b)
    for seats in [[0, 1, 2, 3], [], [1]] { change(seats: seats, of: pair.b) }
    pair.send(dollars(2_000)) { $0.peerKey = pair.b.groupSigners[0].publicKey }
    #expect(pair.a.cash(.escrow) == dollars(3_500))
    pair.relayAll()
    #expect(try pair.link(on: pair.a).pin.groupKey == pair.b.groupKey)
    #expect(pair.a.cash(.escrow) == 0 && pair.b.gain(pair.bob) == dollars(3_500))
    #expect(try pair.link(on: pair.a).allowances(at: .max).outbound.perDay == LinkedPair.terms.outbound)
    pair.a.restart()
    pair.expectSound()
  }

  @Test func `LINK-12: version 2 cannot follow, until it upgrades`() throws {
    let pair = LinkedPair(version: 2)
    pair.send(dollars(7))
    pair.relay(from: pair.a, to: pair.b)
    let succession = change(seats: [0], of: pair.b)
    let proof = try #require(pair.b.committeeProof(1))
    #expect(pair.a.run(.rekey(pair.id, succession), by: pair.relayer) == .badSuccession)
    #expect(pair.a.run(.catchUp(pair.id, succession, proof), by: pair.relayer) == .malformed)
    #expect(pair.a.upgrade())
    pair.relayAll()
    #expect(pair.a.cash(.escrow) == 0)
    pair.expectSound()
  }

  @Test func `LINK-12: only the pinned key vouches for a committee, and only for a later one`() throws {
    let pair = LinkedPair(versionOfB: 6)
    let early = CommitteeProof(certificate: pair.b.certified([]).certificate, header: pair.b.lastBlock.header)
    let founders = pair.b.validators
    let succession = change(seats: [0], of: pair.b)
    let proof = try #require(pair.b.committeeProof(1))
    let underNewKey = CommitteeProof(certificate: pair.b.certified([]).certificate, header: pair.b.lastBlock.header)
    let borrowed = CommitteeProof(certificate: early.certificate, header: proof.header)
    var later = proof
    later.header.timestamp += 1
    for bad in [early, underNewKey, borrowed, later] {
      #expect(pair.a.run(.catchUp(pair.id, succession, bad), by: pair.relayer) == .badSuccession)
    }
    var (short, empty) = (succession, succession)
    short.endorsements.removeLast()
    empty.committee = []
    for bad in [short, empty] {
      #expect(pair.a.run(.catchUp(pair.id, bad, proof), by: pair.relayer) == .badSuccession)
    }

    // Once the link has pinned the new committee, the old one cannot come back.
    let names = PeerPin.refreshNames(epoch: proof.header.epoch)
    #expect(pair.deliver(pair.b.certified(names, at: proof.header.height), to: pair.a) == nil)
    var theft = succession
    (theft.newKey, theft.committee) = (pair.alice.publicKey, founders.map(\.publicKey))
    let message = theft.signingBytes(chain: pair.b.chain)
    theft.endorsements = founders.enumerated().map {
      KeySuccession.Endorsement(validator: UInt16($0), signature: $1.sign(message))
    }
    #expect(pair.a.run(.catchUp(pair.id, theft, early), by: pair.relayer) == .badSuccession)
    #expect(pair.a.run(.catchUp(pair.id, succession, proof), by: pair.relayer) == nil)
    #expect(pair.a.run(.catchUp(pair.id, succession, proof), by: pair.relayer) == .alreadyRelayed)
  }

  @Test func `LINK-12: the day counts from the last block of the old key`() throws {
    let pair = LinkedPair(versionOfB: 6)
    pair.skip(3 * Duration64.day)
    change(seats: [], of: pair.b)
    pair.relay(from: pair.b, to: pair.a)
    #expect(try pair.link(on: pair.a).pin.groupKey == pair.b.groupKey)

    let succession = change(seats: [2], of: pair.b)
    pair.skip(Duration64.day)
    #expect(pair.plan(from: pair.b, to: pair.a) == .blocked(.stalePin))
    let proof = try #require(pair.b.committeeProof(2))
    #expect(pair.a.run(.catchUp(pair.id, succession, proof), by: pair.relayer) == .stalePin)
  }

  @Test func `LINK-12: without a proof the planner names the obstacle and submits nothing`() throws {
    let pair = LinkedPair(versionOfB: 6)
    change(seats: [0], of: pair.b)
    var round = RelayRound(link: pair.id, recordAtTarget: try pair.link(on: pair.a))
    while let names = round.wanted { round.receive(pair.b.certified(names)) }
    #expect(round.outcome == .blocked(.badSuccession) && round.wantedProof == 1)
    round.receive(CommitteeProof(certificate: pair.b.certified([]).certificate, header: pair.b.lastBlock.header))
    #expect(round.outcome == .blocked(.badSuccession))
  }

  @Test func `LINK-13: a link without answers takes no more money until one comes`() {
    let pair = LinkedPair()
    pair.send(dollars(1)) { $0.lifetime = Duration64.day }
    pair.skip(Duration64.minute)
    #expect(pair.send(dollars(1)) == nil)
    pair.skip(Duration64.minute)
    pair.a.restart()
    #expect(pair.a.links.isStalled(pair.id, at: pair.clock.now))
    #expect(pair.send(dollars(1)) == .linkNotReady && pair.a.cash(.escrow) == dollars(2))
    pair.relay(from: pair.a, to: pair.b)
    #expect(pair.deliver(pair.answers(0), to: pair.a) == nil)
    #expect(pair.send(dollars(1)) == nil)
    pair.relayAll()
    pair.skip(Duration64.hour)
    #expect(pair.send(dollars(1)) == nil)
    pair.expectSound()
  }

  @Test func `LINK-13: version 2 only warns, and its waiting packets count after the upgrade`() {
    let pair = LinkedPair(version: 2)
    pair.send(dollars(1))
    pair.skip(3 * Duration64.minute)
    #expect(pair.a.links.isStalled(pair.id, at: pair.clock.now) && pair.send(dollars(1)) == nil)
    #expect(pair.a.upgrade())
    #expect(pair.send(dollars(1)) == .linkNotReady)
    pair.expectSound()
  }
}
