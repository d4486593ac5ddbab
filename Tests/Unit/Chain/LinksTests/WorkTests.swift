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

@Suite struct WorkTests {
  /// Why each of so many copies of the action in one block was refused.
  private func flood(_ action: LinkAction, times: Int, by signer: Signer, on network: SimulatedNetwork)
    -> [RejectionCode?]
  {
    let sent = (0..<times).map { _ in network.submit(action.request, by: signer) }
    return sent.map(network.makeBlock().rejection(of:))
  }

  @Test func `WORK-1: an empty parcel pays for the scan of the claims`() throws {
    let pair = LinkedPair()
    let call = [lots(1, pair.a.market.call)]
    pair.acquire(call)
    pair.send(dollars(50), call)
    let parcel = try #require(pair.a.links.parcels.first).account
    let claim = parcel.bytes + Amount(1).littleEndianBytes
    let table = pair.a.house.defaults.claims.id
    pair.a.overwrite(
      (0..<UInt64(2_000)).map { RecordChange(table: table, key: Int64($0).littleEndianBytes, value: claim) })
    pair.relayAll()
    let refusals = flood(.collect(parcel: parcel), times: 60, by: pair.alice, on: pair.a)
    #expect(refusals.first == .nothingToClaim && refusals.last == .limitReached)
  }

  @Test func `WORK-1: a succession pays for its signatures, in this block only`() {
    let pair = LinkedPair()
    let succession = pair.b.replaceGroupKey()
    var forged = succession
    forged.height += 1
    let refusals = flood(.rekey(pair.id, forged), times: 140, by: pair.relayer, on: pair.a)
    #expect(refusals.first == .badSuccession && refusals.last == .limitReached)
    #expect(pair.a.run(.rekey(pair.id, succession), by: pair.relayer) == nil)
  }

  @Test func `WORK-1: every refused request counts`() {
    let pair = LinkedPair()
    let refusals = flood(.collect(parcel: pair.desk), times: 800, by: pair.alice, on: pair.a)
    #expect(refusals.last == .limitReached)
  }
}

extension Int64 {
  fileprivate var littleEndianBytes: [UInt8] {
    var writer = WireWriter()
    writer.write(self)
    return writer.bytes
  }
}
