import Primitives
import ServiceRuntime
import Testing

@Suite struct NodeChoiceTests {
  private let chain = Digest(words: (1, 0, 0, 0))
  private let other = Digest(words: (2, 0, 0, 0))

  private func note(_ choice: inout NodeChoice, _ probe: NodeChoice.Probe, of index: Int, second: Int64) {
    choice.note(probe, of: index, at: second * Duration64.second)
  }

  @Test(arguments: [NodeChoice.Probe.silent("down"), .refused("no quorum")])
  func aFailedNodeIsLeftAndLaterUsedAgain(failure: NodeChoice.Probe) {
    var choice = NodeChoice(count: 2)
    note(&choice, .current(chain: chain, height: 1), of: 1, second: 0)
    #expect(choice.current == 0)
    note(&choice, failure, of: 0, second: 0)
    #expect(choice.current == 1)
    for second in 1...11 as ClosedRange<Int64> {
      for index in 0..<2 {
        note(&choice, .current(chain: chain, height: Height(second + 1)), of: index, second: second)
      }
      #expect(choice.current == (second < 11 ? 1 : 0))
    }
  }

  @Test func aNodeWithoutNewBlocksIsStale() {
    var choice = NodeChoice(count: 2)
    for second in 0...8 as ClosedRange<Int64> {
      note(&choice, .current(chain: chain, height: 5), of: 0, second: second)
      note(&choice, .current(chain: chain, height: Height(5 + second)), of: 1, second: second)
      #expect(choice.current == (second < 8 ? 0 : 1))
    }
    #expect(choice.conditions == [.stale("it has no block after 5"), .live])
  }

  @Test func aStaleNodeIsBetterThanASilentOne() {
    var choice = NodeChoice(count: 2)
    note(&choice, .refused("no quorum"), of: 1, second: 0)
    note(&choice, .silent("down"), of: 0, second: 0)
    #expect(choice.current == 1)
  }

  @Test func aNodeOfAnotherNetworkIsNeverUsed() {
    var choice = NodeChoice(count: 2)
    note(&choice, .current(chain: other, height: 1), of: 1, second: 0)
    note(&choice, .current(chain: chain, height: 1), of: 0, second: 0)
    note(&choice, .silent("down"), of: 0, second: 1)
    note(&choice, .current(chain: other, height: 2), of: 1, second: 1)
    #expect(choice.current == 0 && choice.chain == chain && choice.conditions[1] != .live)
  }

  @Test func aFallbackThatChangesItsChainDoesNotDisplaceALiveNode() {
    var choice = NodeChoice(count: 2)
    for index in 0..<2 { note(&choice, .current(chain: chain, height: 9), of: index, second: 0) }
    note(&choice, .current(chain: other, height: 10), of: 1, second: 1)
    note(&choice, .current(chain: chain, height: 10), of: 0, second: 1)
    #expect(choice.current == 0 && choice.chain == chain && choice.conditions[0] == .live)
  }

  @Test func aResumedNetworkIsFollowed() {
    var choice = NodeChoice(count: 2)
    for index in 0..<2 { note(&choice, .current(chain: chain, height: 9), of: index, second: 0) }
    note(&choice, .silent("down"), of: 0, second: 1)
    note(&choice, .current(chain: other, height: 10), of: 1, second: 2)
    #expect(choice.current == 1 && choice.chain == other && choice.conditions[1] == .live)
  }
}
