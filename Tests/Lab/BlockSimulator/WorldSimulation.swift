// Networks with their links, shards and private books, run step by step under faults and adversaries (docs/spec/development/simulation.md).
//
// In each step time advances, the actors read the networks and send transactions, every network makes a block, and the checkers
// see it. The same options always give the same run.

import Books
import Clearing
import Consensus
import Execution
import Governance
import Interchain
import Ledger
import Primitives
import Segments
import Shards
import Sodium

/// A rule, and how it is broken.
typealias InterchainFault = (rule: String, detail: String)

public final class WorldSimulation {
  /// For each stage of settling once the faults have stopped.
  private static let calmStepsMax: Int = 150

  /// A liquidation reaches its last stage within a few rounds.
  static var liquidation: LiquidationParameters {
    var parameters: LiquidationParameters = LiquidationParameters()
    (parameters.bookTurns, parameters.auctionTurns, parameters.lastTurns) = (1, 2, 2)
    parameters.grace = Duration64.second
    return parameters
  }

  private let options: WorldOptions
  private let run: Run
  private let clock: VirtualClock = VirtualClock()
  private let meetings: Meetings
  private var weather: Weather
  private var sites: [Site] = []
  private var markets: [MarketTraffic] = []
  private var custodians: [CustodyTraffic] = []
  private var governors: [Governors] = []
  private var swaps: [SwapTraffic] = []
  private var links: [LinkTraffic] = []
  private var adversaries: [LinkAdversary] = []
  private var withholders: [SurfaceWithholder] = []
  private var shards: [ShardTraffic] = []
  private var books: BookTraffic?
  /// In the order of `allSites`, in a run that winds down.
  private var debts: [DebtChecker] = []
  /// The side of a future that loses if the index gaps.
  private let losingSide: Side
  private var isForging: Bool = false
  private var settlementPrices: Set<Price> = []

  /// Runs the simulation to its end, or to the first step with a violation.
  public static func run(_ options: WorldOptions) -> WorldReport { WorldSimulation(options).play() }

  /// The same, and shows `observer` the blocks of every network and shard from the first step on.
  package static func run(_ options: WorldOptions, observer: @escaping BlockObserver) -> WorldReport {
    let simulation = WorldSimulation(options)
    for site in simulation.allSites { site.network.show(to: observer) }
    return simulation.play()
  }

  // MARK: Setting up

  private init(_ options: WorldOptions) {
    self.options = options
    run = Run(options)
    (meetings, weather) = (Meetings(run: run), Weather(run: run))
    losingSide = run.dice.chance(50) ? .sell : .buy
    for number in 0..<options.networks { found(number) }
    for (a, b) in [(0, 1), (1, 2), (0, 2)] where b < sites.count {
      link(sites[a], sites[b], twice: links.isEmpty && !options.windsDown)
    }
    for (number, shard) in options.shards.enumerated() {
      do {
        shards.append(try ShardTraffic("shard-\(number)", shard, under: sites[0], losingSide: losingSide, run: run))
      } catch { run.violate("SEG-1", "a shard's genesis was refused: \(error)") }
    }
    check()
    books = options.books.map { BookTraffic($0, on: sites[0], run: run) }
    if run.has(.marketChanges) {
      governors = sites.enumerated().map { Governors(on: $1, number: $0, run: run) }
      for site in allSites { NoticeChecker(of: site, run: run).start() }
    }
    for site in sites { ChargeChecker(of: site, run: run).start() }
    for (number, site) in sites.enumerated() where options.withholdsSurfaces {
      withholders.append(SurfaceWithholder(on: site.network, number: number, run: run))
      CarryChecker(of: site, run: run).start()
    }
    guard options.windsDown else { return }
    for site in allSites {
      let isShard = !sites.contains { $0 === site }
      DoubtChecker(of: site, pricedBy: (isShard ? sites[0] : site).network, run: run).start()
      debts.append(DebtChecker(of: site, run: run))
    }
    for (number, site) in sites.enumerated() {
      let ends = links.map(\.checker).filter { $0.route.source === site || $0.route.target === site }
      if !ends.isEmpty { ParcelChecker(of: site, run: run).start() }
      meetings.watch(site, links: ends, swaps: swaps.isEmpty ? nil : swaps[number])
    }
  }

  private func found(_ number: Int) {
    let symbols: [String] = number > 0 && run.dice.chance(50) ? ["ETH", "BTC"] : ["BTC", "ETH"]
    let insurance: Amount = dollars(run.dice.pick([0, 1_000_000]))
    let network = SimulatedNetwork("network-\(number)", clock: clock, traders: 10, symbols: symbols, judge: .ofOpenings)
    {
      $0.market.liquidation = Self.liquidation
      $0.market.liquidation.insurance = insurance
      $0.version = options.firstVersion(of: number)
      if options.books != nil || options.windsDown { furnish(&$0) }
    }
    let site: Site = Site(network, run: run)
    sites.append(site)
    if run.has(.swaps) { swaps.append(SwapTraffic(on: site, run: run)) }
    if options.windsDown { custodians.append(CustodyTraffic(on: site, run: run)) }
    markets.append(MarketTraffic(on: site, losingSide: losingSide, run: run))
  }

