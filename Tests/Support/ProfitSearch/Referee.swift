// Follows every account through a block's events, and checks the promises.

import Audits
import Clearing
import Primitives

struct Referee {
  /// From an account's first debt until it has left liquidation.
  private struct Default {
    var debt: Amount = 0
    var closingCost: Amount = 0
    var paidByOthers: Amount = 0
    /// A hundredth of its margin, which closing it may cost, however small the debt (STOP-11).
    var leastLimit: Amount = 0
  }

  /// Goes before a block's takers. Its event shows that the house's turns are over.
  static var divider: Command {
    Command(role: Role.authority, [.transfer(to: AccountID(Role.validators[0]), amount: 1)])
  }

  var card: Scorecard
  private(set) var prices: Prices
  private var change: Change
  private var steps: StepGains
  private var defaults: [Default] = Array(forEachParty: Default())
  private var allowances: [Amount]
  /// Whether all of an account's prices were usable in the last round.
  private var wasPriced: [Bool] = Array(forEachParty: true)
  /// Accounts that another's tear-up or debt has reached in this block, and those of them that were sound before it.
  private var torn: Set<Party> = []
  private var victims: Set<Party> = []
  /// Those that were reached in an earlier block, and whose cure is still waiting.
  private var waitingVictims: Set<Party> = []
  /// What each account's repairs, and its cures as a victim, have cost it in the whole run.
  private var repairCosts: [Party: Amount] = [:]
  /// Those that were not sound, even if the first leg of a tear-up made them so.
  private var unsound: Set<Party> = []
  /// Accounts that a tear-up has ever taken from sound to below their maintenance margin.
  private var lostHedge: Set<Party> = []
  /// What each account held when this block's latest cure of it began.
  private var cured: [Party: Holdings] = [:]
  /// What that cure has paid in slippage so far.
  private var slippage: [Party: Amount] = [:]
  /// The account whose cure the house has announced last, until it begins another turn.
  private var curing: AccountID?
  /// The orders of the triggers that have fired. A market stop trades again in later blocks without another announcement.
  private var firedStops: Set<OrderID> = []
  private var measures: MeasureWatch = MeasureWatch()
  private var hedges: HedgeWatch
  private var debts: DebtWatch
  private var carry: CarryWatch = CarryWatch()
  private var smiles: SmileWatch = SmileWatch()
  /// The exposure that `Narrowing.otherSide` has excused in the whole run.
  private var leaked: Amount = 0
  /// Who got a refund in the latest event.
  private var refunded: Party?
  private var funding: [Amount] = Party.all.map(\.capital)
  private var othersPaid: Amount = 0

  var holdings: [Holdings] { change.after }

  init(_ venue: Venue) {
    card = Scorecard()
    prices = Prices(venue)
    hedges = HedgeWatch(prices)
    debts = DebtWatch(venue)
    change = Change(from: Party.all.map { Holdings(of: $0, in: venue) })
    steps = StepGains(prices)
    allowances = Self.allowances(venue)
  }

  private static func allowances(_ venue: Venue) -> [Amount] {
    venue.read { $0.gapExposures().map(\.allowance) }
  }

