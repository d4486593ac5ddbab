// One view's election as validator 0 sees it, with the real coin.

import CommitteeKey
import Consensus
import DealtCoins
import Primitives
import Sodium
import Testing
import Wire

private struct Seat {
  static let view: View = 9

  let n: Int
  let f: Int
  let quorum: Int
  var coins: [ThresholdCoin] = []
  var election: Election

  /// Under the first key, validator 1 wins.
  init(n: Int = 4, isJoined: Bool = true) {
    (self.n, f) = (n, (n - 1) / 3)
    quorum = (n + f) / 2 + 1
    election = Election(view: Self.view, own: 0, validators: n, faults: f, quorum: quorum)
    coins = dealt(electing: 1)
    if isJoined { for caller in 1...f + 1 { election.keep(Self.call(by: caller)) } }
  }

  func dealt(electing winner: ValidatorIndex) -> [ThresholdCoin] {
    var seed: UInt64 = 0
    while true {
      let coins = ThresholdCoin.dealt(validators: n, threshold: f + 1, committee: .zero, seed: seed)
      let shares = (0...f).map { (ValidatorIndex($0), coins[$0].share(for: Self.view) ?? []) }
      if coins[0].leader(from: shares, in: Self.view) == winner { return coins }
      seed += 1
    }
  }

  static func call(by caller: Int, clock: Timestamp = 5) -> Call {
    Call(by: ValidatorIndex(caller), clock: clock, in: view, committee: .zero, signer: .standIn(.zero))
  }

  func share(of validator: Int) -> ElectionMessage.Content {
    .share(key: coins[0].key, coins[validator].share(for: Self.view) ?? [])
  }

  var repeated: [Election.Output] {
    var outputs: [Election.Output] = []
    election.repeatMessages(into: &outputs)
    return outputs
  }

  @discardableResult mutating func advance() -> [Election.Output] {
    var outputs: [Election.Output] = []
    election.advance(coin: coins.first, into: &outputs)
    return outputs
  }

  @discardableResult
  mutating func hear(_ content: ElectionMessage.Content, from senders: some Sequence<Int>) -> [Election.Output] {
    for sender in senders { election.take(content, from: ValidatorIndex(sender)) }
    return advance()
  }

  @discardableResult mutating func accept(_ proposer: ValidatorIndex) -> [Election.Output] {
    election.noteCandidate(of: proposer)
    election.accept(candidateOf: proposer)
    return advance()
  }

  @discardableResult mutating func reveal() -> [Election.Output] {
    (1...f + 1).flatMap { hear(share(of: $0), from: [$0]) }
  }
}

