// A book at its limits on the real engine: every seat changes in every series, and the batch arrives in several parts.

import BlockSimulator
import Books
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Sodium
import StateSync
import Synchronization
import TestSupport
import Testing
import Wire
import ZeroKnowledge

/// Judges by the seats' openings, which it is given apart from the batch, so that the proof can have its true length.
private final class Confidant: Sendable {
  let openings = Mutex<[SeatOpenings]>([])

  /// Stands in for the range proofs. No two parts of a batch hold the same stretch of it.
  static func filler(seats: Int) -> [UInt8] {
    (0..<BookStatement.proofBytes(seats: seats, series: BookLimits.series, isRoll: false)).map { UInt8($0 % 251) }
  }

  var judge: BatchJudge {
    BatchJudge { batch, scheme in
      batch.verdict(scheme: scheme) { statement, proof in
        guard proof == Self.filler(seats: statement.seats.count) else { return .invalid(.proofEncoding) }
        return statement.verify(openings: self.openings.withLock { $0 })
      }
    }
  }
}

@Suite struct FullBookTests {
  /// A full book's 15,680 commitments take seconds to make and to check. The smaller book still needs two parts.
  private let seats = TestVolume.choose(quick: 40, full: BookLimits.seats)
  private let parts = TestVolume.choose(quick: 2, full: 9)

  @Test func `ZK-8 A book whose seats all change in 24 series commits, and its records can be synced and proven`()
    throws
  {
    let confidant = Confidant()
    let book = makeBook(judge: confidant.judge)
    let network = book.network
    let marks = book.record.series.map { book.risk(of: $0).mark }
    for seat in 0..<seats {
      // From -19 to 21 lots, and never none.
      let net = marks.indices.map { Quantity((seat + $0) % 21 * 2 - 19) }
      let premium = zip(net, marks).map { Int128($0 * $1) }.reduce(0, +)
      book.sign(SeatNumber(seat), SeatPosition(cash: -premium, net: net), withdrawing: dollars(1))
    }
    let offers = book.offers.sorted { $0.key < $1.key }.map(\.value)
    confidant.openings.withLock { $0 = offers.map(\.openings) }

    try #require(book.takeSheet() == nil)
    var batch = book.batch()
    batch.proof = Confidant.filler(seats: seats)
    batch.transfer.positions = zip(book.record.series, batch.totals.lots).filter { $1 != 0 }.map {
      MovedPosition(instrument: $0, quantity: $1)
    }
    try #require(book.submit(batch) == nil)
    try #require(network.books.pending.map { Int($0.parts) } == [parts])

    // The state is at its largest while the batch waits.
    let partNames = (0..<parts).map { RecordName.batchPart(UInt8($0), of: 0) }
    let names = [.book(0), .sheet(of: 0), .batchQueue] + partNames + book.record.seats.map { .seat($0, of: 0) }
    try expectProofs(of: names, on: network)
    try expectChunksFit(on: network)
    network.restart()

    #expect(book.decide() == nil)
    let stored = network.books.seats(of: 0)
    #expect(stored.map(\.commitments) == offers.map(\.signed.state.commitments))
    #expect(book.clients.allSatisfy { network.cash($0.account) == dollars(950_001) })
    #expect(book.record.lots == batch.totals.lots && book.share.lots.allSatisfy { $0 == 0 })
    #expect(partNames.allSatisfy { network.value($0) == nil })
    #expect(network.violations() == [])
  }

  private func makeBook(judge: BatchJudge) -> TestBook {
    let network = SimulatedNetwork("full", clock: VirtualClock(), traders: seats + 1, judge: judge) { genesis in
      let call = genesis.market.listings[0].instrument
      genesis.market.listings = (0..<Int64(BookLimits.series)).map {
        let strike = dollars(88_000 + 1_000 * $0)
        let series = InstrumentID(underlying: call.underlying, kind: .call, expiry: call.expiry, strike: strike)
        return Listing(instrument: sure(series), tick: SimulatedMarket.tick, lot: 1)
      }
    }
    return TestBook(on: network, series: { _ in network.genesis.market.listings.map(\.instrument) }, seats: seats)
  }

  /// All records fit in one answer of a node, and each fits in a request.
  private func expectProofs(of names: [RecordName], on network: SimulatedNetwork) throws {
    let answer = try WireReader.decode(CertifiedRecords.self, from: network.certified(names).wireBytes)
    #expect(answer.entries.allSatisfy { $0.value != nil })
    let requests = answer.split()
    #expect(requests.flatMap(\.entries).map(\.name) == names)
    for request in requests { try request.verify(chain: network.chain, groupKey: network.groupKey) }
  }

  /// Each chunk of the state fits in a message without being split, and is what the manifest names.
  private func expectChunksFit(on network: SimulatedNetwork) throws {
    let manifest = try #require(StateManifest(of: network.executor.tree))
    var chunks = manifest.chunks.map { _ in WireWriter() }
    for record in network.records() {
      RecordCoding.write(record, to: &chunks[manifest.chunk(of: StateTree.path(table: record.table, key: record.key))])
    }
    for (number, chunk) in chunks.enumerated() {
      #expect(chunk.bytes.count <= Checkpoint.chunkBytesMax)
      #expect(manifest.holds(chunk.bytes, as: number))
    }
  }
}
