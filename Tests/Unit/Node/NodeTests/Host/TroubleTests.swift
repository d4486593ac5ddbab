// The edges of a node's own troubles: when prices count as wrong, when a chain has ended, and what a wrong address is told.

import Governance
import Node
import Primitives
import Testing
import Transport

@Suite struct TroubleTests {
  /// The warnings of validator 3 after each second with these BTC prices.
  private func warnings(_ seconds: [[Price?]]) -> [[String]] {
    var watch = OwnPriceWatch()
    return seconds.enumerated().map { second, prices in
      let published = Publications(need: PriceNeed(0), isPublished: prices.map { $0 != nil }, prices: prices)
      watch.note(
        [published], own: 3, quorum: 3, names: ["a", "b", "c", "d"], symbols: ["BTC"],
        at: Instant(second) * Duration64.second)
      return watch.warnings
    }
  }

  @Test func `H6 a price is reported once it has been more than 2 % off for five seconds`() {
    let off = warnings(Array(repeating: [1000, 1000, 1000, 970], count: 6) + [[1000, 1000, 1000, 1000]])
    #expect(off.map(\.count) == [0, 0, 0, 0, 0, 1, 0])
    #expect(off[5].first?.contains("BTC is 3.0 % below") == true)
    #expect(warnings(Array(repeating: [1000, 1000, 1000, 1020], count: 6)).last == [])
    // Another validator's wrong price does not move the median.
    #expect(warnings(Array(repeating: [9000, 1000, 1000, 1000], count: 6)).last == [])
  }

  @Test func missingPricesAreReportedWithAndWithoutAQuorum() throws {
    let last = try #require(warnings(Array(repeating: [1000, 1000, 1000, nil], count: 6)).last)
    #expect(last.count == 2 && last[0].contains("publishes no prices for BTC") && last[1].hasSuffix("feeder of d"))
    #expect(warnings(Array(repeating: [1000, nil, 1000, nil], count: 6)).last?.count == 1)
  }

  @Test func `END-1 a chain has ended once the validators with journals are fewer than a quorum`() {
    #expect(ChainEnd(withoutJournal: ["d"], validators: 4, quorum: 3) == nil)
    #expect(
      ChainEnd(withoutJournal: ["c", "d"], validators: 4, quorum: 3)?.warning.contains("c and d have lost") == true)
    #expect(ChainEnd(withoutJournal: ["a"], validators: 1, quorum: 1) != nil)
    // Six validators go on with four, which are too few to bring the other two back.
    #expect(ChainEnd(withoutJournal: ["e", "f"], validators: 6, quorum: 4) == nil)
    #expect(NodeWarnings.returnToVoting(validators: 6, withoutJournal: 2).contains("a new key"))
    #expect(NodeWarnings.returnToVoting(validators: 4, withoutJournal: 2).contains("Halt and resume"))
  }

  @Test func onlyAHostThatDoesNotAnswerIsBlamedOnAFirewall() {
    let faults: [DialFault] = [
      .unanswered("the connection timed out"), .unresolved("cannot resolve"), .refused, .mute, .otherService, .rejected,
      .ownAddress, .version(5), .full,
    ]
    let peers = (faults + faults).map { UnreachedPeer(name: "a", address: "a.example:7470", fault: $0) }
    let warnings = PeerAdvice.warnings(about: peers, isAlone: false, chain: .zero, ownKey: .zero)
    #expect(Set(warnings).count == faults.count)
    #expect(warnings.filter { $0.contains("firewall") } == [warnings[0]])
  }

  @Test func aListenerOnLoopbackIsReportedIfItsPublishedAddressIsNot() {
    func warning(_ listen: String, _ published: String) -> String? {
      NodeWarnings.loopbackOnly(listen, of: Validator(name: "a", key: .zero, host: published, port: 7470))
    }
    #expect(warning("127.0.0.1", "192.0.2.1")?.contains("only this machine") == true)
    #expect(warning("0.0.0.0", "192.0.2.1") == nil && warning("127.0.0.1", "localhost") == nil)
  }
}