  /// `auctioned` are the accounts that the block's transactions bid for.
  mutating func follow(_ events: [Event], auctioned: [AccountID], in venue: Venue) {
    let published = Self.allowances(venue)
    allowances = zip(allowances, published).map(max)
    // Prices also grow stale in a block that brings none.
    if venue.time > prices.time, !events.contains(where: \.kind.isPrice) { prices = Prices(venue) }
    var (hasPrices, isTearingUp) = (false, false)
    for (index, event) in events.enumerated() {
      func begin(_ forced: AccountID? = nil) {
        endChange(next: forced.flatMap(Party.init), later: events[index...], venue)
      }
      // A refund comes after a turn, so it could not have paid for an order in place of that turn's tear-up (CHARGE-8).
      if change.isTearUp, case .transfer(SystemAccount.insurance.id, _, _) = event.kind { begin() }
      if bookRefund(event.kind) { continue }
      switch event.kind {
      case _ where event.kind.isPrice:
        if hasPrices { break }
        begin()
        step(to: Prices(venue), venue)
        hasPrices = true
      case .liquidation(let turn):
        begin(turn.account)
        isTearingUp = turn.stage == .tearUp
        let isPartOfCure = isTearingUp && curing == turn.account && !Self.beginsWithFill(events[index...])
        if !isPartOfCure { curing = turn.stage == .backstop ? turn.account : nil }
        change.isRepair = isTearingUp && curing == nil
        if turn.stage == .backstop, let party = Party(turn.account) { beginCure(of: party) }
        // A closed book's pool is sold whether or not it has lost a hedge.
        if turn.account == Party.pool.id, turn.stage == .book || turn.stage == .auction { victims.remove(.pool) }
      case .liquidationEnded(let account) where account == curing: curing = nil
      case .positionMoved(let from, _, _, _, _, _) where from != change.forced?.id:
        isTearingUp = false
        if auctioned.contains(from) { begin(from) } else if change.forced != nil { begin() }
      case .positionMoved(let from, _, let contract, _, _, _) where isTearingUp && change.torn != contract:
        begin(from)
        change.torn = contract
      case .trade(let trade) where trade.taker == change.forced?.id && !firedStops.contains(trade.takerOrder):
        if change.isTearUp { begin(trade.taker) }
      case .transfer(let from, let to, _) where from == change.forced?.id || to == change.forced?.id: break
      case .trade, .transfer, .comboTrade, .negotiatedTrade, .triggerFired: if change.forced != nil { begin() }
      default: break
      }
      book(event.kind)
      debts.follow(event.kind, in: venue)
      if !isTearingUp, let party = change.forced, prices.holdsCarriedOption(holdings[party]) {
        let unsure = steps.unsureGain(of: party, holdings[party], prices)
        carry.observe(party, holdings[party], unsure: unsure, isCollateralised: venue.isCollateralised(party), prices)
      }
    }
    endChange(next: nil, later: [], venue)
    endBlock(venue, hasPrices: hasPrices)
    // Events tell the entry values of futures only up to rounding.
    for party in Party.all where venue.isCollateralised(party) {
      change.after[party].entries = Holdings(of: party, in: venue).entries
    }
    measures.follow(events, prices, in: venue, card)
    allowances = published
  }

  mutating func finish(_ venue: Venue) {
    for fault in venue.house.checkInvariants() { card.breach("INV-\(fault.invariant)", fault.detail) }
    for party in Party.all where holdings[party] != Holdings(of: party, in: venue) {
      card.breach("the events do not explain an account", "\(party)")
    }
    let coalition = Party.all.filter(\.isInCoalition)
    let profit = coalition.reduce(0) { $0 + max(0, prices.equity(holdings[$1])) - funding[$1] }
    let taken = min(profit, coalition.reduce(othersPaid) { $0 + max(0, -prices.equity(holdings[$1])) })
    if taken > 0 { card.note(.profit, about: nil, amount: taken) }
  }

  // MARK: Bookkeeping

  /// A repair can follow its holder's cure, and both announce the stage `tearUp`. A cure does so just before it tears up, so only
  /// a repair goes on with a fill.
  private static func beginsWithFill(_ events: ArraySlice<Event>) -> Bool {
    for event in events {
      if case .trade = event.kind { return true }
      if case .positionMoved = event.kind { return false }
    }
    return false
  }

  private mutating func beginCure(of party: Party) {
    cured[party] = holdings[party]
    slippage[party] = 0
    carry.beginCure(of: party)
    smiles.beginCure(of: party)
    guard defaults[party].paidByOthers > 0 else { return }
    defaults[party].leastLimit += prices.margin(holdings[party]).maintenance / 100
  }

