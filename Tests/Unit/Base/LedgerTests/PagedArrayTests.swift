import Ledger
import Primitives
import Testing

@Suite struct PagedArrayTests {
  private final class Token {}

  /// It takes 256 of these to fill the megabyte at which an array moves to pages of its own.
  private struct Page {
    var words: InlineArray<512, Int>

    init(_ number: Int) { words = InlineArray(repeating: number) }
  }

  @Test(arguments: 0..<4 as Range<UInt64>) func itAndItsCopiesBehaveAsArrays(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    var pairs: [(paged: PagedArray<String>, plain: [String])] = [(PagedArray(), []), (PagedArray(), [])]
    for step in 0..<300 {
      let side = Int(random.below(2))
      let text = "a string that is too long to be stored inline: \(step)"
      let count = pairs[side].plain.count
      switch random.below(8) {
      case 0: pairs[side] = pairs[1 - side]
      case 1: pairs[side].paged.reserveCapacity(Int(random.below(100)))
      case 2 where count > 0:
        let removed = pairs[side].paged.removeLast()
        #expect(removed == pairs[side].plain.popLast())
      case 3 where count > 0:
        let index = Int(random.below(UInt64(count)))
        pairs[side].paged[index] = text
        pairs[side].plain[index] = text
      default:
        pairs[side].paged.append(text)
        pairs[side].plain.append(text)
      }
      #expect(pairs.allSatisfy { $0.paged.elementsEqual($0.plain) })
    }
  }

  @Test func elementsSurviveTheMoveToPagesAndGrowthThere() {
    var pages: PagedArray<Page> = PagedArray()
    for number in 0..<2_100 { pages.append(Page(number)) }
    let copy = pages
    pages[7] = Page(-1)
    #expect(copy.indices.allSatisfy { copy[$0].words[0] == $0 && copy[$0].words[511] == $0 })
    #expect(pages[7].words[511] == -1 && pages[2_099].words[511] == 2_099)
  }

  @Test func anElementLivesAsLongAsAnyCopyHoldsIt() {
    var token = Token()
    var tokens: PagedArray<Token> = PagedArray()
    for _ in 0..<5 { tokens.append(token) }
    var copy = tokens
    copy.removeLast()
    tokens = PagedArray()
    let isAloneBesideCopy = withExtendedLifetime(copy) { isKnownUniquelyReferenced(&token) }
    copy = PagedArray()
    let isAloneAtLast = isKnownUniquelyReferenced(&token)
    #expect(!isAloneBesideCopy && isAloneAtLast)
  }
}
