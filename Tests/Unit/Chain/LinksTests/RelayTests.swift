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

@Suite struct RelayTests {
  @Test func `LINK-4: packets and answers count once and in order, and an overlap makes progress`() throws {
    let pair = LinkedPair()
    for amount in [1, 2, 4] as [Int64] { pair.send(dollars(amount)) }
    #expect(pair.deliver(pair.packets(1), to: pair.b) == .outOfSequence)
    #expect(pair.deliver(pair.packets(0, 2), to: pair.b) == .outOfSequence)
    #expect(pair.deliver(pair.packets(0, 0), to: pair.b) == nil)
    #expect(pair.deliver(pair.packets(0), to: pair.b) == .alreadyRelayed)
    #expect(pair.deliver(pair.packets(0, 1, 2), to: pair.b) == nil)
    #expect(pair.deliver(pair.packets(3), to: pair.b) == .unknownPacket)
    #expect(pair.b.gain(pair.bob) == dollars(7))

    #expect(pair.deliver(pair.answers(1), to: pair.a) == .outOfSequence)
    #expect(pair.deliver(pair.answers(0), to: pair.a) == nil)
    #expect(pair.deliver(pair.answers(0), to: pair.a) == .alreadyRelayed)
    #expect(pair.deliver(pair.answers(0, 1, 2), to: pair.a) == nil)
    #expect(pair.deliver(pair.answers(3), to: pair.a) == .unknownPacket)
    #expect(pair.a.cash(pair.desk) == LinkedPair.capital + dollars(7))
    pair.expectSound()
  }

  @Test func `LINK-2: forged, oversized and misaddressed records are refused`() throws {
    let pair = LinkedPair()
    let other = pair.open(subAccount: 2)
    pair.send(dollars(1))
    let honest = pair.packets(0)
    var (altered, rerooted, oversized) = (honest, honest, honest)
    altered.entries[0].value?[73] ^= 1
    rerooted.certificate.height += 1
    oversized.entries = Array(repeating: honest.entries[0], count: CertifiedRecords.requestEntriesMax + 1)
    #expect(pair.deliver(altered, to: pair.b) == .badProof)
    #expect(pair.deliver(rerooted, to: pair.b) == .badProof)
    #expect(
      pair.deliver(pair.a.forge([.packet(0, of: pair.id)], signedBy: SimulatedNetwork.key("thief")), to: pair.b)
        == .badProof)
    // A network does not take its own packets for the peer's.
    #expect(pair.deliver(honest, to: pair.a) == .badProof)
    #expect(pair.b.run(.relay(other, honest), by: pair.relayer) == .wrongPeer)
    #expect(pair.b.run(.relay(.zero, honest), by: pair.relayer) == .unknownLink)
    #expect(pair.deliver(pair.a.certified([.link(other)]), to: pair.b) == .wrongPeer)
    #expect(pair.deliver(pair.a.certified([.linkEntry(0)]), to: pair.b) == .wrongPeer)
    #expect(pair.deliver(pair.a.certified([]), to: pair.b) == .alreadyRelayed)
    oversized.entries = oversized.entries.map {
      .init(name: $0.name, value: nil, proof: .init(siblings: [], end: .empty))
    }
    #expect(pair.deliver(oversized, to: pair.b) == .tooLarge)
    #expect(try pair.link(on: pair.b).received == 0)

