// DUP-1 to DUP-6: one life for a key.

import TestSupport
import Consensus
import Primitives
import Replica
import Sodium
import Testing
import Wire

private let second = Duration64.second

@Suite struct LivesTests {
  private func keys(_ n: Int) -> [PublicKey] { (0..<n).map { PublicKey(words: (UInt64($0 + 1), 0, 0, 0)) } }

  /// DUP-5 as a whole: two lives among peers whose links come and go. Never do both stop; never are both confirmed by
  /// peers that hear both; and when all links are there for a while, one is left and works.
  @Test(arguments: [1, 2, 3, 4, 6, 7, 9, 10, 13]) func oneOfTwoGoesOn(_ n: Int) {
    guard n > 1 else { return }
    var worked = [0, 0]
    let least = TestVolume.choose(quick: 30, full: 300)
    for seed in 0..<300 where seed < least || (n <= 10 && worked.contains(0)) {
      var twins = Twins(n: n, keys: keys(n), seed: UInt64(seed))
      for _ in 0..<400 {
        twins.step(isCalm: false)
        #expect(!(twins.hasStopped[0] && twins.hasStopped[1]), "n = \(n), seed \(seed)")
      }
      for _ in 0..<300 { twins.step(isCalm: true) }
      #expect(twins.hasStopped.count { $0 } == 1, "n = \(n), seed \(seed)")
      for place in 0...1 where !twins.hasStopped[place] {
        #expect(twins.lives[place].own.standing == .confirmed, "n = \(n), seed \(seed)")
        worked[place] += 1
      }
    }
    // Among many peers, the second hardly ever finds enough of them free.
    #expect(n > 10 || worked.allSatisfy { $0 > 0 }, "both outcomes are met: \(worked)")
  }
}

/// Two lives of one key and n - 1 peers, in steps of a tenth of a second.
private struct Twins {
  var lives: [LifeGuard]
  var hasStopped = [false, false]
  private let keys: [PublicKey]
  private var chance: SeededRandom
  private var now: Instant = 0
  private let startsAt: [Instant]
  /// By peer: whose place it is, and when that one spoke last.
  private var holder: [Int?]
  private var heardAt: [Instant]
  /// By peer, for each life.
  private var links: [[Bool]]

  init(n: Int, keys: [PublicKey], seed: UInt64) {
    self.keys = keys
    chance = SeededRandom(seed: seed)
    let starts = [0, Int64(chance.below(200)) * second / 10]
    startsAt = starts
    // The clocks may be wrong.
    let began = [Int64(chance.below(100)), Int64(chance.below(100))]
    lives = (0...1).map { LifeGuard(Life(began: began[$0], bootId: UInt64($0)), at: starts[$0]) }
    holder = Array(repeating: nil, count: n - 1)
    heardAt = Array(repeating: 0, count: n - 1)
    links = Array(repeating: [true, true], count: n - 1)
  }

  mutating func step(isCalm: Bool) {
    now += second / 10
    for peer in holder.indices {
      for life in 0...1 {
        if isCalm { links[peer][life] = true } else if chance.below(40) == 0 { links[peer][life].toggle() }
        meet(peer, life)
      }
    }
    for life in 0...1 where isRunning(life) {
      if case .stop = lives[life].verdict(among: keys, at: now) {
        hasStopped[life] = true
        for peer in holder.indices where holder[peer] == life { holder[peer] = nil }
      }
    }
  }

  private func isRunning(_ life: Int) -> Bool { startsAt[life] <= now && !hasStopped[life] }

  private mutating func meet(_ peer: Int, _ life: Int) {
    let key = keys[peer + 1]
    guard isRunning(life), links[peer][life] else {
      // What is cut looks open for a while at either end.
      if holder[peer] == life, chance.below(30) == 0 {
        holder[peer] = nil
        lives[life].left(key)
      }
      return
    }
    guard let held = holder[peer] else { return give(peer, life, key) }
    if held == life { return heardAt[peer] = now }
    let silence = now - heardAt[peer]
    if LifeGuard.givesPlace(to: lives[life].own, from: lives[held].own, silence: silence) {
      lives[held].left(key)
      if links[peer][held] { lives[held].note(lives[life].own, silence: 0, from: key, at: now) }
      give(peer, life, key)
    } else {
      lives[life].note(lives[held].own, silence: silence, from: key, at: now)
      if links[peer][held] { lives[held].note(lives[life].own, silence: 0, from: key, at: now) }
    }
  }

  private mutating func give(_ peer: Int, _ life: Int, _ key: PublicKey) {
    holder[peer] = life
    heardAt[peer] = now
    lives[life].taken(by: key)
  }
}
