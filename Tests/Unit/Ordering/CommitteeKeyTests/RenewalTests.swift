import CommitteeKey
import Ledger
import Primitives
import Sodium
import Testing
import Threshold

@Suite struct RenewalTests {
  let network = KeyNetwork(members: 4, nodes: 6)
  let first: ThresholdKey

  init() throws { first = try #require(network.nextKey()) }

  private func retireFirst() { for node in [0, 2] { network.report(first, by: node) } }

  @Test func aKeyIsRenewedDailyWithoutAGap() {
    network.skip(Duration64.day - Duration64.second)
    #expect(network.schedule.ceremony == nil)
    for _ in 0..<20 {
      network.step()
      #expect(network.schedule.active != nil)
    }
    #expect(network.schedule.active?.generation == 2 && network.schedule.active?.publicKey != first.publicKey)
    #expect(!network.holds(0, first) && network.nodes[0].stored.count == 1)
  }

  @Test func aLostShareIsReportedAndReplaced() throws {
    network.nodes[1].restart(losingFile: true)
    network.run(blocks: 2)
    #expect(network.schedule.active?.lostShares == [2])
    let key = try #require(network.nextKey(within: 4))
    #expect(network.holds(1, key) && key.lostShares.isEmpty)
  }

  @Test func aReportIsResentUntilTheChainHasIt() {
    network.nodes[1].restart(losingFile: true)
    var sent = 0
    for _ in 0..<12 {
      network.step()
      sent += network.reports.count
      network.reports = []
    }
    #expect(sent == 3)
    network.run(blocks: 2)
    #expect(network.schedule.active?.lostShares == [2] && network.reports.isEmpty)
  }

  @Test func aMemberThatWasLeftOutGetsAShareWhenItReturns() throws {
    network.nodes[3].isUp = false
    network.skip(Duration64.day)
    #expect(try #require(network.nextKey()).keys.publicShare(of: 4) == nil)
    network.run(blocks: 50)
    #expect(network.schedule.generation == 2)
    network.nodes[3].isUp = true
    #expect(network.holds(3, try #require(network.nextKey(within: 6))))
  }

  @Test func faultyMembersAloneForceOneRenewalAnHourAndNoRetirement() throws {
    let network = KeyNetwork(members: 7)
    network.nextKey()
    network.blockInterval = Duration64.minute
    var renewals: [Timestamp] = []
    for _ in 0..<200 {
      let key = try #require(network.schedule.active)
      for liar in [0, 1, 1] { network.report(key, by: liar) }
      network.step()
      if network.schedule.generation > key.generation { renewals.append(network.now.time) }
    }
    #expect(renewals.count == 4)
    #expect(zip(renewals, renewals.dropFirst()).allSatisfy { $1 - $0 >= Duration64.hour })
  }

  @Test func thresholdReportsRetireAKeyEvenWithinTheHour() throws {
    network.report(first, by: 0)
    let second = try #require(network.nextKey())
    for node in [0, 2] { network.report(second, by: node) }
    network.step()
    #expect(network.schedule.active == nil && network.tables.published.count == 0)
    #expect(network.nextKey(within: 4)?.generation == 3)
  }

  @Test func aFaultyMemberAndASlowOneDoNotRetireKeysForEver() throws {
    network.nodes[3].delay = 60
    retireFirst()
    for _ in 0..<700 {
      if let key = network.schedule.active { network.report(key, by: 0) }
      network.step()
    }
    let key = try #require(network.schedule.active)
    #expect(key.generation == 5 && network.holds(3, key))
  }

  @Test func aReportCountsOnlyForAMemberThatSignedItInItsOwnLane() {
    let report = LostShareReport(purpose: .sealing, key: first.publicKey, signedBy: network.nodes[0].signer)
    network.reports = [(network.identity(1), report)]
    network.report(first, by: 5)
    network.step()
    #expect(network.schedule.active == first && network.schedule.ceremony == nil)
  }

  enum Ending: CaseIterable { case renewal, retirement, handOver, switchedOff }

  @Test(arguments: Ending.allCases) func aLockedKeyKeepsItsSharesAndTakesReports(ending: Ending) {
    network.lockedKey = first.publicKey
    switch ending {
    case .renewal: network.skip(Duration64.day)
    case .retirement: retireFirst()
    case .handOver: network.members = [4, 3, 2, 1]
    case .switchedOff: network.members = nil
    }
    network.run(blocks: 10)
    #expect(network.schedule.active?.publicKey != first.publicKey)
    #expect((0..<4).allSatisfy { network.holds($0, first) })
    for node in [1, 3] { network.nodes[node].restart(losingFile: true) }
    network.run(blocks: 2)
    #expect(network.reloaded().key(first.publicKey)?.lostShares == (ending == .retirement ? [1, 2, 3, 4] : [2, 4]))
    network.lockedKey = nil
    network.step()
    #expect(network.schedule.key(first.publicKey) == nil && !network.holds(0, first) && !network.holds(2, first))
  }

  @Test func successorsTakeOfficeWithTheirKey() throws {
    network.successors = [1, 2, 3, 4, 5]
    network.run(blocks: 6)
    let upcoming = try #require(network.schedule.upcoming)
    #expect(network.schedule.active == first && network.schedule.ceremony == nil)
    (network.members, network.successors) = (network.successors, nil)
    let key = try #require(network.nextKey(within: 1))
    #expect(key.publicKey == upcoming.publicKey && key.generation == 2)
    #expect((1...5).allSatisfy { network.holds($0, key) && network.nodes[$0].stored.count == 1 })
    #expect(network.nodes[0].stored.isEmpty)
  }

  @Test func aCeremonyGoesOnAcrossTheHandOver() {
    network.successors = [1, 2, 3, 4]
    network.run(blocks: 2)
    (network.members, network.successors) = (network.successors, nil)
    network.step()
    #expect(network.schedule.active == nil)
    #expect(network.nextKey(within: 2)?.keys.epoch == 2)
  }

  @Test(arguments: [2, 6]) func successorsThatNeverTakeOfficeKeepNothing(blocks: Int) {
    network.successors = [1, 2, 3, 4]
    network.run(blocks: blocks)
    network.successors = nil
    network.step()
    #expect(network.schedule.active == first && network.schedule.upcoming == nil && network.schedule.ceremony == nil)
    #expect(network.nodes[4].stored.isEmpty && network.nodes[1].stored.count == 1)
  }

  @Test func aChangeOfAddressNeedsNoKey() {
    network.successors = network.members
    network.run(blocks: 3)
    #expect(network.schedule.ceremony == nil)
  }

  @Test func absentSuccessorsDoNotDelayAMissingKey() {
    network.successors = [2, 3, 4, 5]
    for node in [4, 5] { network.nodes[node].isUp = false }
    network.run(blocks: 400)
    #expect(network.schedule.ceremony?.members == network.committee(network.successors))
    retireFirst()
    #expect(network.nextKey(within: 5)?.members == first.members)
  }

  @Test func switchingOffWipesSharesAndSwitchingOnMakesAnotherKey() throws {
    network.members = nil
    network.step()
    #expect(network.schedule.isIdle && network.tables.published.count == 0)
    #expect(network.nodes[0].file?.withBytes { Array($0) } == [1, 0, 0])
    network.members = [0, 1, 2, 3]
    let key = try #require(network.nextKey())
    #expect(key.generation == 2 && key.publicKey != first.publicKey)
  }

  @Test func replayingOlderBlocksWipesNoNewerSecret() throws {
    let stale = network.schedule
    network.skip(Duration64.day)
    let second = try #require(network.nextKey())
    network.skip(Duration64.day)
    let node = network.nodes[0]
    let stored = node.stored
    node.restart()
    let hasChanged = node.holder.follow(stale, seeds: node.seeds)
    #expect(!hasChanged && node.keeper.committee.labels == stored && stored.count == 2 && network.holds(0, second))
  }
}