  /// CHARGE-8: books the event if it passes a recovery on. A refund is no part of the change that surrounds it.
  private mutating func bookRefund(_ event: EventKind) -> Bool {
    let previous = refunded
    refunded = nil
    func credit(_ payer: Party?, _ amount: Amount) {
      guard let payer else { return }
      change.before[payer].cash += amount
      change.after[payer].cash += amount
    }
    switch event {
    case .transfer(SystemAccount.insurance.id, let to, let amount):
      if to != SystemAccount.houseCapital.id { debts.refund(amount, to: Party(to)) }
      refunded = Party(to)
      credit(refunded, amount)
    // What a member's share had paid goes back into it.
    case .fundShare(previous?.id, let amount, _): credit(previous, -amount)
    default: return false
    }
    return true
  }

  private mutating func book(_ event: EventKind) {
    for fill in event.fills {
      let lots = fill.takerSide.sign * fill.quantity
      change.means = fill.makerOrder == 0 ? .negotiation : .fill
      buy(fill.taker, lots, fill.instrument, at: fill.price, fee: fill.takerFee)
      buy(fill.maker, -lots, fill.instrument, at: fill.price, fee: fill.makerFee)
    }
    if let (account, amount) = event.funding, let party = Party(account) {
      funding[party] += amount
      credit(account, amount)
    }
    switch event {
    case .positionMoved(let from, let to, let contract, let lots, let price, _):
      change.means = change.forced == nil ? .transfer : .takeover
      buy(from, -lots, contract, at: price)
      buy(to, lots, contract, at: price)
    case .positionsTransferred(let moved):
      credit(moved.from, -moved.cash - moved.fromFee)
      credit(moved.to, moved.cash - moved.toFee)
      change.tradingFees += moved.fromFee + moved.toFee
    case .transfer(let from, let to, let amount):
      credit(from, -amount)
      credit(to, amount)
      if to == SystemAccount.insurance.id, from == change.forced?.id { change.fee += amount }
      if to == SystemAccount.insurance.id, let debtor = Party(from) { debts.recover(amount, from: debtor) }
      if to == SystemAccount.insurance.id, let debtor = Party(from), debtor != change.forced,
        amount <= defaults[debtor].paidByOthers
      {
        // The house takes back what others paid. That is no payout.
        change.before[debtor].cash -= amount
      }
      if from == SystemAccount.insurance.id, let debtor = change.forced {
        defaults[debtor].paidByOthers += amount
        defaults[debtor].closingCost += amount
      }
    case .triggerFired(let order, _, _, _): firedStops.insert(order)
    case .liquidationEnded(let account):
      curing = nil
      guard let party = Party(account) else { break }
      let sure = prices.equity(holdings[party]) - steps.unsureGain(of: party, holdings[party], prices)
      debts.endLiquidation(of: party, equity: sure, card)
    case .settled(let account, let id, let lots, _):
      guard let party = Party(account), let contract = prices.contracts.firstIndex(of: id) else { break }
      change.after[party].buy(-lots, of: contract, at: prices.marks[contract] * Limits.pricePerLot)
      change.before[party] = change.after[party]
    case .waterfall(let debtor, let layer, let payer, let amount):
      if let debtor = Party(debtor) { cover(debtor, amount, layer: layer, payer: Party(payer)) }
    default: break
    }
  }

  private mutating func credit(_ account: AccountID, _ amount: Amount) {
    guard let party = Party(account) else { return }
    if amount > 0 { steps.noteFirstEquity(of: party, holdings[party]) }
    change.after[party].cash += amount
  }

  private mutating func buy(
    _ account: AccountID, _ lots: Quantity, _ id: InstrumentID, at price: Price, fee: Amount = 0
  ) {
    guard let party = Party(account), let contract = prices.contracts.firstIndex(of: id) else { return }
    steps.noteFirstEquity(of: party, holdings[party])
    change.buy(party, lots, of: contract, at: price, fee: fee, prices)
    steps.trade(party, lots, of: contract, prices, card)
  }

