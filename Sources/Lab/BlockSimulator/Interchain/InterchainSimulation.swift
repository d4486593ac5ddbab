// Several networks and their shards, run step by step under faults and adversaries (docs/spec/simulation.md).
//
// In each step time advances, the actors read the networks and send transactions, every network makes a block, and the checkers
// see it. The same options always give the same run.

import Clearing
import Consensus
import Execution
import Interchain
import Primitives
import Segments
import Sodium

/// A rule, and how it is broken.
typealias InterchainFault = (rule: String, detail: String)

public final class InterchainSimulation {
  /// For everything to settle once the faults have stopped.
  private static let calmStepsMax: Int = 150

  /// A liquidation reaches its last stage within a few rounds.
  static var liquidation: LiquidationParameters {
    var parameters: LiquidationParameters = LiquidationParameters()
    (parameters.bookTurns, parameters.auctionTurns, parameters.lastTurns) = (1, 2, 2)
    parameters.grace = Duration64.second
    return parameters
  }

  private let options: InterchainOptions
  private let run: Run
  private let clock: VirtualClock = VirtualClock()
  private var sites: [Site] = []
  private var swaps: [SwapTraffic] = []
  private var links: [LinkTraffic] = []
  private var adversaries: [LinkAdversary] = []
  private var shards: [ShardTraffic] = []
  private var index: Price = dollars(100_000)
  private let gapsUpwards: Bool
  private var isForging: Bool = false
  private var settlementPrices: Set<Price> = []

  /// Runs the simulation to its end, or to the first step with a violation.
  public static func run(_ options: InterchainOptions) -> InterchainReport { InterchainSimulation(options).play() }

  // MARK: Setting up

  private init(_ options: InterchainOptions) {
    self.options = options
    run = Run(seed: options.seed)
    gapsUpwards = run.dice.chance(50)
    for number in 0..<options.networks { found(number) }
    for (a, b) in [(0, 1), (1, 2), (0, 2)] where b < sites.count { link(sites[a], sites[b], twice: links.isEmpty) }
    for (number, shard) in options.shards.enumerated() {
      do {
        let losingSide: Side = gapsUpwards ? .sell : .buy
        shards.append(try ShardTraffic("shard-\(number)", shard, under: sites[0], losingSide: losingSide, run: run))
      } catch { run.violate("SEG-1", "a shard's genesis was refused: \(error)") }
    }
    check()
  }

  private func found(_ number: Int) {
    let symbols: [String] = number > 0 && run.dice.chance(50) ? ["ETH", "BTC"] : ["BTC", "ETH"]
    let insurance: Amount = dollars(run.dice.pick([0, 1_000_000]))
    let network: SimulatedNetwork = SimulatedNetwork("network-\(number)", clock: clock, traders: 10, symbols: symbols) {
      $0.market.liquidation = Self.liquidation
      $0.market.liquidation.insurance = insurance
      if options.incidents.contains(where: { $0.incident == .upgrade(network: number) }) { $0.version -= 1 }
    }
    let site: Site = Site(network, run: run)
    sites.append(site)
    swaps.append(SwapTraffic(on: site, run: run))
    if run.dice.chance(50) { site.send(.backstop(limit: dollars(500_000)), by: site.backstop) }
    for instrument in network.market.instruments {
      site.trade(instrument, lots: 800, buyer: run.dice.pick(site.users), seller: run.dice.pick(site.users))
    }
  }

  /// A second link between the same networks gives packets that can be misaddressed.
  private func link(_ a: Site, _ b: Site, twice: Bool) {
    let pairs: [[LinkTraffic]] = a.sponsors.prefix(twice ? 2 : 1).map {
      LinkTraffic.open(between: a, and: b, sponsor: $0, number: SubAccountNumber(links.count + 1), run: run)
    }
    for (place, pair) in pairs.enumerated() {
      links += pair
      for way in 0..<2 {
        let sibling: LinkChecker? = twice ? pairs[1 - place][way].checker : nil
        adversaries.append(
          LinkAdversary(checker: pair[way].checker, reverse: pair[1 - way].checker, sibling: sibling, run: run))
      }
    }
  }

  private var allSites: [Site] { sites + shards.map(\.checker.site) }

  // MARK: Steps

  private func play() -> InterchainReport {
    // Mail from the faulty phase can arrive for eight more steps.
    let (first, last): (Int, Int) = (
      InterchainOptions.faultySteps + 9, InterchainOptions.faultySteps + Self.calmStepsMax
    )
    while run.violations.isEmpty, run.step < first || run.step < last && !unsettled.isEmpty {
      run.step += 1
      step()
    }
    if run.violations.isEmpty { for (rule, detail) in unsettled { run.violate(rule, "at the end, " + detail) } }
    audit()
    if settlementPrices.count > 1 { run.count(.settlementPricesDiffering) }
    return InterchainReport(
      seed: options.seed, violations: run.violations, counts: run.counts, roots: allSites.map(\.network.root))
  }