  /// What a genesis needs beyond swaps, links and shards.
  private func furnish(_ genesis: inout Genesis) {
    if run.has(.expiries) {
      // The near expiry passes after 36 seconds.
      genesis.market.clockRate = 100
      genesis.market.clockStart += 59 * Duration64.minute
    }
    if run.has(.custody) { genesis.market.custody = CustodyTraffic.terms }
    if run.has(.sealing) { genesis.parameters.append(ParameterValue(.sealing, 1)) }
    let market = SimulatedNetwork.market(of: genesis)
    genesis.market.listings += [market.nearPut, market.otherFuture].map {
      Listing(instrument: $0, tick: SimulatedMarket.tick, lot: 1)
    }
    // The members of books, and the buyer of their pools.
    for rich in [5, 6, 8, 9] { genesis.market.accounts[rich].amount = dollars(4_000_000) }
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

  // MARK: Stages

  private func play() -> WorldReport {
    // Mail from the faulty phase can arrive for eight more steps.
    while run.violations.isEmpty, run.step < options.faultySteps + 9 { step() }
    settle()
    if options.windsDown || books?.hasUnsoldPools == true { expireEverything() }
    if options.windsDown { takeEverythingOut() }
    if run.violations.isEmpty { books?.checkOutcomes() }
    audit()
    if settlementPrices.count > 1 { run.count(.settlementPricesDiffering) }
    for site in allSites { site.network.witness = nil }
    return WorldReport(
      seed: options.seed, violations: run.violations, counts: run.counts, meetings: meetings.found,
      roots: allSites.map(\.network.root))
  }

  /// Makes steps until every system is at rest, and `pending` finds nothing either.
  private func settle(_ pending: () -> [InterchainFault] = { [] }) {
    let last = run.step + Self.calmStepsMax
    while run.violations.isEmpty {
      if run.step >= last, options.windsDown { for link in links { link.writeOffParcels() } }
      let faults = unsettled + pending()
      if faults.isEmpty { return }
      guard run.step >= last else {
        step()
        continue
      }
      for (rule, detail) in faults { run.violate(rule, "at the end, " + detail) }
    }
  }

  /// Skips to the last expiry, which ends every position.
  private func expireEverything() {
    guard run.violations.isEmpty else { return }
    books?.expectDecay()
    let (network, house) = (sites[0].network, sites[0].network.house)
    for market in markets where run.has(.sealing) { market.change(.sealing, to: 0) }
    clock.now += (network.market.future.expiry - house.marketTime(at: clock.now)) / house.genesis.clockRate + 1
    settle {
      (sites + shards.filter { $0.checker.record?.status == .open }.map(\.checker.site)).compactMap { site in
        Holdings.read(site.network.house.market.portfolios).values.allSatisfy(\.lots.isEmpty)
          ? nil : (Promise.exit.rawValue, "positions on \(site.network.name) have not settled")
      }
    }
  }

  /// PROMISE-4: cash leaves the shards, their committees stop and get their bonds back, and everybody withdraws.
  private func takeEverythingOut() {
    settle { shards.compactMap { $0.evacuate() } }
    for (shard, debt) in zip(shards, debts[sites.count...]) where run.violations.isEmpty {
      if shard.checker.record?.status == .open { debt.checkRemainder() }
    }
    for shard in shards { shard.checker.isRetired = true }
    settle()
    let owners = sites[0].network.traders + shards.flatMap(\.committee.members)
    settle {
      if custodians.contains(where: \.awaitsNextDay) { clock.now += Duration64.day }
      return custodians.compactMap { $0.withdrawEverything(of: owners) }
    }
    for debt in debts[..<sites.count] where run.violations.isEmpty { debt.checkRemainder() }
    if run.violations.isEmpty { run.count(.worldsEmptied) }
  }

  // MARK: Steps

  private func step() {
    run.step += 1
    clock.now += stepLength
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
    weather.pass(over: sites, isBatchWaiting: books?.hasLiveBatch ?? false)
    for number in withholders.indices { withholders[number].act() }
    check()
    act()
    for site in allSites { site.advance() }
    check()
    books?.act()
    check()
    if run.step.isMultiple(of: 25) { audit() }
  }

  /// CLOCK-2 holds an expiry for up to 15 minutes, which count only while blocks are at most a minute apart.
  private var stepLength: Timestamp {
    if run.isCalm, sites.contains(where: { $0.network.executor.clearing.settlement.tables.expiryHolds.count > 0 }) {
      run.count(.stepsWithHeldExpiries)
      return 59 * Duration64.second
    }
    return (run.isHurried ? 1_900 : run.dice.number(in: 500...1_000)) * Duration64.millisecond
  }

  private func act() {
    for market in markets { market.act() }
    for (number, quorum) in governors.enumerated() { quorum.act(above: number == 0 ? shards.map(\.checker.site) : []) }
    for custodian in custodians { custodian.act() }
    for swap in swaps { swap.act() }
    for link in links { link.act() }
    for adversary in adversaries {
      if run.sometimes(15) { adversary.attack() }
      if !run.isCalm { adversary.attackWithRetiredKeys() }
      if isForging, adversary.checker.route.source === sites.last, run.sometimes(30) { adversary.forge() }
    }
    for shard in shards { shard.act(beside: shards.first { $0 !== shard }) }
  }

  private func begin(_ incident: Incident) {
    switch incident {
    case .priceGap: begin(.priceMove(percent: losingSide == .sell ? 35 : -35))
    case .priceMove(let percent):
      weather.move(percent: percent)
      if abs(percent) > 5 { books?.venue.hasGapped = true }
    case .outage(let hours):
      clock.now += hours * Duration64.hour
      if run.has(.expiries) || hours > 24 { books?.venue.hasGapped = true }
      run.count(.outages)
    case .rekey(let number):
      sites[number].network.replaceGroupKey()
      for route in links.map(\.checker.route) where route.source === sites[number] {
        guard let pin = route.atTarget?.pin else { continue }
        if !route.source.network.isFollowable(by: pin, on: route.target.network) { run.count(.keysNotFollowed) }
      }
    case .validatorChange(let number):
      sites[number].network.replaceValidator(at: run.dice.number(in: 0...3))
      run.count(.validatorChanges)
    case .handOvers(let number, let count):
      guard sites[number].network.house.rules.retiresGroupKeys else { return }
      for _ in 0..<count { sites[number].network.handOver(seat: run.dice.number(in: 0...3)) }
      run.count(.handOvers)
    case .missedCommittees(let number, let count):
      for _ in 0..<count {
        begin(.validatorChange(network: number))
        begin(.rekey(network: number))
      }
      run.count(.committeesMissed)
    case .relayPause: for shard in shards { shard.committee.relayerDownUntil = run.step + 12 }
    case .resumption(let number):
      check()
      sites[number].resume()
    case .upgrade(let number):
      if sites[number].network.house.protocolVersion < options.lastVersion { sites[number].upgrade() }
    case .forgery: isForging = true
    case .conflict:
      for adversary in adversaries where adversary.checker.route.source === sites.last { adversary.equivocate() }
    }
  }

  // MARK: Checks

  /// Shows the checkers every new block, and compares the books.
  private func check() {
    var isAnyChanged = false
    for site in allSites {
      var isChanged: Bool = false
      site.forEachNewBlock {
        observe($0, on: site)
        isChanged = true
      }
      if isChanged, run.violations.isEmpty { site.books.reconcile(with: site.network, in: run) }
      isAnyChanged = isAnyChanged || isChanged
    }
    for shard in shards where isAnyChanged && run.violations.isEmpty { shard.checker.reconcile() }
  }

  private func observe(_ block: SimulatedBlock, on site: Site) {
    site.books.noteEngineWork(in: block)
    if run.has(.marketChanges) { site.books.noteTreasury(in: block, donor: site.users[0].account) }
    for link in links { link.checker.observe(block, on: site) }
    for shard in shards { shard.checker.observe(block, on: site) }
    let isShard: Bool = site.network.genesis.market.anchor != nil
    for event in block.events {
      switch event.kind {
      case .deposit(let account, let amount, _) where !isShard: site.books.receive(amount, for: account)
      case .expirySettled(site.network.market.future.underlying, _, let price, _, _): settlementPrices.insert(price)
      case .sealOpened: run.count(.batchesOpened)
      case .sealAbandoned: run.count(.batchesAbandoned)
      case .waterfall: run.count(.defaults)
      case .interchain(let event):
        for swap in swaps { swap.observe(event, on: site) }
        for link in links { link.checker.observe(event, in: block.header, on: site) }
        for shard in shards { shard.checker.observe(event, in: block.header, on: site) }
      default: break
      }
    }
    for shard in shards where shard.checker.site === site { shard.committee.follow(block) }
  }

  private var unsettled: [InterchainFault] {
    var faults = swaps.map(\.unsettled)
    faults += links.map(\.unsettled)
    faults += shards.map(\.checker.unsettled)
    faults.append(books?.unsettled)
    for shard in shards.map(\.checker)
    where run.has(.marketChanges) && shard.record?.status == .open && !shard.hasTurned && !shard.isRetired {
      faults.append(NoticeChecker.lag(of: shard.site.network, behind: sites[0].network))
    }
    return faults.compactMap { $0 }
  }

  private func audit() {
    for site in sites + shards.filter({ !$0.checker.isCorrupt }).map(\.checker.site) {
      let flaws = site.network.violations() + [site.network.interchain.home.inconsistency].compactMap { $0 }
      for violation in flaws { run.violate("engine", "\(site.network.name): \(violation)") }
    }
  }
}