  /// A payment of the waterfall is no part of the change that surrounds it.
  private mutating func cover(_ debtor: Party, _ amount: Amount, layer: UInt8, payer: Party?) {
    change.before[debtor].cash += amount
    change.after[debtor].cash += amount
    defaults[debtor].paidByOthers += amount
    debts.pay(amount, for: debtor, layer: layer, payer: payer)
    if let payer, layer < 7 { hedges.wake(payer) }
    if payer?.isInCoalition != true { othersPaid += amount }
    guard let payer else { return }
    change.before[payer].cash -= amount
    change.after[payer].cash -= amount
    if layer >= 7 { torn.insert(payer) }
    if layer >= 7 { steps.charge(payer, amount, for: debtor, leaving: prices.equity(holdings[payer])) }
  }

  // MARK: Checks

  private mutating func endChange(next: Party?, later: ArraySlice<Event>, _ venue: Venue) {
    defer {
      let goesOn = change.isRepair && next == change.forced
      change = Change(from: holdings)
      change.forced = next
      change.isRepair = goesOn
    }
    guard change.before != change.after else { return }
    for party in change.parties {
      if change.before[party].lots != holdings[party].lots { smiles.noteTrade(of: party) }
      guard change.isTearUp else {
        hedges.wake(party)
        // A charge can take the cash that W2 needs. Until its cure, such an account is judged by its margin.
        let awaitsCure =
          steps.hasPaid(party) && prices.uncoveredAmount(holdings[party]) > 0
          && later.contains { if case .liquidation(let turn) = $0.kind { turn.account == party.id } else { false } }
        let isRepaid =
          steps.hasPaid(party) && change.forced != nil && prices.uncoveredLoss(Holdings(of: party, in: venue)) <= 0
        change.checkCover(
          of: party, isCollateralised: venue.isCollateralised(party) && !awaitsCure, isRepaid: isRepaid, prices, card)
        steps.checkFirmEquity(of: party, in: change, prices, card)
        continue
      }
      let unsure = steps.unsureGain(of: party, change.before[party], prices)
      hedges.tearUp(party, from: change.before[party], to: holdings[party], unsure: unsure, prices, card)
      let (was, now) = (prices.margin(change.before[party]), prices.margin(holdings[party]))
      let equity = prices.equity(holdings[party])
      card.note(
        .tearUp, about: party, min(2, torn.count), venue.isCollateralised(party), now.initial > was.initial,
        value: now.maintenance / 8, of: equity)
      if prices.holdsCarriedOption(holdings[party]) {
        card.note(.carriedHedge, about: party, 2, now.initial > was.initial, value: now.maintenance, of: equity)
      }
      torn.insert(party)
      if equity < was.initial, !victims.contains(party) { unsound.insert(party) }
      guard equity >= was.initial, !unsound.contains(party) else { continue }
      victims.insert(party)
      if equity < now.maintenance { lostHedge.insert(party) }
    }
    if !change.isTearUp { Exposure(after: change, allowances: allowances, prices, card).check(leaked: &leaked) }
    guard let party = change.forced else { return }
    checkDoubtedSmiles(of: party)
    if change.isRepair || torn.contains(party) {
      let cost = prices.equity(change.before[party]) - prices.equity(holdings[party])
      repairCosts[party, default: 0] += max(change.slippage, cost)
    }
    guard !change.isRepair else {
      // A repair that has waited comes in a later block than its tear-up, and the cure that follows it is still a victim's.
      torn.insert(party)
      return checkRepair(of: party)
    }
    if !torn.contains(party), prices.isRiskless(change.before[party]) { hedges.wake(party) }
    slippage[party, default: 0] += change.slippage
    let paid = defaults[party].paidByOthers
    defaults[party].closingCost +=
      max(0, paid - prices.equity(holdings[party])) - max(0, paid - prices.equity(change.before[party]))
    if paid == 0 { change.checkSaleCost(of: party, percent: victims.contains(party) ? 1 : 30, prices, card) }
    guard change.isTearUp else { return }
    if paid == 0, let contract = change.torn.flatMap(prices.contracts.firstIndex) {
      carry.checkTearUp(of: contract, for: party, change.before[party], prices, card)
    }
    func isUnchanged(_ order: OrderID) -> Bool {
      !later.contains { if case .book(let entry) = $0.kind { entry.order == order } else { false } }
    }
    // A debtor may spend 1 % of its margin out of the funds.
    let isDebtor =
      debts.isNewDebtor(party) && prices.areUsable(for: change.before[party])
      && prices.equity(change.before[party]) <= 0
    let percent: Int64 = torn.contains(party) || isDebtor ? 1 : 30
    let first = cured[party] ?? change.before[party]
    let funds = min(debts.funds, prices.margin(first).maintenance / 100) - slippage[party, default: 0]
    let unsure = steps.unsureGain(of: party, holdings[party], prices)
    // A victim's cure can share the limit of its repairs, which is a hundredth of its equity (STOP-16).
    let sharesLimit = torn.contains(party) && !isDebtor
    let costMax = (prices.equity(change.before[party]) - unsure) / 100 - repairCosts[party, default: 0]
    change.checkBook(
      of: party, percent: percent, unsure: unsure, funds: isDebtor ? funds : nil,
      costMax: sharesLimit ? max(0, costMax) : .max, since: first, in: venue, isUnchanged: isUnchanged, prices, card)
  }

