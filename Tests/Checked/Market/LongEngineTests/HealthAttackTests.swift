// What f validators may try with the health of others, and what anybody may try with what it is made of.

import TestSupport
import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct HealthAttackTests {
  /// f rogues at random, against victims of their choice: words, prices, views given away. No honest validator loses its
  /// place, while somebody ready waits all the time; a rogue may lose its own.
  @Test(arguments: TestVolume.first(4, of: 0..<12 as Range<UInt64>)) func aCoalitionAtRandomPushesNoHonestOneOut(
    seed: UInt64
  ) {
    var random = SeededRandom(seed: 70 + seed)
    let count = [4, 5, 7, 10][Int(seed % 4)]
    let f = (count - 1) / 3
    let ward = Ward(count)
    for number in 0..<3 as Range<UInt64> { ward.standBy(500 + number) }
    ward.align()
    let rogues = Set(ward.keys.suffix(f))
    let honest = ward.keys.filter { !rogues.contains($0) }
    let victim = honest[Int(random.below(UInt64(honest.count)))]
    for _ in 0..<8 {
      let isLazy = random.below(2) == 0
      let isLiar = random.below(2) == 0
      repeat {
        let present = ward.keys
        let places = present.indices.filter { rogues.contains(present[$0]) }
        guard let target = present.firstIndex(of: victim) else { break }
        var words: [Transaction] = []
        if ward.market.height % 4 == 0 {
          for rogue in places {
            let late = random.below(2) == 0 ? [target] : present.indices.filter { $0 != rogue }
            words.append(ward.word(of: rogue, on: late))
          }
        }
        ward.market.time += second
        for place in present.indices {
          var price = 100_000 + Int64(random.below(1_000))
          if isLiar, rogues.contains(present[place]) { price = [1_000, 900_000][Int(random.below(2))] }
          words.append(
            ward.market.transaction(present[place], [.observe(ward.market.observation(price, 4_000))]))
        }
        // The network may skip any view now and then; never half of the victim's.
        let isSkipped = random.below(8) == 0
        ward.block(down: isLazy ? Set(places) : isSkipped ? [target] : [], words)
      } while !ward.isEnd
      #expect(honest.allSatisfy { ward.keys.contains($0) }, "seed \(seed)")
    }
    #expect(ward.house.standbys.allSatisfy { $0.removals == 0 || rogues.contains($0.validator.key) })
  }
}