  private func step() {
    clock.now += run.dice.number(in: 500...1_000) * Duration64.millisecond
    for (step, incident) in options.incidents {
      if step == run.step { begin(incident) }
      if step == run.step + 2, [.priceGap, .outage(hours: 3)].contains(incident) {
        for link in links { link.prepareForIncident() }
      }
    }
    if shards.contains(where: \.guards.isInDispute), run.dice.chance(4) {
      begin(.validatorChange(network: 0))
      run.count(.validatorChangesInDisputes)
    }
    movePrices()
    check()
    act()
    for site in allSites { site.advance() }
    check()
    if run.step.isMultiple(of: 25) { audit() }
  }

  private func act() {
    for site in sites where run.sometimes(15) {
      site.trade(
        run.dice.pick(site.network.market.instruments), lots: run.dice.number(in: 1...500),
        buyer: run.dice.pick(site.users), seller: run.dice.pick(site.users))
    }
    for swap in swaps { swap.act() }
    for link in links { link.act() }
    for adversary in adversaries {
      if run.sometimes(15) { adversary.attack() }
      if isForging, adversary.checker.route.source === sites.last, run.sometimes(30) { adversary.forge() }
    }
    for shard in shards { shard.act(beside: shards.first { $0 !== shard }) }
  }

  /// The networks' indices stay 20 USD apart, and so do their settlement prices.
  private func movePrices() {
    index += run.dice.number(in: -100...100) * dollars(1)
    for (number, site) in sites.enumerated() {
      site.network.indexPrices[Int(site.network.market.future.underlying)] = index + dollars(20 * Int64(number))
    }
  }

  private func begin(_ incident: Incident) {
    switch incident {
    case .priceGap: index = index / 100 * (gapsUpwards ? 135 : 65)
    case .outage(let hours):
      clock.now += hours * Duration64.hour
      run.count(.outages)
    case .rekey(let number):
      sites[number].network.replaceGroupKey()
      for route in links.map(\.checker.route) where route.source === sites[number] {
        if let pin = route.atTarget?.pin, !route.source.network.isFollowable(by: pin) { run.count(.keysNotFollowed) }
      }
    case .validatorChange(let number):
      sites[number].network.replaceValidator(at: run.dice.number(in: 0...3))
      run.count(.validatorChanges)
    case .resumption(let number):
      check()
      sites[number].network.resume()
      run.count(.resumptions)
    case .upgrade(let number): sites[number].upgrade()
    case .forgery: isForging = true
    case .conflict:
      for adversary in adversaries where adversary.checker.route.source === sites.last { adversary.equivocate() }
    }
  }

  // MARK: Checks

  /// Shows the checkers every new block, and compares the books.
  private func check() {
    for site in allSites {
      var isChanged: Bool = false
      site.forEachNewBlock {
        observe($0, on: site)
        isChanged = true
      }
      if isChanged, run.violations.isEmpty { site.books.reconcile(with: site.network, in: run) }
    }
    for shard in shards where run.violations.isEmpty { shard.checker.reconcile() }
  }

  private func observe(_ block: SimulatedBlock, on site: Site) {
    site.books.noteEngineWork(in: block)
    for link in links { link.checker.observe(block, on: site) }
    for shard in shards { shard.checker.observe(block, on: site) }
    let isShard: Bool = site.network.genesis.market.anchor != nil
    for event in block.events {
      switch event.kind {
      case .deposit(let account, let amount, _) where !isShard: site.books.receive(amount, for: account)
      case .expirySettled(_, _, let price, _, _): settlementPrices.insert(price)
      case .interchain(let event):
        for swap in swaps { swap.observe(event, on: site) }
        for link in links { link.checker.observe(event, in: block.header, on: site) }
        for shard in shards { shard.checker.observe(event, in: block.header, on: site) }
      default: break
      }
    }
    for shard in shards where shard.checker.site === site { shard.committee.follow(block) }
  }

  private func audit() {
    for site in sites + shards.filter({ !$0.checker.isCorrupt }).map(\.checker.site) {
      for violation in site.network.violations() { run.violate("engine", "\(site.network.name): \(violation)") }
    }
  }

  private var unsettled: [InterchainFault] {
    swaps.compactMap(\.unsettled) + links.compactMap(\.unsettled) + shards.compactMap(\.checker.unsettled)
  }
}
