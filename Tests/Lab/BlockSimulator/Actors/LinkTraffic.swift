// The honest parties of one direction of a link: senders, recipients, the sponsor and a relayer.

import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Sodium
import Threshold

final class LinkTraffic {
  let checker: LinkChecker
  private let route: Route
  private let run: Run
  private var relayerDownUntil: Int = 0
  /// The target's record as the relayer last read it.
  private var lastRead: Link?
  private var writtenOff: Set<AccountID> = []

  private init(_ route: Route, run: Run) {
    self.route = route
    self.run = run
    checker = LinkChecker(route, run: run)
  }

  /// Opens a link on both networks, and returns its two directions. `number` is the sponsor's sub-account for it.
  static func open(between a: Site, and b: Site, sponsor: Signer, number: SubAccountNumber, run: Run) -> [LinkTraffic] {
    let account: AccountID = AccountID(subAccount: number, of: sponsor.account)
    let limits: [Amount] = [dollars(60_000), dollars(400_000), dollars(3_000_000)]
    let terms: LinkTerms = LinkTerms(
      outbound: run.dice.pick(Array(limits[1...])), inbound: run.dice.pick(limits),
      feeRate: run.dice.pick([0, 333, 10_000]))
    let ends: [LinkEnd] = [a, b].map {
      LinkEnd(chain: $0.network.chain, groupKey: $0.network.groupKey, account: account)
    }
    for (site, peer) in zip([a, b], ends.reversed()) {
      site.network.submit(.openSubAccount(number), by: sponsor)
      site.network.send(LinkAction.open(account: account, peer: peer, terms: terms).request, by: sponsor)
      site.network.fund(account, dollars(run.dice.chance(10) ? 30_000 : 2_000_000))
    }
    return [(a, b), (b, a)].map {
      LinkTraffic(
        Route(
          id: ends[0].linkID(to: ends[1]), source: $0, target: $1, sponsor: sponsor, account: account, terms: terms),
        run: run)
    }
  }

  func act() {
    checker.expectsStalls = route.source.network.house.rules.provesMissedCommittees
    if run.sometimes(14) { sendCash() }
    if run.sometimes(10) { sendPositions() }
    if run.sometimes(2) { killRelayer(for: run.dice.number(in: 1...10)) }
    if run.step >= relayerDownUntil, !route.target.isHalted { relay() }
    confirmKey()
    if run.sometimes(1) || run.isCalm && isStranded { concede() }
    if run.isCalm || run.sometimes(10) { collectParcels() }
  }

  /// Leaves a parcel in transit for the next steps.
  func prepareForIncident() {
    sendPositions()
    if run.dice.chance(50) { killRelayer(for: 12) }
  }

  // MARK: Senders

  private func sendCash() {
    let recipient: AccountID =
      run.dice.chance(5) ? AccountID(words: (9, 9, 9, 9)) : run.dice.pick(route.target.users).account
    send(
      run.dice.number(in: 1...dollars(run.dice.pick([100, 40_000]))), [], by: run.dice.pick(route.source.users),
      to: recipient)
  }

  private func sendPositions() {
    let network: SimulatedNetwork = route.source.network
    let (sender, recipient): (Signer, Signer) = (run.dice.pick(route.source.users), run.dice.pick(route.target.users))
    let held: [InstrumentID] = network.market.instruments.filter { network.lots(sender.account, $0) != 0 }
    guard !held.isEmpty else { return }
    let positions: [MovedPosition] = Set([run.dice.pick(held), run.dice.pick(held)]).sorted().map {
      let lots: Quantity = network.lots(sender.account, $0)
      return MovedPosition(instrument: $0, quantity: lots.signum() * run.dice.number(in: 1...min(500, abs(lots))))
    }
    // A little more than 125 % of a future's margin, so that a price gap liquidates the parcel.
    let notional: Amount = positions.reduce(0) { $0 + abs($1.quantity) } * (network.indexPrices.max() ?? 0) / 1_000
    if run.dice.chance(85) {
      let terms: LinkAcceptance = LinkAcceptance(
        link: route.id, sender: sender.account, positions: route.translate(positions),
        netCashMin: run.dice.chance(10) ? notional : -2 * notional, until: network.clock.now + Duration64.minute)
      checker.acceptances.append((recipient.account, terms))
      route.target.send(LinkAction.accept(terms).request, by: recipient)
    }
    send(notional / 100 * run.dice.number(in: 25...32), positions, by: sender, to: recipient.account)
  }

  private func send(_ amount: Amount, _ positions: [MovedPosition], by sender: Signer, to recipient: AccountID) {
    guard let pin = route.atSource?.pin else { return }
    let transfer: LinkTransfer = LinkTransfer(
      link: route.id, peerChain: pin.chain, peerKey: pin.groupKey, recipient: recipient, amount: amount,
      positions: positions, lifetime: run.dice.pick([1, 5, 60, 60]) * Duration64.second, feeMax: dollars(10_000))
    route.source.send(LinkAction.send(transfer).request, by: sender)
  }

  // MARK: The relayer