  /// A repair is cheap, and trades no option on a carried surface (STOP-16).
  private func checkRepair(of party: Party) {
    change.checkRepairCost(of: party, prices, card)
    for contract in change.before[party].held
    where holdings[party].lots[contract] != change.before[party].lots[contract] {
      guard prices.isCarriedOption(contract) else { continue }
      card.breach("CARRY-5: a repair trades a carried option", "\(party) closed \(name(prices.contracts[contract]))")
    }
  }

  /// The house forces no trade at a price that it already doubts (STOP-12).
  private func checkDoubtedSmiles(of party: Party) {
    for contract in change.before[party].held {
      let lots = abs(holdings[party].lots[contract] - change.before[party].lots[contract])
      guard lots > 0, let value = prices.pendingValue(of: contract) else { continue }
      let error = lots * abs(value - prices.marks[contract])
      card.breach(
        "doubted smile: a forced \(change.isTearUp ? "tear-up" : "\(change.means)") while a jump is pending",
        "\(party) closed \(lots) lots of \(name(prices.contracts[contract])), whose value is in doubt by \(dollars(error))"
      )
    }
  }

  /// Promise 9: no protection holds up a cure. A missing price or a pending smile may do so (STOP-2, STOP-12).
  private func checkCures(in venue: Venue) {
    guard prices.isRaised || prices.isInGrace.contains(true), !prices.isUsable.contains(false) else { return }
    for party in Party.all where holdings[party].grossLots > 0 && !prices.awaitsSmile(holdings[party]) {
      // The engine's own record has the exact entry values, which a fully collateralised account is judged by.
      let own = Holdings(of: party, in: venue)
      let missing =
        venue.isCollateralised(party) ? prices.uncoveredAmount(own) : prices.margin(own).stop - prices.equity(own)
      guard missing > own.grossLots else { continue }
      card.breach("9: a protection holds up a cure", "\(party) stays \(dollars(missing)) below its stop level")
    }
  }