    #expect(pair.deliver(honest, to: pair.b) == nil)
    #expect(pair.a.run(.relay(other, pair.answers(0)), by: pair.relayer) == .wrongPeer)
    #expect(pair.b.gain(pair.bob) == dollars(1))
  }

  @Test func `LINK-4: an answer from before the wraparound settles nothing`() throws {
    let (pair, window) = (LinkedPair(), LinkLimits.window)
    pair.send(dollars(1))
    pair.relayAll()
    let old = pair.answers(0)
    try pair.setCounters(on: pair.a, sent: window, settled: window)
    try pair.setCounters(on: pair.b, received: window)
    pair.send(dollars(2))
    #expect(pair.deliver(old, to: pair.a) == .alreadyRelayed)
    #expect(pair.deliver(pair.answers(window), to: pair.a) == .alreadyRelayed)
    pair.relay(from: pair.a, to: pair.b)
    #expect(pair.b.links.answer(0, of: pair.id) == nil)
    #expect(pair.deliver(old, to: pair.a) == .alreadyRelayed)
    pair.relay(from: pair.b, to: pair.a)
    #expect(pair.b.gain(pair.bob) == dollars(3) && pair.a.cash(pair.desk) == LinkedPair.capital + dollars(3))
    pair.expectSound()
  }

  @Test func `LINK-4: an answer to another packet of the same number is a refusal`() throws {
    let pair = LinkedPair()
    let name = RecordName.packet(0, of: pair.id)
    let fake = LinkPacket(sender: .zero, recipient: pair.dealer.account, deadline: .max, contents: .cash(1))
    #expect(pair.deliver(pair.a.forge([name], changing: [RecordChange(name, fake.wireBytes)]), to: pair.b) == nil)
    #expect(pair.deliver(pair.answers(0), to: pair.a) == .unknownPacket)
    pair.send(dollars(50))
    pair.relayAll()
    #expect(pair.a.lastBlock.interchainEvents.map(\.reason) == [.unknownPacket])
    #expect(pair.a.gain(pair.alice) == -LinkedPair.cent && pair.b.gain(pair.bob) == 0)
  }

  @Test func `LINK-4, LINK-9: whatever a corrupt peer writes is answered, and takes at most the allowance`() throws {
    let pair = LinkedPair()
    let (call, names) = (pair.a.market.call, pair.a.genesis.market.underlyings)
    pair.accept([lots(1, call)])
    func packet(_ contents: LinkPacket.Contents, to recipient: AccountID? = nil, by deadline: Timestamp = .max)
      -> [UInt8]
    {
      LinkPacket(
        sender: pair.alice.account, recipient: recipient ?? pair.bob.account, deadline: deadline, contents: contents
      )
      .wireBytes
    }
    func positions(_ positions: [MovedPosition], cash: Amount = 0, _ underlyings: [UnderlyingTerms] = names) -> [UInt8]
    {
      packet(.positions(NetPortfolio(positions: positions, netCash: cash), underlyings: underlyings))
    }
    let onSecond = InstrumentID(raw: call.raw | 1 << 56)
    let cases: [([UInt8], RejectionCode?)] = [
      ([], .malformed), ([UInt8](repeating: 0xff, count: 500), .malformed),
      (packet(.cash(0)), .badAmount), (packet(.cash(.min)), .badAmount), (packet(.cash(.max)), .overAllowance),
      (packet(.cash(1), by: .min), .packetExpired), (packet(.cash(1), to: .escrow), .unknownAccount),
      (packet(.cash(1), to: pair.desk), .sameAccount),
      (positions([]), .badQuantity), (positions([lots(.min, call)]), .badQuantity),
      (positions([lots(0, call)]), .badQuantity), (positions([lots(2, call)]), .notAccepted),
      (positions([lots(1, call), lots(1, onSecond)], [names[0], names[0]]), .badQuantity),
      (positions([lots(1, call)], []), .unknownInstrument),
      (positions([lots(1, call)], [UnderlyingTerms(symbol: "\u{1b}[2J")]), .unknownInstrument),
      (positions([lots(1, InstrumentID(raw: .max))]), .unknownInstrument),
      (positions([lots(1, call)], cash: .max), .tooLarge), (positions([lots(1, call)], cash: .min), .tooLarge),
      (positions([lots(1, call)], cash: dollars(200_000)), .overAllowance),
      (packet(.cash(dollars(200_000))), nil), (packet(.cash(dollars(1))), .overAllowance),
    ]
    let records = cases.indices.map { RecordName.packet(UInt64($0), of: pair.id) }
    let forged = pair.a.forge(records, changing: zip(records, cases).map { RecordChange($0, $1.0) })
    #expect(pair.deliver(forged, to: pair.b) == nil)
    #expect(try cases.indices.map { try pair.refusal(UInt64($0)) } == cases.map(\.1))
    #expect(pair.b.cash(pair.desk) == LinkedPair.capital - dollars(200_000))
    pair.expectSound()
  }

  @Test func `LINK-4: an unknown reason is a refusal, and an undecodable answer settles nothing`() {
    let pair = LinkedPair()
    pair.send(dollars(9))
    let name = RecordName.answer(0, of: pair.id)
    func answer(_ bytes: [UInt8]) -> RejectionCode? {
      pair.deliver(pair.b.forge([name], changing: [RecordChange(name, bytes)]), to: pair.a)
    }
    let hash = pair.a.links.packet(0, of: pair.id)?.packet.hash ?? .zero
    let refusal = PacketAnswer(number: 0, packet: hash, refusal: .expired).wireBytes
    #expect(answer(refusal.dropLast()) == .malformed)
    #expect(answer(PacketAnswer(number: 1, packet: hash, refusal: nil).wireBytes) == .wrongPeer)
    #expect(answer(refusal.dropLast() + [255]) == nil)
    #expect(pair.a.gain(pair.alice) == -LinkedPair.cent)
  }

  @Test func `the planner fills requests with packets and answers of both directions`() throws {
    let pair = LinkedPair()
    var back = pair.transfer(dollars(2))
    (back.peerChain, back.peerKey, back.recipient) = (pair.a.chain, pair.a.groupKey, pair.alice.account)
    for _ in 0..<300 { pair.a.submit(LinkAction.send(pair.transfer(dollars(1))).request, by: pair.alice) }
    for _ in 0..<10 { pair.b.submit(LinkAction.send(back).request, by: pair.bob) }
    pair.a.makeBlock()
    pair.b.makeBlock()
    #expect(pair.relay(from: pair.a, to: pair.b) == 2)
    #expect(pair.relay(from: pair.b, to: pair.a) == 2)
    #expect(pair.relay(from: pair.a, to: pair.b) == 1)
    #expect(pair.b.gain(pair.bob) == dollars(280) - 10 * LinkedPair.cent)
    #expect(try pair.link(on: pair.a).unsettled == 0 && pair.link(on: pair.b).unsettled == 0)
    pair.expectSound()
  }

  @Test func `the planner copes with a rival relayer, and with a node that lies`() throws {
    let pair = LinkedPair()
    pair.send(dollars(1))
    var overtaken = RelayRound(link: pair.id, recordAtTarget: try pair.link(on: pair.b))
    overtaken.receive(pair.a.certified(try #require(overtaken.wanted)))
    let names = try #require(overtaken.wanted)
    var (deceived, misled, flooded) = (overtaken, overtaken, overtaken)
    var altered = pair.a.certified(names)
    altered.entries[0].value?[0] ^= 1
    deceived.receive(altered)
    misled.receive(pair.a.certified([.totals]))
    flooded.receive(pair.a.forge(names, changing: [RecordChange(names[0], [UInt8](repeating: 0, count: 128 << 10))]))
    #expect(
      [deceived, misled, flooded].map(\.outcome) == [.blocked(.badProof), .blocked(.badProof), .blocked(.tooLarge)])
    pair.relayAll()
    overtaken.receive(pair.a.certified(names))
    #expect(overtaken.outcome == .idle && overtaken.wanted == nil)

    var unopened = RelayRound(link: .zero, recordAtTarget: try pair.link(on: pair.b))
    unopened.receive(pair.a.certified(try #require(unopened.wanted)))
    #expect(unopened.outcome == .blocked(.unknownLink))
  }
}
