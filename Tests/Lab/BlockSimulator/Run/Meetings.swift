// Which systems were at work on the same network at the same time, judged by what the network did and not by what was planned.

import Books
import Clearing
import Execution
import Governance
import Interchain
import Ledger
import Primitives
import Shards

final class Meetings {
  /// Two systems meet if they are at work within this many steps of each other.
  private static let reach: Int = 2

  private(set) var found: [WorldSystem: Set<WorldSystem>] = [:]
  private let run: Run

  init(run: Run) { self.run = run }

  /// Follows a network through the steps with faults.
  func watch(_ site: Site, links: [LinkChecker], swaps: SwapTraffic?) {
    var lastSeen: [WorldSystem: Int] = [:]
    var (chain, validators) = (site.network.chain, site.network.house.validators.map(\.key))
    site.watch { [self] block, before in
      guard !run.isCalm else { return }
      let house = site.network.house
      var systems = Self.systems(in: block) + Self.systems(in: site.network, house, after: before.clearing)
      if links.contains(where: { $0.settled < $0.sent.count }) { systems.append(.links) }
      if swaps?.unsettled != nil { systems.append(.swaps) }
      if chain != house.chain { systems.append(.resume) }
      if validators != house.validators.map(\.key) { systems.append(.validatorChanges) }
      (chain, validators) = (house.chain, house.validators.map(\.key))
      for system in systems where lastSeen.updateValue(run.step, forKey: system) != run.step {
        for (other, step) in lastSeen where other != system && run.step - step <= Self.reach {
          found[system, default: []].insert(other)
          found[other, default: []].insert(system)
        }
      }
      if systems.contains(.parameterChanges) { run.count(.parameterChanges) }
    }
  }

  private static func systems(in block: SimulatedBlock) -> [WorldSystem] {
    (block.isWaiting ? [.waitingBlocks] : [])
      + block.events.compactMap {
        switch $0.kind {
        case .sealQueued, .sealOpened, .sealAbandoned: .sealing
        case .expirySettled: .expiries
        case .marketChange: .marketChanges
        case .liquidation(let turn) where turn.equity < turn.maintenance && !turn.account.isPool: .defaults
        default: nil
        }
      }
  }

  private static func systems(in network: SimulatedNetwork, _ house: ClearingHouse, after before: ClearingHouse)
    -> [WorldSystem]
  {
    let books = network.books
    var systems: [WorldSystem] = []
    if house.custody.tables.withdrawals.count > 0 { systems.append(.custody) }
    if !network.interchain.shards.directory.active.isEmpty { systems.append(.shards) }
    if books.numbers.contains(where: { books.book($0)?.seats.isEmpty == false }) { systems.append(.books) }
    if house.protocolVersion != before.protocolVersion {
      systems.append(.upgrade)
    } else if Parameter.allCases.contains(where: { house.parameter($0) != before.parameter($0) }) {
      systems.append(.parameterChanges)
    }
    for underlying in network.feeds.indices {
      guard let feed = house.market.oracle.tables.feeds[FeedKey(UnderlyingID(underlying))] else { continue }
      if network.feeders.falsePrices.contains(feed.price) { systems.append(.disputedPrices) }
      if network.feeds[underlying] == .down, house.timestamp - feed.time > Limits.freshFor {
        systems.append(.stalePrices)
      }
    }
    return systems
  }
}