@Suite struct ElectionTests {
  @Test(arguments: [4, 7, 10]) func `ASYNC-3: nothing is said before f + 1 validators have called`(n: Int) {
    var seat = Seat(n: n, isJoined: false)
    for caller in 1...seat.f {
      for clock: Timestamp in 1...3 { seat.hear(.call(Seat.call(by: caller, clock: clock)), from: [caller]) }
    }
    #expect(seat.accept(2) + seat.hear(.have, from: 1..<n) + seat.hear(.ready, from: 1..<n) + seat.reveal() == [])
    #expect(!seat.election.hasJoined && seat.election.earliestCalls == nil && seat.election.leader == nil)
    let outputs = seat.hear(.call(Seat.call(by: n - 1)), from: [n - 1])
    #expect(
      outputs == [
        .send(to: 2, .have), .broadcast(.ready), .broadcast(seat.share(of: 0)), .broadcast(.missing(leader: 1)),
      ])
  }

  @Test func `ASYNC-4: the Calls for a candidate are the earliest, by caller`() {
    var seat = Seat(n: 7, isJoined: false)
    for (caller, clock) in [(6, 10), (1, Timestamp.max), (2, 30), (4, Timestamp.min), (5, 40), (1, 0)] {
      seat.election.keep(Seat.call(by: caller, clock: clock))
    }
    #expect(seat.election.earliestCalls?.map(\.caller) == [2, 4, 6])
  }

  @Test func `ASYNC-4: Have is sent once, and only for a candidate that is held`() {
    var seat = Seat()
    seat.election.accept(candidateOf: 2)
    seat.election.noteCandidate(of: 2)
    #expect(seat.advance() == [] && seat.election.awaitsJudgement(of: 2))
    seat.election.accept(candidateOf: 2)
    #expect(seat.advance() == [.send(to: 2, .have)] && !seat.election.awaitsJudgement(of: 2))
    #expect(seat.accept(2) == [])
  }

  @Test func `ASYNC-4: a dismissed candidate gets one Have, and wins only if it is accepted later`() {
    var seat = Seat()
    seat.election.noteCandidate(of: 1)
    seat.election.dismiss(candidateOf: 1)
    #expect(seat.advance() == [.send(to: 1, .have)])
    #expect(seat.reveal() == [.broadcast(.missing(leader: 1)), .relayCandidates(of: 1)] && seat.election.winner == nil)
    seat.election.accept(candidateOf: 1)
    #expect(seat.advance() == [] && seat.election.winner == 1)
  }

  @Test(arguments: 4...10) func `ASYNC-5: the validator's own Have and Ready count towards Q`(n: Int) {
    var seat = Seat(n: n)
    #expect(seat.hear(.have, from: 0..<seat.quorum) + seat.hear(.ready, from: 0..<seat.quorum) == [])
    #expect(seat.accept(0) == [.broadcast(.ready), .broadcast(seat.share(of: 0))])
    #expect(seat.hear(.have, from: 1..<n) + seat.hear(.ready, from: 1..<n) == [])
  }

  @Test func `ASYNC-5: a forger is named once, and its later shares are ignored`() {
    var seat = Seat()
    #expect(seat.hear(seat.share(of: 3), from: [2]) == [], "too few shares to be worth a check")
    #expect(seat.hear(seat.share(of: 1), from: [1]) == [.forgedShare(by: 2)])
    #expect(seat.hear(seat.share(of: 2), from: [2]) == [] && seat.election.leader == nil)
    seat.hear(seat.share(of: 3), from: [3])
    #expect(seat.election.leader == 1)
  }

  @Test func `ASYNC-5: shares under a key that the validator gets later are used then`() {
    var seat = Seat()
    let coins = seat.coins
    seat.coins = []
    for sender in 1...2 {
      seat.hear(.share(key: coins[0].key, coins[sender].share(for: Seat.view) ?? []), from: [sender])
    }
    #expect(seat.election.leader == nil)
    seat.coins = coins
    #expect(seat.advance() == [.broadcast(.missing(leader: 1))])
  }

  @Test func `ASYNC-5: a new key replaces the share, the leader and the Missing`() {
    var seat = Seat()
    seat.hear(.ready, from: 1...3)
    seat.accept(2)
    seat.reveal()
    seat.coins = seat.dealt(electing: 2)
    #expect(seat.advance() == [.broadcast(seat.share(of: 0))] && seat.election.leader == nil)
    #expect(seat.repeated == [.send(to: 2, .have), .broadcast(seat.share(of: 0))])
    #expect(seat.reveal() == [.relayCandidates(of: 2)] && seat.election.winner == 2)
  }

  @Test func `ASYNC-6: a candidate that comes after Missing is relayed and wins`() {
    var seat = Seat()
    seat.accept(2)
    #expect(seat.reveal() == [.broadcast(.missing(leader: 1))] && seat.election.winner == nil)
    #expect(seat.accept(1) == [.send(to: 1, .have), .relayCandidates(of: 1)] && seat.election.winner == 1)
  }

  @Test(arguments: 4...10) func `ASYNC-6: an election fails on Q Missing for its leader`(n: Int) {
    var seat = Seat(n: n)
    seat.accept(1)
    seat.hear(.missing(leader: 2), from: 1..<n)
    seat.hear(.missing(leader: 1), from: 1..<seat.quorum)
    seat.reveal()
    #expect(!seat.election.hasFailed)
    seat.hear(.missing(leader: 1), from: [seat.quorum])
    #expect(seat.election.hasFailed)
  }

  @Test func `ASYNC-6: an election fails on a second candidate of its leader`() {
    var seat = Seat()
    for proposer: ValidatorIndex in [1, 2, 2] { seat.accept(proposer) }
    #expect(seat.reveal() == [.relayCandidates(of: 1)] && !seat.election.hasFailed)
    #expect(seat.accept(1) == [.relayCandidates(of: 1)] && seat.election.hasFailed)
    #expect(seat.accept(1) == [])
  }

  @Test func `ASYNC-8: a repetition holds everything that was said`() {
    var seat = Seat()
    #expect(seat.repeated == [])
    seat.election.keep(Seat.call(by: 0))
    var said = seat.accept(0) + seat.accept(2) + seat.hear(.have, from: 1...3) + seat.hear(.ready, from: 1...3)
    said += seat.reveal() + seat.accept(1)
    #expect(Set(seat.repeated) == Set(said + [.broadcast(.call(Seat.call(by: 0))), .relayCandidates(of: 0)]))
  }

  @Test func `validators outside the committee change nothing`() {
    var seat = Seat()
    seat.advance()
    let before = seat.election
    for stranger in [4, 65_535] {
      for content in [.call(Seat.call(by: stranger)), .have, .ready, seat.share(of: 1), .missing(leader: 1)] {
        seat.hear(content, from: [stranger])
      }
      seat.hear(.call(Seat.call(by: stranger)), from: [3])
      seat.accept(ValidatorIndex(stranger))
    }
    #expect(seat.election == before)
  }

  @Test func `a Call holds only for its caller, clock, view and committee`() throws {
    let signers = try (1...2).map { Signer.ed25519(try #require(SigningKey(seed: [UInt8](repeating: $0, count: 32)))) }
    func holds(_ call: Call, in view: View = 9, committee: Digest = .zero) -> Bool {
      call.verify(in: view, committee: committee, keys: signers.map(\.publicKey), scheme: .ed25519)
    }
    let call = Call(by: 1, clock: 5, in: 9, committee: .zero, signer: signers[1])
    var others = [call, call, call]
    (others[0].caller, others[1].caller, others[2].clock) = (0, 2, 4)
    #expect(holds(call) && !holds(call, in: 10) && !holds(call, committee: Digest(words: (1, 0, 0, 0))))
    #expect(!others.contains { holds($0) })
  }

  @Test func `messages survive the wire, and truncated or oversized ones are refused`() throws {
    for content in [.call(Seat.call(by: 1)), .have, .ready, Seat().share(of: 1), .missing(leader: 3)] {
      let message = ElectionMessage(view: 9, content)
      #expect(try WireReader.decode(ElectionMessage.self, from: message.wireBytes) == message)
      #expect(throws: WireError.self) {
        try WireReader.decode(ElectionMessage.self, from: Array(message.wireBytes.dropLast()))
      }
    }
    let oversized = ElectionMessage(view: 9, .share(key: .zero, [UInt8](repeating: 0, count: 97)))
    #expect(throws: WireError.self) { try WireReader.decode(ElectionMessage.self, from: oversized.wireBytes) }
  }
}
