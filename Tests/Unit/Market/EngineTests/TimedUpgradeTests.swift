// Upgrades that are scheduled for a time: rules UPGRADE-1 to UPGRADE-3.

import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct TimedUpgradeTests {
  private static let next: ProtocolVersion = newestProtocolVersion + 1
  /// With four validators.
  private static let notice: Height = 10

  private let chamber: Chamber = Chamber()
  private var market: Market { chamber.market }

  private func upgrade(after span: Timestamp, to version: ProtocolVersion = next) -> ValidatorChange {
    .timedUpgrade(TimedUpgrade(version: version, time: market.time + span))
  }

  private func declare(_ version: ProtocolVersion = next, by places: Int...) {
    for place in places { #expect(market.act(chamber.validators[place], .declareVersion(version)).rejection == nil) }
  }

  private func pass(blocks: Height) { for _ in 0..<blocks { market.block([]) } }

  /// Schedules an upgrade for which three validators are ready, and makes the blocks up to the one in which it falls due.
  private func makeDue() {
    chamber.agree(upgrade(after: Duration64.hour), 1)
    market.time += Duration64.hour
    declare(by: 0, 1, 2)
  }

  @Test func `UPGRADE-1: an upgrade names the next version and a time to come, and no height`() {
    #expect(chamber.propose(.upgrade(Upgrade(version: Self.next, from: 1_000))) == .badUpgrade)
    #expect(chamber.propose(upgrade(after: 0)) == .badUpgrade)
    #expect(chamber.propose(upgrade(after: Duration64.hour, to: Self.next + 1)) == .badUpgrade)
    #expect(chamber.propose(.timedUpgrade(TimedUpgrade(version: Self.next, time: .min))) == .badUpgrade)
    #expect(chamber.propose(.timedUpgrade(TimedUpgrade(version: Self.next, time: .max))) == nil)
  }

  @Test func `VER-2: version 6 decodes none of the new actions`() {
    let actions: [Action] = [
      .proposeChange(upgrade(after: 1)), .declareVersion(7), .standby(.withdrawVote(chamber.validators[0])),
    ]
    for action in actions {
      #expect((try? WireReader.decode(Action.self, from: action.wireBytes)) == action)
      #expect((try? WireReader.decode(Action.self, from: action.wireBytes, rules: ProtocolRules(version: 6))) == nil)
    }
  }

  @Test func `UPGRADE-1: no number of blocks brings an upgrade forward`() {
    chamber.agree(upgrade(after: Duration64.hour), 1)
    market.time += Duration64.hour - 1
    declare(by: 0, 1, 2, 3)
    pass(blocks: 100)
    #expect(market.house.upgrade == nil && market.house.neededProtocolVersion == Self.next)
    market.time += 1
    pass(blocks: 1)
    #expect(market.house.upgrade == Upgrade(version: Self.next, from: market.height + Self.notice))
    pass(blocks: Self.notice - 1)
    #expect(market.house.protocolVersion == newestProtocolVersion && market.house.nextProtocolVersion == Self.next)
    market.house = restarted(&market.house)
    pass(blocks: 1)
    #expect(market.house.protocolVersion == Self.next && market.house.changes.isEmpty && market.house.upgrade == nil)
  }

  @Test func `UPGRADE-3: an upgrade whose time has come waits for a quorum`() {
    chamber.agree(upgrade(after: Duration64.hour), 1)
    market.time += 30 * Duration64.day
    declare(by: 0, 1)
    pass(blocks: 2 * Self.notice)
    #expect(market.house.upgrade == nil && market.house.timedUpgrade != nil)
    declare(Self.next + 1, by: 3)
    pass(blocks: Self.notice)
    #expect(market.house.protocolVersion == Self.next)
  }

  @Test func `UPGRADE-3: a validator that has died since its declaration completes no quorum`() {
    declare(by: 0, 1, 2)
    chamber.agree(upgrade(after: Duration64.hour), 1)
    market.time += Duration64.hour
    declare(by: 0, 1)
    pass(blocks: 2 * Self.notice)
    #expect(market.house.awaitsDeclarations)
    #expect(chamber.keys.map { market.house.isReady($0, for: Self.next) } == [true, true, false, false])
    declare(by: 3)
    // The last blocks may come slowly.
    market.time += Duration64.minute
    pass(blocks: Self.notice)
    #expect(market.house.protocolVersion == Self.next)
  }

  @Test func `UPGRADE-2: a rollback in the last block calls the activation off`() {
    makeDue()
    pass(blocks: Self.notice - 2)
    declare(newestProtocolVersion, by: 2)
    #expect(market.house.upgrade == nil && market.house.nextProtocolVersion == newestProtocolVersion)
    declare(by: 2)
    #expect(market.house.upgrade?.from == market.height + Self.notice)
  }

  @Test func `UPGRADE-2: only a present validator's identity key declares`() {
    #expect(chamber.propose(.operatorKey(key(500), of: chamber.validators[0])) == nil)
    for stranger in [key(500), Market.alice] {
      #expect(market.act(stranger, .declareVersion(Self.next)).rejection == .notAuthorized)
    }
    declare(by: 0)
    #expect(chamber.keys.map(market.house.declaredVersion) == [8, 7, 7, 7])
  }

  @Test func `UPGRADE-3: the set that is about to take over must be ready too`() {
    makeDue()
    chamber.agree(.replace(chamber.validators[0], by: Chamber.new(200)), by: 1, 2)
    chamber.block([.scheduleNext])
    #expect(market.house.upgrade == nil)
    chamber.block([.adopt])
    pass(blocks: 2 * Self.notice)
    #expect(market.house.protocolVersion == newestProtocolVersion)
    #expect(market.house.declaredVersion(of: chamber.validators[0]) == newestProtocolVersion)
    #expect(market.act(key(200), .declareVersion(Self.next)).rejection == nil)
    #expect(market.house.upgrade != nil)
  }

  @Test(arguments: [true, false]) func `V11 V13: an upgrade that is due can be withdrawn or put off`(isWithdrawn: Bool)
  {
    makeDue()
    if isWithdrawn {
      #expect(market.act(chamber.validators[0], .withdrawChange(1)).rejection == nil)
    } else {
      chamber.agree(upgrade(after: Duration64.hour), by: 3, 2)
    }
    pass(blocks: 2 * Self.notice)
    #expect(market.house.protocolVersion == newestProtocolVersion && chamber.record(1) == nil)
  }

  @Test func `V12: an upgrade lapses when half of its notice has passed`() {
    #expect(chamber.propose(upgrade(after: 2 * Duration64.hour)) == nil)
    market.time += Duration64.hour - Duration64.second
    #expect(chamber.approve(1, by: [1]) == [nil])
    market.time += Duration64.second
    #expect(chamber.approve(1, by: [2]) == [.unknownChange])
    #expect(chamber.outcome(of: 1) == .dropped(.lapsed))
  }
}
