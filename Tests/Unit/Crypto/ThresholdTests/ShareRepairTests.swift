// The arithmetic of share repair, the choice of helpers, and resharing from a repaired share.

import Curve
import Primitives
import Sodium
import Testing
import Threshold
import Wire

/// One sharing with all its shares in the open.
private struct RepairBench {
  let dealt: Group
  let group: RepairGroup

  init(n: Int, t: Int, leftOut: [Int] = [], chain: Digest = .zero) throws {
    dealt = try Group(n: n, t: t, seed: 5)
    var keys = dealt.keys
    for participant in leftOut { keys.publicShares[participant - 1] = nil }
    group = RepairGroup(chain: chain, keys: keys)
  }

  func attempt(_ requester: Participant, _ helpers: [Participant], seed: UInt64 = 1) throws -> RepairAttempt {
    var random = SeededRandom(seed: seed)
    guard let attempt = RepairAttempt(group, requester: requester, helpers: helpers, seed: Make.secret(&random)) else {
      throw Missing()
    }
    return attempt
  }

  func answer(_ request: RepairRequest, from requester: Participant, as helper: Participant) throws -> RepairAnswer? {
    let share = try Make.secretScalar(dealt.shares[Int(helper) - 1])
    return group.answer(request, from: requester, as: helper, share: share)
  }

  /// An attempt with all answers, each passed through `tamper` and the wire.
  func run(
    _ requester: Participant, _ helpers: [Participant],
    tamper: (inout RepairAnswer, Participant, RepairRequest) throws -> Void = { _, _, _ in }
  ) throws -> RepairAttempt {
    var attempt = try attempt(requester, helpers)
    for helper in helpers {
      guard var answer = try answer(attempt.request, from: requester, as: helper) else { throw Missing() }
      try tamper(&answer, helper, attempt.request)
      attempt.take(try WireReader.decode(RepairAnswer.self, from: answer.wireBytes), from: helper)
    }
    return attempt
  }
}

extension RepairAttempt {
  fileprivate var openShare: [UInt8]? {
    guard let share = share() else { return nil }
    return share.withBytes { Array($0) }
  }
}

@Suite struct ShareRepairTests {
  @Test(arguments: [(4, 3), (5, 4), (7, 5), (10, 7)])
  func `SHARE-1 every member gets exactly its own share`(_ n: Int, _ t: Int) throws {
    let bench = try RepairBench(n: n, t: t)
    for requester in 1...Participant(n) {
      let others = (1...Participant(n)).filter { $0 != requester }
      let attempt = try bench.run(requester, Array(requester % 2 == 0 ? others.prefix(t) : others.suffix(t)))
      #expect(attempt.openShare == bench.dealt.shares[Int(requester) - 1].bytes.bytes)
      #expect(attempt.faults().liars.isEmpty && attempt.faults().disputes.isEmpty)
    }
  }

  @Test func `SHARE-1 masks and contributions are bound to the chain, the requester, the helpers and the nonce`() throws
  {
    let bench = try RepairBench(n: 7, t: 5)
    let elsewhere = try RepairBench(n: 7, t: 5, chain: Digest(words: (1, 0, 0, 0)))
    let request = try bench.attempt(7, [1, 2, 3, 4, 5]).request
    let answers = try [
      bench.answer(request, from: 7, as: 1), elsewhere.answer(request, from: 7, as: 1),
      bench.answer(request, from: 6, as: 1), bench.answer(bench.attempt(7, [1, 2, 3, 4, 6]).request, from: 7, as: 1),
      bench.answer(bench.attempt(7, [1, 2, 3, 4, 5], seed: 2).request, from: 7, as: 1),
    ].compactMap { $0 }
    #expect(Set(answers.flatMap(\.masks)).count == 5 * 4)
    #expect(Set(answers.map(\.contribution)).count == 5)
    // The same request again reveals nothing new.
    #expect(try bench.answer(request, from: 7, as: 1) == answers[0])
  }

