import BlockSimulator
import Execution
import Interchain
import Ledger
import Primitives
import Testing
import Wire

@testable import LinksFixtures

@Suite struct AuditTests {
  @Test func `the audit finds a lost packet, a lost parcel and a changed escrow`() throws {
    let pair = LinkedPair()
    let call = [lots(1_000, pair.a.market.call)]
    pair.acquire(call)
    pair.send(dollars(5_000), call)
    var richer = try #require(pair.a.links.packet(0, of: pair.id))
    richer.escrow += 1
    let damage: [(name: RecordName, value: [UInt8]?, finding: String)] = [
      (.packet(0, of: pair.id), nil, "lacks packet 0"), (.parcel(try #require(richer.parcel)), nil, "lost its parcel"),
      (.packet(0, of: pair.id), richer.wireBytes, "another escrow"),
      (.packet(1, of: pair.id), richer.wireBytes, "still has its record"), (.linkEntry(0), nil, "directory"),
      (.answer(0, of: pair.id), PacketAnswer(number: 0, packet: .zero, refusal: nil).wireBytes, "out of place"),
    ]
    for (name, value, finding) in damage {
      let sound = pair.a.value(name)
      #expect(pair.a.interchain.inconsistency == nil)
      pair.a.overwrite([RecordChange(name, value)])
      #expect(pair.a.interchain.inconsistency?.contains(finding) == true, "\(finding)")
      pair.a.overwrite([RecordChange(name, sound)])
      pair.a.makeBlock()
    }
  }
}
