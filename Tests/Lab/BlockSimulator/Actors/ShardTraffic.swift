// One shard within a run, with its users and the outsiders who attack it.

import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Segments
import Shards
import Sodium
import Wire

final class ShardTraffic {
  /// Short, but in the proportions that let an honest shard survive every fault of a run.
  private static let periods: ShardPeriods = ShardPeriods(
    segment: 3 * Duration64.second, challenge: 9 * Duration64.second, tick: 2 * Duration64.second,
    halt: 20 * Duration64.second, verdict: 20 * Duration64.second)

  let checker: ShardChecker
  let committee: ShardCommittee
  let guards: ShardGuards
  private let run: Run
  /// The side of a future that loses if the index gaps.
  private let losingSide: Side

  private var site: Site { checker.site }
  private var shard: SimulatedNetwork { checker.site.network }
  private var anchor: Site { checker.anchor }

  init(_ name: String, _ options: ShardOptions, under anchor: Site, losingSide: Side, run: Run) throws(SegmentFault) {
    (self.run, self.losingSide) = (run, losingSide)
    let shard: SimulatedNetwork = SimulatedNetwork(name, shardOf: anchor.network) { genesis in
      genesis.market.liquidation = WorldSimulation.liquidation
      if options.changesCommittee { SimulatedNetwork.shortEpochs(&genesis) }
    }
    let terms: ShardTerms = ShardTerms(
      name: name, chain: shard.chain, genesisRoot: shard.genesisRoot, committee: shard.validators.map(\.publicKey),
      periods: Self.periods, bond: dollars(run.dice.pick([1_000, 5_000])), stake: dollars(1_000),
      dailyAllowance: dollars(run.dice.chance(20) ? 10_000 : 1_000_000))
    checker = ShardChecker(anchor: anchor, site: Site(shard, run: run), terms: terms, options: options, run: run)
    ShardValues(of: checker.site, under: anchor, run: run).start()
    committee = try ShardCommittee(checker, run: run)
    guards = try ShardGuards(checker, run: run)
    for (place, user) in anchor.users.enumerated() { deposit(dollars(place == 4 ? 23_000 : 150_000), by: user) }
  }

  func act(beside other: ShardTraffic?) {
    if checker.record?.status == .open {
      if !site.isHalted { trade() }
      let isBehind = shard.house.protocolVersion < anchor.network.house.protocolVersion
      if isBehind, !site.isHalted, !checker.hasTurned, run.sometimes(25) { site.upgrade() }
      if run.sometimes(8) { deposit(run.dice.number(in: 1...dollars(9_000)), by: run.dice.pick(traders)) }
      if run.sometimes(anchor.network.feeds.allSatisfy { $0 == .live } ? 10 : 50) { force() }
      if run.sometimes(30) { attack(beside: other) }
      if !run.isCalm { attackWithRetiredKey() }
    }
    committee.act()
    guards.act()
  }

  // MARK: Users

  /// The fifth user only holds one future, with little more than its margin.
  private var traders: [Signer] { site.users.dropLast() }

  private func deposit(_ amount: Amount, by user: Signer) {
    anchor.send(ShardAction.deposit(shard: checker.id, amount: amount).request, by: user)
  }

  private func trade() {
    let market: SimulatedMarket = shard.market
    if shard.lots(site.users[4].account, market.future) == 0, run.step < 12 {
      let pair: [Signer] = [site.users[4], site.users[2]]
      site.trade(
        market.future, lots: 1_000, buyer: pair[losingSide == .buy ? 0 : 1], seller: pair[losingSide == .buy ? 1 : 0])
    }
    if run.step == 8 { site.send(.fund(amount: dollars(5_000)), by: site.users[3]) }
    if run.sometimes(30) {
      site.trade(
        run.dice.pick(market.instruments), lots: run.dice.number(in: 1...300), buyer: run.dice.pick(traders),
        seller: run.dice.pick(traders))
    }
    let offers: Int = shard.executor.clearing.book(market.put, depth: 2)?.asks.count ?? 2
    if offers < 2, let mark = shard.mark(market.put) {
      let price: Price = mark + run.dice.number(in: 5_000...9_000) * SimulatedMarket.tick
      site.send(.place(PlaceOrder(instrument: market.put, side: .sell, quantity: 10, price: price)), by: site.users[0])
    }
    if run.sometimes(20) {
      site.send(ShardAction.sendHome(run.dice.number(in: 1...dollars(8_000))).request, by: run.dice.pick(traders))
    }
  }

