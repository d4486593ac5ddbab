import Node
import Testing

@Suite struct DutyCycleTests {
  @Test func shortStepsAddUpToASlice() {
    var cycle = DutyCycle(threadTime: 1_000_000)
    let rests = [1_200_000, 1_400_000, 1_600_000, 1_800_000, 2_600_000].map { cycle.rest(threadTime: $0) }
    #expect(rests == [nil, nil, 7_200_000, nil, 12_000_000])
  }

  @Test func aLongStepEarnsOnlyAShortRest() {
    var cycle = DutyCycle(threadTime: 0)
    #expect(cycle.rest(threadTime: 5_000_000_000) == 25_000_000)
  }
}