  private func killRelayer(for steps: Int) {
    relayerDownUntil = run.step + steps
    lastRead = nil
    run.count(.relayersKilled)
  }

  private func relay() {
    if lastRead == nil || !run.sometimes(10) { lastRead = route.atTarget }
    guard let link = lastRead else { return }
    let source: SimulatedNetwork = route.source.network
    // Its node may be a block behind.
    let height: Height? = run.sometimes(5) && source.blocks.count > 1 ? source.height - 1 : nil
    var round: RelayRound = RelayRound(link: route.id, recordAtTarget: link, under: route.target.network.house.rules)
    while let names = round.wanted { round.receive(source.certified(names, at: height)) }
    if let proof = source.committeeProof(round.wantedProof, for: route.target.network) { round.receive(proof) }
    switch round.outcome {
    case .submit(let action):
      route.target.relay(action.request, by: route.target.stranger)
      if case .catchUp = action { run.count(.committeesProven) }
      if case .relay = action { return }
      relayerDownUntil = run.step + 3
    case .idle: break
    case .blocked: relayerDownUntil = run.step + 10
    }
  }

  // MARK: The sponsor

  /// LINK-11
  private func confirmKey() {
    guard let link = route.atSource, link.pin.generation > 0 else { return }
    let allowances: LinkAllowances = link.allowances(at: route.source.network.clock.now)
    guard allowances.outbound.perDay == 0, allowances.raise == nil else { return }
    route.source.send(
      LinkAction.limit(route.id, terms: route.terms, peerKey: link.pin.groupKey).request, by: route.sponsor)
  }

  private func concede() {
    for number in checker.settled..<checker.sent.count where checker.sent[number].winner == nil {
      let sender: Signer? = route.source.users.first { $0.account == checker.sent[number].packet.sender }
      route.source.send(
        LinkAction.concede(route.id, number: UInt64(number)).request,
        by: run.dice.pick([sender ?? route.sponsor, route.sponsor]))
    }
  }

  private var parcels: [(account: AccountID, parcel: Parcel)] {
    route.source.network.executor.system.tables.interchain.links.parcels.filter { $0.parcel.link == route.id }
  }

  private func collectParcels() {
    for (account, parcel) in parcels {
      guard let owner = parcel.owner else { continue }
      let signer: Signer = route.source.users.first { $0.account == owner } ?? route.sponsor
      let request = LinkAction.collect(parcel: account).request
      let record = route.source.network.house.market.portfolios.tables.accounts[AccountKey(signer.account)]
      guard run.isCalm, let record, record.cash < 0 || record.marginCall else {
        route.source.send(request, by: signer)
        continue
      }
      // An account in debt or in a margin call takes no parcel.
      route.source.send(.openSubAccount(9), by: signer)
      route.source.send(.port(request), by: signer, account: AccountID(subAccount: 9, of: signer.account))
    }
  }

  // MARK: The end

  /// Whether the specification leaves concession as the only way to settle.
  private var isStranded: Bool {
    guard let there = route.atTarget, let here = route.atSource else { return false }
    // A packet that a forged answer has settled is gone, and no later one can be delivered.
    return here.state == .conflicted || there.received < here.settled
      || !route.source.network.isFollowable(by: there.pin, on: route.target.network)
      || !route.target.network.isFollowable(by: here.pin, on: route.source.network)
  }

  /// Stops waiting for parcels that hold only a debt which the funds cannot pay. P3 bars collection, and `DebtChecker` bounds it.
  func writeOffParcels() {
    let house = route.source.network.house
    guard DebtChecker.funds(in: house) == 0 else { return }
    let holdings = Holdings.read(house.market.portfolios)
    for (account, _) in parcels {
      guard let held = holdings[account], held.lots.isEmpty, held.cash < 0 else { continue }
      if writtenOff.insert(account).inserted { run.count(Excuse.parcelLeftInDebt) }
    }
  }

  var unsettled: InterchainFault? {
    if checker.sent.contains(where: { $0.winner == nil }) || checker.settled < checker.sent.count && !isStranded {
      return ("LINK-4", "packet \(checker.settled) from \(route.source.network.name) is not settled")
    }
    let holdings: [AccountID: Holdings] = Holdings.read(route.source.network.executor.clearing.market.portfolios)
    let isCollected = parcels.allSatisfy { account, parcel in
      guard holdings[account] != Holdings(), !writtenOff.contains(account) else { return true }
      // An owner may lack the margin to take positions. It gets their cash after the last expiry.
      guard run.options.windsDown, holdings[account]?.lots.isEmpty == false, let owner = parcel.owner else {
        return false
      }
      var house = route.source.network.house
      let excess = [owner, account].map { house.account($0)?.margin.excess ?? 0 }
      // `ParcelChecker` holds each refusal to the margin that is missing.
      if house.market.portfolios.tables.accounts[AccountKey(owner)]?.marginCall == true { return true }
      guard excess[0] + excess[1] < 0 else { return false }
      run.count(Excuse.parcelLeftToExpiry)
      return true
    }
    return isCollected ? nil : ("LINK-7", "a parcel cannot be collected")
  }
}
