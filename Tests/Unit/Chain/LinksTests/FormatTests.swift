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

@Suite struct FormatTests {
  @Test func `actions and records have one encoding, and no prefix of it decodes`() throws {
    let pair = LinkedPair()
    let call = [lots(1_000, pair.a.market.call)]
    pair.acquire(call)
    pair.send(dollars(5_000), call)
    let certificate = pair.a.certified([]).certificate
    let actions: [LinkAction] = [
      .open(account: pair.desk, peer: pair.b.end(pair.desk), terms: LinkedPair.terms),
      .limit(pair.id, terms: LinkedPair.terms, peerKey: pair.b.groupKey), .send(pair.transfer(5, call)),
      .accept(LinkAcceptance(link: pair.id, sender: pair.desk, positions: call, netCashMin: -1, until: 9)),
      .relay(pair.id, pair.packets(0, 1)), .rekey(pair.id, pair.b.replaceGroupKey()),
      .conflict(pair.id, certificate, certificate), .concede(pair.id, number: 3), .collect(parcel: pair.desk),
      .catchUp(pair.id, pair.b.replaceGroupKey(), try #require(pair.b.committeeProof(2))),
      .follow(pair.id, pair.b.handOver()),
      .openAs(groupKey: pair.a.groupKey, account: pair.desk, peer: pair.b.end(pair.desk), terms: LinkedPair.terms),
    ]
    #expect(actions.map { $0.wireBytes[0] } == Array(0...11))
    for action in actions { try expectCanonical(action) }
    try expectCanonical(try pair.link(on: pair.a))
    try expectCanonical(try #require(pair.a.links.packet(0, of: pair.id)))
    try expectCanonical(try #require(pair.a.links.parcels.first).parcel)
    try expectCanonical(PacketAnswer(number: 1, packet: pair.id, refusal: .expired))
  }

  private func expectCanonical<Value: WireCodable & Equatable>(_ value: Value) throws {
    let bytes = value.wireBytes
    #expect(try WireReader.decode(Value.self, from: bytes) == value)
    #expect(bytes.indices.allSatisfy { (try? WireReader.decode(Value.self, from: Array(bytes[..<$0]))) == nil })
  }

  @Test func `what peers read has the specified bytes`() {
    let (one, two) = (AccountID(words: (0, 0, 0, 1)), AccountID(words: (0, 0, 0, 2)))
    let id = Digest(words: (0, 0, 0, 3))
    func le(_ value: UInt8, _ size: Int = 8) -> [UInt8] { [value] + [UInt8](repeating: 0, count: size - 1) }
    let packet = LinkPacket(sender: one, recipient: two, deadline: 7, contents: .cash(9))
    #expect(packet.wireBytes == one.bytes + two.bytes + le(7) + [0] + le(9))
    #expect(PacketRecord(packet: packet).wireBytes.starts(with: packet.wireBytes))
    #expect(PacketAnswer(number: 5, packet: id, refusal: .expired).wireBytes == le(5) + id.bytes + [1, 4])
    #expect(RecordName.packet(5, of: id) == RecordName(table: TableID(86), key: id.bytes + le(5)))
    #expect(RecordName.answer(16_389, of: id) == RecordName(table: TableID(87), key: id.bytes + le(5)))
    #expect(RecordName.succession(2) == RecordName(SystemTables().successions.id, GenerationKey(2)))
  }

  @Test func `records split into requests by count and by size`() throws {
    let network = SimulatedNetwork("a", clock: VirtualClock())
    var records = network.certified([.totals])
    #expect(records.time == network.lastBlock.header.timestamp)
    for (size, counts) in [(0, [256, 44]), (1_000, [127, 127, 46]), (128 << 10, [])] {
      let entry = CertifiedRecords.Entry(
        name: .totals, value: [UInt8](repeating: 0, count: size), proof: StateProof(siblings: [], end: .record))
      records.entries = Array(repeating: entry, count: 300)
      let parts = records.split()
      #expect(parts.map(\.entries.count) == counts)
      #expect(parts.allSatisfy { LinkAction.relay(.zero, $0).wireBytes.count <= PortRequest.bytesMax })
    }
  }

  @Test func `LINK-9: an allowance gives its size each day, however often it is used`() {
    var random = SeededRandom(seed: 34)
    for size in [1, 86_399, dollars(1_000), Limits.maxTransfer] {
      var allowance = RefillingAllowance(perDay: size, at: 0)
      var (now, taken): (Timestamp, Int128) = (0, 0)
      while true {
        let available = allowance.available(at: now)
        let results = [available + 1, -1, available].map { allowance.take($0, at: now) }
        #expect(results == [false, false, true])
        taken += Int128(available)
        guard now < Duration64.day else { break }
        now = min(Duration64.day, now + Int64(random.below(UInt64(Duration64.hour))))
      }
      #expect(taken == 2 * Int128(size))
      allowance.restore(.max)
      #expect(allowance.available(at: .max) == size && allowance.available(at: .min) == size)
    }
  }

  @Test func `LINK-1: the opening fee doubles with every 64 links`() {
    let fees = [0, 63, 64, 128, .max].map { LinkLimits.openingFee.amount(taken: $0) }
    #expect(fees == [dollars(1_000), dollars(1_000), dollars(2_000), dollars(4_000), .max])
  }
}
