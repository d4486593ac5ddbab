// What a Byzantine validator can make another hold or compute in elections is bounded.

import CommitteeKey
import Consensus
import Primitives
import Sodium
import Synchronization
import Testing

@testable import ConsensusFixtures

/// The real coin, with a count of its expensive operations.
private final class CountingCoin: LeaderCoin {
  private let coin: ThresholdCoin
  private let count = Mutex(0)

  init(_ coin: ThresholdCoin) { self.coin = coin }

  var operations: Int { count.withLock { $0 } }
  var key: PublicKey { coin.key }
  var hasShare: Bool { coin.hasShare }

  func share(for view: View) -> [UInt8]? {
    count.withLock { $0 += 1 }
    return coin.share(for: view)
  }

  func isValid(_ share: [UInt8], from validator: ValidatorIndex, in view: View) -> Bool {
    count.withLock { $0 += 1 }
    return coin.isValid(share, from: validator, in: view)
  }

  func leader(from shares: [(validator: ValidatorIndex, share: [UInt8])], in view: View) -> ValidatorIndex? {
    count.withLock { $0 += 1 }
    return coin.leader(from: shares, in: view)
  }
}

/// Roughly the bytes that `value` keeps alive. Shared objects and byte arrays count once.
private func footprint(of value: Any) -> Int {
  var seen: Set<UInt> = []
  var objects: [Any] = []
  func measure(_ value: Any) -> Int {
    if type(of: value) == [UInt8].self, let bytes = value as? [UInt8] {
      return seen.insert(bytes.withUnsafeBytes { UInt(bitPattern: $0.baseAddress) }).inserted ? bytes.count : 0
    }
    if value is Digest || value is Signature || value is any LeaderCoin { return 32 }
    let mirror = Mirror(reflecting: value)
    if mirror.displayStyle == .class {
      objects.append(value)
      guard seen.insert(UInt(bitPattern: ObjectIdentifier(value as AnyObject))).inserted else { return 8 }
    }
    return mirror.children.reduce(8) { $0 + measure($1.value) }
  }
  return measure(value)
}

@Suite struct ElectionFloodTests {
  private static let hugeCut = ConsensusLimits.cutBytes

  private func hugeCut(_ number: Int) -> [UInt8] { [UInt8](repeating: UInt8(number % 256), count: Self.hugeCut) }

  /// The flood has not kept the validator from its part in the election.
  private func expectVote(_ bench: inout Bench, despite liar: ValidatorIndex) throws {
    let honest = bench.others.filter { $0 != liar }
    bench.deal(electing: honest[0])
    let winner = bench.candidate(of: honest[0])
    bench.hearCalls(from: honest)
    bench.deliver(winner)
    for peer in honest { bench.hear(bench.share(of: peer), from: [peer]) }
    #expect(bench.cast(in: bench.view) == [Cast(.fallback, bench.hash(winner))])
  }

  @Test func `messages for past and distant views leave nothing behind`() throws {
    var bench = Bench.electing()
    let (liar, before) = (bench.rival, footprint(of: bench.node))
    let beyond = bench.view + ConsensusLimits.viewWindow + 1
    let distant: [View] = Array(beyond..<beyond + 200) + [(1 << 62) - 1]
    for view in [View](0..<bench.view) + distant {
      let call = ElectionMessage.Content.call(bench.call(by: liar, in: view))
      for content in [call, .have, .ready, bench.share(of: liar), .missing(leader: liar)] {
        bench.hear(content, from: [liar], in: view)
      }
      bench.deliver(bench.candidate(of: liar, in: view))
    }
    #expect(footprint(of: bench.node) <= before && bench.validations == 0)
    try expectVote(&bench, despite: liar)
  }

  @Test func `messages that differ each time take no more room than the first few`() throws {
    var bench = Bench.electing()
    let liar = bench.rival
    var sizes: [Int] = []
    for numbers in [0..<8, 8..<60] as [Range<UInt64>] {
      for number in numbers {
        for view in bench.view...bench.view + ConsensusLimits.viewWindow {
          let key = PublicKey(words: (number, 1, 1, 1))
          bench.hear(.call(bench.call(by: liar, clock: Timestamp(number), in: view)), from: [liar], in: view)
          bench.hear(.share(key: key, [UInt8](repeating: 1, count: 96)), from: [liar], in: view)
          bench.hear(.missing(leader: ValidatorIndex(number)), from: [liar], in: view)
          bench.deliver(bench.candidate(of: liar, in: view, cut: [UInt8(number)]))
        }
      }
      sizes.append(footprint(of: bench.node))
    }
    #expect(sizes[1] <= sizes[0] && bench.validations == 1)
    #expect(bench.invalid > 0)
    try expectVote(&bench, despite: liar)
  }

