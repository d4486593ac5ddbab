// The bytes of book actions and the names of records, as transactions.md and private-books.md in docs/spec/market give them.

import Books
import Clearing
import Interchain
import Ledger
import Primitives
import Sodium
import Testing
import Wire
import ZeroKnowledge

@Suite struct FormatTests {
  private func le(_ value: UInt64, _ count: Int = 8) -> [UInt8] { (0..<count).map { UInt8(value >> (8 * $0) & 255) } }

  @Test func `An action is its tag, its book and its fields`() throws {
    let (key, series) = (PublicKey(words: (1, 2, 3, 4)), InstrumentID(raw: 9))
    let terms = BookTerms(sheetAge: 1, silence: 2, notice: 3, claimPeriod: 4, spacing: 5, reserve: 6)
    let transfer = PoolTransfer(positions: [MovedPosition(instrument: series, quantity: 3)], cash: 8)
    let moved = [le(1, 4), le(9), le(3), le(8)]
    let opening = SeatOpenings.identity(series: 1).published()
    let cases: [(BookAction, [[UInt8]])] = [
      (
        .create(5, member: AccountID(key), series: [series], terms: terms),
        [key.bytes, le(1, 4), le(9)] + (1...6).map { le($0) }
      ),
      (.admit(5, client: key), [key.bytes]),
      (.deposit(5, seat: 2, amount: 7), [le(2, 4), le(7)]),
      (.fund(5, amount: 7), [le(7)]),
      (.hedge(5, transfer), moved),
      (.sheet(5, nextSeries: [series]), [le(1, 4), le(9)]),
      (.submit(5, BatchPart(sheet: 4, index: 1, count: 2, bytes: [7])), [le(4), [1, 2], le(1, 4), [7]]),
      (.open(5, seat: 2, opening, transfer), [le(2, 4), opening.wireBytes] + moved),
      (.notice(5, seat: 2), [le(2, 4)]),
      (.claim(5, seat: 2, opening), [le(2, 4), opening.wireBytes]),
    ]
    for (tag, (action, fields)) in cases.enumerated() {
      let bytes: [UInt8] = [UInt8(tag), 5] + fields.joined()
      #expect(action.request == PortRequest(.book, body: bytes))
      #expect(try WireReader.decode(BookAction.self, from: bytes) == action)
    }
    #expect(throws: WireError.self) { try WireReader.decode(BookAction.self, from: [10, 5]) }
  }

  @Test func `Records are named by table, book and number`() {
    let names: [RecordName] = [.book(5), .seat(2, of: 5), .sheet(of: 5), .batchQueue, .batchPart(3, of: 5)]
    #expect(names.map(\.table.rawValue) == [120, 121, 122, 123, 124])
    #expect(names.map(\.key) == [[5], [5, 2, 0, 0, 0], [5], [0], [5, 3]])
  }
}
