import TestSupport
import CommitteeKey
import Ledger
import Primitives
import Sodium
import Testing
import Threshold

@Suite struct SchedulePropertyTests {
  /// Crashes, lost files, slow lanes, false reports, locks and hand-overs in any order, and then a calm period.
  @Test(arguments: TestVolume.first(3, of: 1...12 as ClosedRange<UInt64>)) func invariantsHoldUnderRandomFaults(
    seed: UInt64
  ) throws {
    var random = SeededRandom(seed: seed)
    let network = KeyNetwork(members: 4, nodes: 6)
    network.blockInterval = 400 * KeyNetwork.millisecond
    var keys: [UInt64: PublicKey] = [:]
    for _ in 0..<200 {
      disturb(network, &random)
      network.step()
      try checkState(of: network)
      if let key = network.schedule.active {
        #expect(keys[key.generation, default: key.publicKey] == key.publicKey)
        keys[key.generation] = key.publicKey
      }
      if random.below(8) == 0 { checkReload(of: network) }
    }
    #expect(Set(keys.values).count == keys.count)
    for node in network.nodes { (node.isUp, node.delay) = (true, 0) }
    network.members = network.members ?? [0, 1, 2, 3]
    network.blockInterval = Duration64.second
    network.run(blocks: 300)
    #expect(network.schedule.active != nil)
    for key in network.schedule.keysInUse {
      for node in network.nodes.indices {
        #expect(network.holds(node, key) || !key.acceptsReport(from: network.identity(node)))
      }
    }
  }

  private func disturb(_ network: KeyNetwork, _ random: inout SeededRandom) {
    let place = Int(random.below(6))
    let node = network.nodes[place]
    switch random.below(40) {
    case 0: node.isUp = false
    case 1...4: node.isUp = true
    case 5, 6: node.restart()
    case 7: node.restart(losingFile: true)
    case 8: node.delay = random.below(12)
    case 9: if let key = network.schedule.active { network.report(key, by: place) }
    case 10, 11: network.lockedKey = network.lockedKey == nil ? network.schedule.active?.publicKey : nil
    case 12: network.successors = Array((0..<6).shuffled(using: &random).prefix(4 + place % 3))
    case 13: if let next = network.successors { (network.members, network.successors) = (next, nil) }
    case 14: if place < 2 { network.members = network.members == nil ? [0, 1, 2, 3] : nil }
    case 15: if place < 3 { network.skip(place == 0 ? Duration64.day : Duration64.hour) }
    default: break
    }
  }

  private func checkState(of network: KeyNetwork) throws {
    let schedule = network.schedule
    #expect(network.tables.published[.sealing] == schedule.active.map { PublishedKey($0) })
    if let key = schedule.active {
      let members = try #require(network.committee(network.members))
      #expect(key.members == members.keys && !key.isLost)
      #expect(key.keys.publicShares.count { $0 != nil } >= members.quorum)
    }
    if let locked = network.lockedKey { #expect(schedule.key(locked) != nil) }
    let needed = (schedule.keysInUse + [schedule.upcoming].compactMap { $0 }).map(\.keys.epoch)
    for label in network.nodes.filter(\.isUp).flatMap(\.stored) where label.ceremony != schedule.ceremony?.number {
      #expect(label.kind == .share && needed.contains(label.ceremony))
    }
  }

  /// The chain goes on with the reloaded schedule.
  private func checkReload(of network: KeyNetwork) {
    let (live, loaded) = (network.schedule, network.reloaded())
    var tables = CommitteeKeyTables()
    var stored: [RecordChange] = []
    tables.store(loaded)
    tables.sealBlock(into: &stored)
    #expect(Set(stored) == Set(network.records.values))
    #expect(loaded.keysInUse == live.keysInUse && loaded.upcoming == live.upcoming)
    #expect(loaded.ceremony?.state.phase == live.ceremony?.state.phase)
    #expect(loaded.ceremony?.state.awaited == live.ceremony?.state.awaited)
    network.schedule = loaded
  }
}