  @Test func `a proposer gets room for two cuts`() throws {
    var bench = Bench.electing()
    let liar = bench.rival
    for view in bench.view...bench.view + 2 {
      for number in 0..<5 { bench.deliver(bench.candidate(of: liar, in: view, cut: hugeCut(number))) }
    }
    #expect(footprint(of: bench.node) < 3 * Self.hugeCut)
    #expect(!bench.log.contains { if case .persist = $0 { true } else { false } })
    try expectVote(&bench, despite: liar)
  }

  @Test func `repeated bad shares cost one check`() throws {
    var bench = Bench.electing()
    let (liar, coin) = (bench.rival, CountingCoin(bench.coins[Int(bench.index)]))
    bench.step(.coin(coin))
    bench.join()
    let honest = bench.others.filter { $0 != liar }
    bench.hear(bench.share(of: honest[0]), from: [honest[0]])
    for number in 0..<200 {
      let junk = [UInt8](repeating: UInt8(number), count: 96)
      bench.hear(.share(key: coin.key, junk), from: [liar])
      bench.hear(.share(key: PublicKey(words: (UInt64(number), 0, 0, 0)), junk), from: [liar])
    }
    for _ in 0..<20 {
      for peer in honest { bench.hear(bench.share(of: peer), from: [peer]) }
      bench.step(.coin(coin))
    }
    // Three checks and one combination.
    #expect(coin.operations <= 4 && bench.invalid == 1 && bench.node.electedLeader == liar)
  }

  @Test func `a share is made once, however often it is resent`() {
    var bench = Bench.electing()
    let coin = CountingCoin(bench.coins[Int(bench.index)])
    bench.step(.coin(coin))
    bench.join()
    for _ in 0..<20 {
      bench.hear(.ready, from: bench.others)
      bench.wait(2 * Duration64.second)
    }
    #expect(bench.hasShared && coin.operations <= 2)
  }

  @Test func `repeated messages get no answers`() {
    var bench = Bench.electing()
    let winner = bench.elect()
    bench.log = []
    for _ in 0..<100 {
      bench.join()
      bench.deliver(winner)
      bench.reveal()
    }
    #expect(bench.sent.isEmpty && bench.invalid == 0)
  }

  /// A vote makes a node fetch its block, and anybody can sign candidates in any view.
  @Test func `ballots for a proposer's own candidates store no cuts`() throws {
    var bench = Bench.electing()
    let liar = bench.rival
    for view in bench.view - 1...bench.view + 1 {
      for number in 0..<7 {
        let candidate = bench.candidate(of: liar, in: view, cut: hugeCut(number))
        let kind = ([.first, .finalize, .attest] + [VoteKind](repeating: .fallback, count: 4))[number]
        bench.hear(kind, liar, view, bench.hash(candidate))
        bench.deliver(candidate.proposal)
      }
    }
    #expect(footprint(of: bench.node) < Self.hugeCut)
    try expectVote(&bench, despite: liar)
  }

  @Test func `ballots for unknown blocks do not keep the winner from being fetched`() {
    var bench = Bench.electing()
    let (liar, view) = (bench.scheduled, bench.view)
    for view in view...view + ConsensusLimits.viewWindow {
      for number in 0..<20 as Range<UInt64> { bench.hear(.fallback, liar, view, Digest(words: (number, view, 3, 3))) }
    }
    let winner = bench.candidate(of: bench.rival)
    for voter in bench.others.filter({ $0 != liar }) { bench.hear(.fallback, voter, view, bench.hash(winner)) }
    bench.deliver(winner, from: bench.rival)
    bench.reveal()
    #expect(bench.view == view + 1)
  }

  @Test func `failed elections keep no cuts of others`() {
    var bench = Bench.electing()
    let cut = 16 << 10
    for round in 0..<40 {
      bench.join()
      bench.answerRequest()
      for proposer in bench.others {
        bench.deliver(bench.candidate(of: proposer, cut: [UInt8](repeating: UInt8(round), count: cut)))
      }
      bench.nullify()
    }
    #expect(bench.node.statistics.elections == 40 && footprint(of: bench.node) < 40 * cut)
    #expect(bench.node.liveJournal().reduce(0) { $0 + $1.expectedBytes } < 40 * 2048)
  }
}