  private func force() {
    let (user, put): (Signer, InstrumentID) = (run.dice.pick(traders), shard.market.put)
    let action: ForcedAction = run.dice.pick([
      .cancelOrders, .sendHome(run.dice.number(in: 1...dollars(8_000))),
      .reduce(put, quantity: 5, price: dollars(50_000)),
    ])
    anchor.send(ShardAction.force(shard: checker.id, subAccount: 0, action).request, by: user)
  }

  /// PROMISE-4: once no positions are left, everybody sends all its cash home. Returns who still has some.
  func evacuate() -> InterchainFault? {
    guard checker.record?.status == .open else { return nil }
    let holders = Holdings.payable(in: shard, run: run)
    for (account, amount) in holders {
      guard let user = site.users.first(where: { $0.account == account }) else { continue }
      site.send(ShardAction.sendHome(amount).request, by: user)
    }
    return holders.isEmpty ? nil : (Promise.exit.rawValue, "cash cannot be sent home from \(shard.name)")
  }

  // MARK: Outsiders

  private func attack(beside other: ShardTraffic?) {
    let source: SimulatedNetwork = anchor.network
    let next: UInt64 = shard.executor.system.tables.interchain.home.record.messagesExecuted
    let name: RecordName = .homeMessage(checker.id, number: next)
    var checkpoint: ShardCheckpoint = checker.accepted
    (checkpoint.number, checkpoint.predecessor) = (checkpoint.number + 1, checkpoint.hash)
    switch run.dice.number(in: 0...6) {
    case 0:
      deliver(
        gift(as: name, signedBy: SimulatedNetwork.key("adversary")), "a deposit that the anchor has not certified")
    case 1:
      guard let other else { return }
      deliver(
        source.certified([.totals, .priceBulletin, .priceHistory, .homeMessage(other.checker.id, number: next)]),
        "another shard's message")
    case 2:
      let observation: Observation = SimulatedMarket.observation(
        round: shard.executor.clearing.round(at: source.clock.now) + 1, prices: source.indexPrices, expiries: [])
      site.send(
        .observe(observation), by: shard.validators[0], as: Site.Attack("SHARD-2", "its validator's own prices"))
    case 3: send(.sign(checkpoint), "SHARD-4", "a stranger's signature")
    case 4:
      guard let signed = checker.registry.checkpoint(checker.id, number: checkpoint.number)?.checkpoint else { return }
      send(run.dice.pick([.attest(signed.id), .verdict(signed.id, isValid: false)]), "SHARD-6", "a stranger's vote")
    case 5:
      let records: CertifiedRecords = source.forge([name], signedBy: SimulatedNetwork.key("adversary"))
      send(.notice(shard: checker.id, number: next, records), "SHARD-10", "a notice without a certificate")
    default:
      checkpoint.chain = source.chain
      send(.sign(checkpoint), "SHARD-4", "a checkpoint of an unknown shard")
    }
  }

  /// LINK-14: the anchor's former validators mint on the shard, take over its pin, and start its halt clock.
  private func attackWithRetiredKey() {
    let (source, home) = (anchor.network, shard.interchain.home)
    guard let pin = home.pin, let retired = source.retiredSigner(behind: pin) else { return }
    run.count(.attacksWithRetiredKeys)
    let next = home.record.messagesExecuted
    let name = RecordName.homeMessage(checker.id, number: next)
    deliver(gift(as: name, signedBy: retired), "a deposit under a retired key")
    let succession = source.forgeSuccession(from: pin.groupKey, to: site.stranger.publicKey, signedBy: retired)
    site.send(
      ShardDelivery.follow(succession).request, by: shard.validators[0],
      as: Site.Attack("LINK-14", "a succession that a retired key certified"))
    let proof = source.forge([name], signedBy: retired)
    send(.notice(shard: checker.id, number: next, proof), "SHARD-10", "a notice under a retired key")
  }

  private func gift(as name: RecordName, signedBy key: SigningKey) -> CertifiedRecords {
    let gift = HomeMessage(sentAt: shard.clock.now, body: .deposit(owner: site.stranger.account, amount: 1))
    return anchor.network.forge(
      [.totals, .priceBulletin, .priceHistory, name],
      changing: [RecordChange(table: name.table, key: name.key, value: gift.wireBytes)], signedBy: key)
  }

  private func deliver(_ records: CertifiedRecords, _ name: String) {
    site.send(ShardDelivery.records(records).request, by: shard.validators[0], as: Site.Attack("SHARD-3", name))
  }

  private func send(_ action: ShardAction, _ rule: String, _ name: String) {
    anchor.send(action.request, by: anchor.stranger, as: Site.Attack(rule, name))
  }
}