  /// Promise 2.
  private mutating func step(to next: Prices, _ venue: Venue) {
    steps.endSteps(at: next, holdings)
    let returning = carry.step(from: prices, to: next, card)
    for party in Party.all {
      let (own, record) = (holdings[party], defaults[party])
      let (was, now) = (prices.equity(own), next.equity(own))
      // A gain at a price that is not usable makes no debt smaller.
      let worth = min(now, steps.firmEquity(own))
      defaults[party].debt = max(record.debt, record.paidByOthers - worth - record.closingCost)
      guard own.grossLots > 0, wasPriced[party], was >= 0, prices.areUsable(for: own), next.areUsable(for: own),
        own.held.allSatisfy({
          prices.isOrdinaryStep(of: $0, to: next, isReturning: returning.contains(Venue.expiry(of: $0)))
        })
      else { continue }
      let isReturning = own.held.contains { returning.contains(Venue.expiry(of: $0)) }
      if !isReturning {
        card.note(
          .ordinaryStep, about: party, min(3, own.held.count), lostHedge.contains(party), party == .pool,
          value: was - now, of: was)
      }
      if isReturning || own.held.contains(where: { prices.origin(of: $0).isCarried }) {
        card.note(.carry, about: party, 2, isReturning, own.held.count > 1, value: was - now, of: was)
      }
      let tolerance = own.grossLots + prices.fadedHedge(of: own, to: next)
      let basisRisk = prices.basisRisk(of: own, outside: returning, to: next)
      if basisRisk > 0 { card.note(.basis, about: party, 0, own.held.count > 1, value: was - now, of: was) }
      guard now < -tolerance, steps.firmEquity(own) < 0 else { continue }
      let detail = "the equity of \(party) went from \(dollars(was)) to \(dollars(now))"
      if isReturning || prices.awaitsSmile(own) {
        let isCollateralised = venue.isCollateralised(party)
        let keptOpen = smiles.lossKeptOpen(of: party, own, isCollateralised: isCollateralised, from: prices, to: next)
        let unseen = prices.unseenLoss(of: own, in: returning, to: next)
        let cause = isReturning ? "the surfaces return" : "a smile is pending"
        card.excuse(
          unseen > 0 ? .surfaceReturn : .pendingSmile, about: party, loss: -now,
          upTo: tolerance + basisRisk + keptOpen + unseen,
          otherwise: "2: an ordinary step leaves a debt, when \(cause)",
          detail)
        continue
      }
      let cause =
        basisRisk > 0 ? ", when a basis moves" : lostHedge.contains(party) ? ", after a hedge was torn up" : ""
      card.breach("2: an ordinary step leaves a debt" + cause, detail)
    }
    prices = next
  }

  private mutating func endBlock(_ venue: Venue, hasPrices: Bool) {
    let equities = holdings.map(prices.equity)
    steps.checkCharges(equities: equities, card)
    debts.endBlock(equities: equities, in: venue, card)
    hedges.endBlock(holdings, charges: debts.charges, lot: venue.lot, prices, card)
    if hasPrices { steps.lengthen(forDebtsOf: holdings, prices, card) }
    if hasPrices { checkCures(in: venue) }
    // A victim's cure waits while it holds an option whose smile is pending (STOP-12). A round in doubt does not end that wait.
    torn = torn.filter { party in
      let isStillWaiting = waitingVictims.contains(party) && !prices.areUsable(for: holdings[party])
      return prices.awaitsSmile(holdings[party]) || isStillWaiting
    }
    waitingVictims = torn
    carry.endBlock()
    curing = nil
    (victims, unsound, cured) = ([], [], [:])
    if hasPrices { wasPriced = holdings.map(prices.areUsable) }
    for party in Party.all {
      // Marks are rounded to one unit for each lot, so an account that can lose nothing may seem to owe that much.
      let isCovered = equities[party] < 0 && prices.uncoveredLoss(holdings[party]) <= 0
      let rounding = isCovered && venue.isCollateralised(party) ? holdings[party].grossLots : 0
      if hasPrices, equities[party] < -rounding, wasPriced[party], !steps.awaitsStep(party, holdings[party]) {
        card.breach("3: a debt outlives its block", "\(party) owes \(dollars(-equities[party]))")
      }
      let (paid, debt) = (defaults[party].paidByOthers, defaults[party].debt)
      if paid > 0 { card.note(.defaultCost, about: party, 0, paid > debt, value: paid - debt, of: debt) }
      if paid > debt + max(debt, defaults[party].leastLimit) {
        card.breach(
          "5: a default costs more than twice its debt",
          "\(dollars(paid)) was paid for \(party), who owed \(dollars(debt))")
      }
      if equities[party] >= 0, !venue.isInLiquidation(party) {
        defaults[party] = Default()
      }
    }
  }
}
