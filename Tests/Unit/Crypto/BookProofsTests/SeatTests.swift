import Primitives
import Sodium
import Testing
import Wire
import ZeroKnowledge

@testable import BookProofsFixtures

@Suite struct SeatTests {
  private let position = SeatPosition(cash: -(1 << 70), long: [5, 0], short: [0, BookProofLimits.lots - 1])
  private var openings: SeatOpenings { SeatOpenings(position, seed: SampleBook.seed) }

  private var state: SeatState {
    SeatState(
      chain: Blake2b.hash([1]), book: 1, seat: 2, term: 3, series: [4, 5], sequence: 6, deadline: 7, withdrawn: 8,
      commitments: .identity(series: 2))
  }

  @Test func `ZK-3 a signature covers every field and one party`() throws {
    let changes: [(inout SeatState) -> Void] = [
      { _ in }, { $0.chain = .zero }, { $0.book += 1 }, { $0.seat += 1 }, { $0.term += 1 }, { $0.series.reverse() },
      { $0.sequence += 1 }, { $0.deadline += 1 }, { $0.withdrawn += 1 }, { $0.commitments = openings.commitments() },
    ]
    var messages: Set<[UInt8]> = []
    for change in changes {
      var changed = state
      change(&changed)
      messages.formUnion([changed.message(for: .client), changed.message(for: .member)])
      #expect(try WireReader.decode(SeatState.self, from: changed.wireBytes) == changed)
    }
    #expect(messages.count == 2 * changes.count)
  }

  @Test func `ZK-3 no commitment repeats, even if the seed does`() {
    var other = position
    other.cash += 1
    let states = [
      openings, SeatOpenings(other, seed: SampleBook.seed), SeatOpenings(position, seed: SecretBytes(count: 32)),
    ]
    let all = states.map { $0.commitments() }.flatMap { [$0.cash] + $0.long + $0.short }
    #expect(Set(all).count == 15)
  }

  @Test func `ZK-3 stored openings open the same commitments, and do not print`() throws {
    let stored = openings.wireBytes
    let read = try WireReader.decode(SeatOpenings.self, from: stored)
    #expect(read.position == position && read.commitments() == openings.commitments())
    #expect(String(reflecting: read) == "openings of 2 series")
    #expect(throws: WireError.self) { try WireReader.decode(SeatOpenings.self, from: stored.dropLast() + [0xff]) }
  }

  @Test func `ZK-10 a published opening shows one position only`() throws {
    let (published, commitments) = (openings.published(), openings.commitments())
    #expect(published.opens(commitments))
    #expect(try WireReader.decode(PublishedOpening.self, from: published.wireBytes) == published)
    #expect(SeatOpenings.identity(series: 2).published().opens(.identity(series: 2)))
    let changes: [(inout PublishedOpening) -> Void] = [
      { $0.position.cash += 1 }, { $0.position.long[0] -= 1 }, { $0.position.long[1] += 1 },
      { $0.position.short[0] += 1 }, { $0.position.short[1] -= 1 }, { $0.position.long.reverse() },
      { $0.position.short.removeLast() }, { $0.position = .flat(series: 3) }, { $0.blinding = $0.blinding + .one },
    ]
    for change in changes {
      var changed = published
      change(&changed)
      #expect(!changed.opens(commitments))
    }
    #expect(!published.opens(.flat(cash: RistrettoEncoding(words: (.max, 0, 0, 0)), series: 2)))
  }

  @Test(arguments: [
    SeatPosition(cash: BookProofLimits.cash, net: []), SeatPosition(cash: .min, net: []),
    SeatPosition(cash: 0, long: [-1], short: [0]), SeatPosition(cash: 0, net: [-BookProofLimits.lots]),
    SeatPosition(cash: 0, net: [.min]), .flat(series: 25),
  ])
  func `ZK-10 a position beyond the limits neither decodes nor opens`(position: SeatPosition) {
    #expect(throws: WireError.self) { try WireReader.decode(SeatPosition.self, from: position.wireBytes) }
    let openings = SeatOpenings(position, seed: SampleBook.seed)
    #expect(!openings.published().opens(openings.commitments()))
  }

  @Test func `ZK-5 coefficients beyond the limits are refused`() throws {
    func series(_ value: Amount, count: Int = 40, charge: Amount = 0) -> SeriesCoefficients? {
      SeriesCoefficients(
        instrument: 1, values: .init(repeating: value, count: count), longCharge: 0, shortCharge: charge)
    }
    let limit = BookProofLimits.coefficient
    let largest = try #require(series(1 - limit, charge: limit - 1))
    for refused in [series(limit), series(.min), series(0, count: 39), series(0, charge: -1), series(0, charge: limit)]
    {
      #expect(refused == nil)
    }
    #expect(SheetCoefficients(.init(repeating: largest, count: 25)) == nil)
    let sheet = try #require(SheetCoefficients(.init(repeating: largest, count: 24)))
    let extreme = SeatPosition(cash: 0, long: .init(repeating: .max, count: 24), short: .init(repeating: 0, count: 24))
    #expect(sheet.worstMargin(of: extreme, funds: 0)?.margin == 24 * Int128(Quantity.max) * Int128(1 - limit))
  }

  @Test func `ZK-12 a roll needs one valid payoff for each series`() {
    for payoffs in [[], [1, 2, 3], [1, BookProofLimits.coefficient], [.min, 0]] as [[Amount]] {
      #expect(openings.rolled(payoffs: payoffs, series: 1) == nil)
      #expect(openings.commitments().rolled(payoffs: payoffs, series: 1) == nil)
    }
    #expect(openings.rolled(payoffs: [1, 2], series: 25) == nil)
    #expect(SeatPosition(cash: .max, net: [1]).value(at: [1]) == nil)
  }
}