  @Test func `SHARE-2 a helper refuses every request but one for a member's share from t others`() throws {
    let bench = try RepairBench(n: 5, t: 3)
    let good = try bench.attempt(5, [1, 2, 3]).request
    #expect(try bench.answer(good, from: 5, as: 1) != nil)
    for requester in [0, 1, 2, 6] as [Participant] { #expect(try bench.answer(good, from: requester, as: 1) == nil) }
    for helpers in [[], [1], [1, 2], [1, 2, 3, 4], [1, 1, 2], [2, 1, 3], [0, 1, 2], [1, 2, 6], [2, 3, 4]]
      as [[Participant]]
    {
      let request = RepairRequest(keys: good.keys, helpers: helpers, ephemeral: good.ephemeral)
      #expect(try bench.answer(request, from: 5, as: 1) == nil, "\(helpers)")
    }
    let otherKeys = RepairRequest(keys: .zero, helpers: good.helpers, ephemeral: good.ephemeral)
    let noPoint = RepairRequest(keys: good.keys, helpers: good.helpers, ephemeral: EdwardsPoint.neutral.encoding)
    for request in [otherKeys, noPoint] { #expect(try bench.answer(request, from: 5, as: 1) == nil) }
  }

  @Test(arguments: 0..<4) func `SHARE-3 a wrong contribution gives no share and names its sender`(lie: Int) throws {
    let attempt = try RepairBench(n: 7, t: 5).run(1, [2, 3, 4, 6, 7]) { answer, helper, _ in
      guard helper == 4 else { return }
      answer.contribution = .zero
      if lie == 1 { answer.masks.removeLast() }
      if lie == 2 { answer.masks[0] = PointEncoding(words: (2, 0, 0, 0)) }
      if lie == 3 { answer.masks = [] }
    }
    #expect(attempt.openShare == nil)
    #expect(attempt.faults().liars == [4] && attempt.faults().disputes.isEmpty)
  }

  /// The liar changes its mask with helper 6 and its contribution to match, so that its answer is consistent.
  @Test func `SHARE-3 a consistent lie shows as a dispute`() throws {
    let bench = try RepairBench(n: 7, t: 5)
    let attempt = try bench.run(1, [2, 3, 4, 6, 7]) { answer, helper, request in
      guard helper == 4 else { return }
      var writer = WireWriter()
      writer.write(Digest.zero)
      writer.write(Participant(1))
      writer.write(request)
      let context = Blake2b.hash(domain: "novation/repair/v1", writer.bytes)
      guard let channel = try Make.secretScalar(bench.dealt.shares[3]).agree(with: request.ephemeral),
        let mask = EdwardsPoint(answer.masks[2])
      else { throw Missing() }
      let pad = channel.derived("novation/repair-pad/v1/\(context.hex)", counter: 4)
      guard let value = SecretScalar(unmasking: answer.contribution, with: pad) else { throw Missing() }
      answer.contribution = value.adding(try Make.secretScalar(.one)).masked(with: pad)
      answer.masks[2] = (mask + .base).encoding
    }
    #expect(attempt.openShare == nil)
    #expect(attempt.faults().liars.isEmpty && attempt.faults().disputes == [RepairDispute(4, 6)])
  }

  @Test func `SHARE-3 answers to another request or from others than the helpers are ignored`() throws {
    let bench = try RepairBench(n: 5, t: 3)
    var attempt = try bench.attempt(5, [1, 2, 3])
    let stale = try #require(try bench.answer(bench.attempt(5, [1, 2, 3], seed: 2).request, from: 5, as: 1))
    let right = try #require(try bench.answer(attempt.request, from: 5, as: 2))
    attempt.take(stale, from: 1)
    attempt.take(right, from: 4)
    attempt.take(right, from: 2)
    #expect(attempt.awaited == [1, 3] && attempt.openShare == nil)
  }

  /// Each liar disputes one honest helper per attempt, which tells the requester the least. With s spare helpers a liar
  /// is out after s + 1 disputes.
  @Test(arguments: [(7, 5, 1, 3), (10, 7, 2, 7), (13, 9, 3, 13)])
  func `SHARE-4 disputing liars are left out within a few attempts`(
    _ n: Int, _ t: Int, _ liars: Int, _ attemptsMax: Int
  ) throws {
    for seed in 1...50 as ClosedRange<UInt64> {
      var random = SeededRandom(seed: seed)
      let candidates = Array(1..<Participant(n))
      let first = Int(random.below(UInt64(candidates.count - liars + 1)))
      let lying = candidates[first..<first + liars]
      var choice = HelperChoice()
      var attempts = 0
      while attempts <= attemptsMax {
        attempts += 1
        let drawn = choice.choose(t, of: candidates)
        let chosen = try #require(drawn)
        guard let liar = chosen.first(where: { lying.contains($0) }) else { break }
        let honest = chosen.filter { !lying.contains($0) }
        choice.separate([RepairDispute(liar, honest[Int(random.below(UInt64(honest.count)))])])
      }
      #expect(attempts <= attemptsMax, "seed \(seed)")
    }
  }

  @Test func `SHARE-4 excluded helpers are asked again only when they are needed`() {
    var choice = HelperChoice()
    choice.exclude([2])
    let chosen = [[1, 2, 3, 4], [1, 2, 3], [1, 2]].map { choice.choose(3, of: $0) }
    #expect(chosen == [[1, 3, 4], [1, 2, 3], nil])
  }

  @Test func `SHARE-5 members that were left out are repaired and can help`() throws {
    let bench = try RepairBench(n: 7, t: 5, leftOut: [2, 5])
    for participant in 1...7 {
      let expected = bench.dealt.keys.publicShares[participant - 1]
      #expect(bench.group.keys.verificationShare(of: Participant(participant)) == expected)
    }
    #expect(bench.group.keys.verificationShare(of: 0) == nil && bench.group.keys.verificationShare(of: 8) == nil)
    #expect(try bench.run(2, [1, 3, 4, 5, 6]).openShare == bench.dealt.shares[1].bytes.bytes)
  }

  /// The fourth member was left out and repaired; then the first one is gone.
  @Test(arguments: [false, true]) func `SHARE-5 a repaired share is dealt under version 2 rules only`(deals: Bool)
    throws
  {
    let bench = try RepairBench(n: 4, t: 3, leftOut: [4])
    let people = try Ceremonial(4)
    let ceremony = try #require(
      Ceremony(
        chain: people.chain, epoch: 1, source: .resharing(bench.group.keys), dealers: people.keys,
        recipients: people.keys, threshold: 3, excused: [people.keys[0]], dealsFromRepairedShares: deals))
    let parties = try people.parties(ceremony, shares: bench.dealt.shares)
    let state = run(ceremony, Array(parties.dropFirst()))
    if deals {
      #expect(try state.result().groupKey == bench.dealt.key && state.qualifiedDealers == [2, 3, 4])
    } else {
      #expect(state.phase == .failed(.tooFewDealings))
    }
  }
}
