// The health of validators as the engine computes it, and who takes whose place: rules H1 to H10, one by one.

import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct HealthTests {
  @Test func `H1: views led and skipped, lanes and words are counted`() {
    let ward = Ward()
    for _ in 0..<6 { ward.block(down: [2]) }
    ward.block([ward.word(of: 0, on: [2]), ward.word(of: 3, on: [1, 2])])
    let health = ward.keys.map { ward.house.health(of: $0) }
    #expect(health.map { $0?.led } == [2, 3, 0, 2] && health.map { $0?.missed } == [0, 0, 2, 0])
    #expect(health[2]?.reporters == [0, 3] && health[1]?.reporters == [3])
    #expect(health[2]?.spoke == true && health[0]?.spoke == true && ward.house.health(of: key(1)) == nil)
  }

  @Test func `H2, H3: half of eight views skipped begin a fault, an eighth ends it`() {
    let ward = Ward()
    ward.epoch(down: [1])
    #expect(ward.shown(1).contains(.leader) && !ward.faults(1).contains(.leader), "shown, and does not count")
    // Between the marks it stays: a quarter of its views.
    stay(ward, skippedOf: 4)
    #expect(ward.shown(1).contains(.leader))
    ward.epoch()
    #expect(ward.shown(1).isEmpty)
  }

  /// An epoch in which validator 1 misses one of so many of its views, and nobody complains.
  private func stay(_ ward: Ward, skippedOf turns: Int) {
    var turn = 0
    repeat {
      let isItsTurn = (ward.view + 1) % 4 == 1
      turn += isItsTurn ? 1 : 0
      ward.block(down: isItsTurn && turn % turns == 0 ? [1] : [])
    } while !ward.isEnd
  }

  @Test func `H3: fewer than eight views tell nothing yet, and count on`() {
    let ward = Ward(7)
    func epoch() {
      repeat {
        // The others order twenty blocks while view numbers stand still.
        let isEnd = (ward.market.height + 2) % ward.epoch == 0
        let skipped: [ValidatorIndex] = isEnd ? [3, 3, 3] : []
        ward.apply(
          BlockConduct(leader: 0, skipped: skipped, spoke: (0..<7).map { ValidatorIndex($0) }, endsEpoch: isEnd))
      } while !ward.isEnd
    }
    epoch()
    epoch()
    #expect(ward.house.health(of: ward.keys[3])?.missed == 6 && ward.shown(3).isEmpty)
    epoch()
    #expect(ward.shown(3) == .leader && ward.house.health(of: ward.keys[3])?.missed == 0)
  }

  @Test func `H4: late is whom a quorum finds late, and until at most f do`() {
    let ward = Ward()
    ward.epoch(reporters: [0, 1], late: [2])
    #expect(ward.shown(2).isEmpty)
    ward.epoch(reporters: [0, 1, 3], late: [2])
    #expect(ward.faults(2) == .late)
    ward.epoch(reporters: [0, 1], late: [2])
    #expect(ward.faults(2) == .late, "between the marks")
    ward.epoch(reporters: [0], late: [2])
    #expect(ward.shown(2).isEmpty)
  }

  @Test func `H5: silent is whose lane stands still for an epoch`() {
    let ward = Ward()
    ward.block()
    ward.epoch(mute: [3])
    #expect(ward.faults(3).isEmpty)
    ward.epoch(mute: [3])
    #expect(ward.faults(3) == .silent)
    ward.epoch()
    #expect(ward.faults(3).isEmpty)
  }

  /// One round of both indices a second; `prices` by place, nil for whoever says nothing.
  private func rounds(_ ward: Ward, _ count: Int, _ prices: [Int64?]) {
    for _ in 0..<count {
      ward.market.time += second
      let words = prices.enumerated().compactMap { place, price in
        price.map { ward.market.transaction(ward.keys[place], [.observe(ward.market.observation($0, 4_000))]) }
      }
      ward.block(words)
    }
  }

  @Test func `H6: absent is who observes nothing in three of four rounds`() {
    let ward = Ward()
    rounds(ward, 24, [100_000, 100_000, 100_000, nil])
    ward.align()
    // Two indices make two rounds each; it has spoken in none.
    #expect(ward.faults(3) == .absent && ward.faults(0).isEmpty)
    rounds(ward, 24, [100_000, 100_000, 100_000, 100_000])
    ward.align()
    #expect(ward.faults(3).isEmpty)
  }

  @Test func `H6: far is who is more than two percent off in half of its prices`() {
    for (price, isFar) in [(101_900, false), (102_100, true), (97_900, true), (98_100, false)] as [(Int64, Bool)] {
      let ward = Ward()
      rounds(ward, 36, [100_000, 100_000, 100_000, price])
      ward.align()
      // The other index was right: half of its prices are far off.
      #expect(ward.faults(3) == (isFar ? .far : []), "\(price)")
    }
  }

  @Test func `H7: whoever nominates is a validator, and with three of four it stands by`() {
    let ward = Ward()
    let new = Chamber.new(200)
    #expect(ward.act(Market.alice, .standby(.nominate(new))) == .notAuthorized)
    ward.nominate(200, by: [0])
    #expect(ward.act(ward.keys[0], .standby(.nominate(new))) == .standbyDecided)
    #expect(ward.act(ward.keys[1], .standby(.nominate(Chamber.new(200, host: "elsewhere")))) == .standbyDecided)
    ward.nominate(200, by: [1])
    #expect(ward.standby(new.key)?.approvedAt == nil)
    #expect(ward.act(new.key, .standby(.rejoin)) == .unknownAccount)
    ward.nominate(200, by: [2])
    #expect(ward.standby(new.key)?.approvedAt == ward.market.height && ward.standby(new.key)?.readySince == nil)
    #expect(ward.act(ward.keys[3], .standby(.nominate(new))) == .standbyDecided)
    #expect(ward.act(new.key, .standby(.rejoin)) == nil)
    #expect(ward.act(new.key, .standby(.rejoin)) == .standbyDecided)
    #expect(ward.act(Market.alice, .standby(.rejoin)) == .unknownStandby)
    #expect(ward.act(ward.keys[0], .standby(.rejoin)) == .unknownStandby)
  }

  @Test func `H7: what does not fit is not nominated`() {
    let ward = Ward()
    func nominate(_ validator: Validator, by place: Int = 0) -> RejectionCode? {
      ward.act(ward.keys[place], .standby(.nominate(validator)))
    }
    #expect(nominate(Chamber.new(200, name: "")) == .badTerms)
    #expect(nominate(Chamber.new(200, name: "v1")) == .validatorConflict)
    #expect(nominate(Chamber.new(200, host: "10.0.0.1")) == .validatorConflict)
    for taken in [ward.keys[1], Market.custodian, PublicKey(words: SystemAccount.insurance.id.words)] {
      var validator = Chamber.new(200)
      validator.key = taken
      #expect(nominate(validator) == .validatorConflict)
    }
    for number in 0..<4 as Range<UInt64> { #expect(nominate(Chamber.new(200 + number)) == nil) }
    #expect(nominate(Chamber.new(204)) == .limitReached)
    #expect(nominate(Chamber.new(204, name: "new 200"), by: 1) == .validatorConflict)
    #expect(nominate(Chamber.new(204), by: 1) == nil)
    // Its first nominator takes it back; else a quorum does.
    #expect(ward.act(ward.keys[0], .standby(.dismiss(key(204)))) == nil && ward.standby(key(204)) != nil)
    #expect(ward.act(ward.keys[0], .standby(.dismiss(key(204)))) == .standbyDecided)
    #expect(ward.act(ward.keys[1], .standby(.dismiss(key(204)))) == nil && ward.standby(key(204)) == nil)
    #expect(ward.act(ward.keys[0], .standby(.dismiss(key(204)))) == .unknownStandby)
    #expect(ward.act(Market.alice, .standby(.dismiss(key(200)))) == .notAuthorized)
  }

  @Test func `H8: without anybody ready nobody leaves, and the present faults stay known`() {
    let ward = Ward()
    ward.nominate(200, by: [0, 1, 2])
    for _ in 0..<3 { ward.epoch(down: [1], reporters: [0, 2, 3], late: [1]) }
    #expect(ward.keys == ward.chamber.validators && ward.house.changes.isEmpty)
    #expect(ward.shown(1) == [.leader, .late, .silent] && ward.faults(1) == [.late, .silent])
    #expect(ward.act(key(200), .standby(.rejoin), down: [1]) == nil)
    ward.epoch(down: [1])
    #expect(ward.house.changes.map(\.record.change) == [.replace(ward.keys[1], by: Chamber.new(200))])
  }

  @Test func `H9: who was put on standby rests, longer each time, and comes back by its own word`() {
    let ward = Ward()
    ward.standBy(200)
    ward.align()
    for (round, rest) in [2, 4, 8].enumerated() {
      let victim = ward.chamber.validators[1]
      let place = ward.keys.firstIndex(of: victim) ?? 0
      ward.epoch(down: [place], reporters: (0..<4).filter { $0 != place }, late: [place])
      ward.attempt(down: [place])
      #expect(!ward.keys.contains(victim))
      #expect(ward.standby(victim)?.removals == UInt32(round + 1) && ward.standby(victim)?.restEpochs == UInt32(rest))
      for left in (1...rest).reversed() {
        #expect(ward.act(victim, .standby(.rejoin)) == .standbyRests, "\(left)")
        ward.align()
      }
      #expect(ward.act(victim, .standby(.rejoin)) == nil)
      ward.align()
      // Somebody else fails, so that it comes back.
      let other = ward.keys.firstIndex { $0 != victim } ?? 0
      let gone = ward.keys[other]
      ward.epoch(down: [other], reporters: (0..<4).filter { $0 != other }, late: [other])
      ward.attempt(down: [other])
      #expect(ward.keys.contains(victim) && !ward.keys.contains(gone))
      // And so that somebody is ready for the next round.
      let rested = Int(ward.standby(gone)?.restEpochs ?? 0)
      for _ in 0..<rested { ward.epoch() }
      #expect(ward.act(gone, .standby(.rejoin)) == nil)
      ward.align()
    }
  }
}
