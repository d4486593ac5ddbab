// Changes of the market by a quorum, and payments of earned fees: GOV-1 to GOV-7.

import Clearing
import Governance
import Primitives

/// A value whose notice is running.
struct Notice {
  var change: ChangeID
  var from: Timestamp
  var setting: MarketSetting
}

extension Model {
  /// At the start of a block. Returns whether the margins have to be looked at.
  mutating func amendMarket() -> Bool {
    var hasNewMargins = enactNotices()
    for (id, motion) in state.motions.sorted(by: { $0.key < $1.key }) where isDecided(motion) {
      guard case .market(let change) = motion.subject, change.correction == nil else { continue }
      var isValid = refusal(of: change) == nil
      if isValid, case .payment(_, let payee) = change, !isFund(payee) {
        let held = state.positions.filter { !$0.value.isEmpty }.values.map {
          Portfolio(cash: 0, positions: $0, orders: [])
        }
        guard held.allSatisfy(mayPayOut) else { continue }
        isValid = stressLoss <= state.cash(SystemAccount.defaultFund.id)
      }
      state.motions[id] = nil
      if isValid { hasNewMargins = enact(change, id) || hasNewMargins } else { report(change, id, .refused) }
    }
    let latest = state.timestamp + inForce.liquidation.grace
    state.graces = state.graces.mapValues { min($0, latest) }
    for case let key? in [inForce.custodian, inForce.listingAuthority, controls.manager]
    where state.accounts[AccountID(key)] == nil {
      state.open(AccountID(key))
    }
    return hasNewMargins
  }

  private mutating func enact(_ change: MarketChange, _ id: ChangeID) -> Bool {
    switch change {
    case .settings(let settings):
      let ends = Dictionary(notices.map { ($0.setting.code, $0.from) }) { first, _ in first }
      notices = timeline(with: settings, id)
      let postponed = notices.filter { $0.change != id && $0.from != ends[$0.setting.code] }
      for (place, notice) in postponed.enumerated() where place == 0 || postponed[place - 1].change != notice.change {
        let values = postponed[place...].prefix { $0.change == notice.change }.map(\.setting)
        state.emit(
          .marketChange(MarketChangeEvent(notice.change, .announced, from: notice.from, change: .settings(values))))
      }
      guard start(of: settings) > state.timestamp else { return enactNotices() }
      state.emit(.marketChange(MarketChangeEvent(id, .announced, from: start(of: settings), change: change)))
      return false
    case .underlying(let symbol): inForce.underlyings.append(UnderlyingTerms(symbol: symbol))
    case .role(.custodian, let key): inForce.custodian = key
    case .role(.listingAuthority, let key): inForce.listingAuthority = key
    case .role(.riskManager, let key): (controls.manager, controls.begun) = (key == .zero ? nil : key, [:])
    case .payment, .measure, .correction: break
    }
    report(change, id, .inForce)
    if case .measure(let measure) = change { try? changeMeasure(measure, by: .quorum) }
    if case .payment(let amount, let payee) = change {
      state.move(amount, from: SystemAccount.fees.id, to: payee)
      state.emit(.transfer(from: SystemAccount.fees.id, to: payee, amount: amount))
    }
    return false
  }

  private mutating func enactNotices() -> Bool {
    let (before, due) = (inForce, notices.filter { $0.from <= state.timestamp })
    notices.removeAll { $0.from <= state.timestamp }
    for notice in due { _ = inForce.take(notice.setting) }
    // CUSTODY-10: what was paid before there were limits does not count.
    if before.custody == nil, inForce.custody != nil {
      state.requests = state.requests.filter { state.withdrawals[$0.key] != nil }
    }
    for (place, notice) in due.enumerated()
    where place == 0 || (due[place - 1].change, due[place - 1].from) != (notice.change, notice.from) {
      report(
        .settings(due[place...].prefix { $0.change == notice.change && $0.from == notice.from }.map(\.setting)),
        notice.change, .inForce)
    }
    guard inForce.risk != before.risk || inForce.priceRanges != before.priceRanges else {
      return inForce.liquidation != before.liquidation
    }
    if inForce.risk.priceRange >= inForce.risk.priceRangeMost { state.ranges = [:] }
    state.sources = [:]
    revalue()
    return true
  }

  private mutating func report(_ change: MarketChange, _ id: ChangeID, _ result: MarketChangeEvent.State) {
    state.emit(.marketChange(MarketChangeEvent(id, result, from: state.timestamp, change: change)))
  }

  /// GOV-2: everything waits but a lower base fee, a new source, a longer notice, a lower gap allowance or limit of the
  /// premium, and a value that stays.
  private func start(of settings: [MarketSetting]) -> Timestamp {
    var after = inForce
    for setting in settings { _ = after.take(setting) }
    var harmless = inForce
    harmless.fees.taker = min(inForce.fees.taker, after.fees.taker)
    harmless.fees.maker = min(inForce.fees.maker, after.fees.maker)
    _ = harmless.take(MarketSetting(.premiumLimit, .number(min(inForce.premiumLimitPpm, after.premiumLimitPpm))))
    harmless.custody?.sources = after.custody?.sources ?? []
    harmless.notice = genesis.network == "test" ? after.notice : max(inForce.notice, after.notice)
    for place in inForce.underlyings.indices {
      let isRaised = after.gapAllowance(of: UInt8(place)) ?? funds > inForce.gapAllowance(of: UInt8(place)) ?? funds
      if !isRaised || genesis.network == "test" { harmless.allowances[place] = after.allowances[place] }
    }
    var locks: [Timestamp] = [0]
    for name in settings.compactMap(\.parameter?.name) where genesis.network != "test" {
      if name.hasPrefix("custody.") { locks.append(inForce.custody?.delay ?? 0) }
      if name == "liquidation.fundNoticeSeconds" { locks.append(inForce.liquidation.fundNotice) }
    }
    return state.timestamp + (after == harmless ? 0 : inForce.notice + (locks.max() ?? 0))
  }

  private func timeline(with settings: [MarketSetting], _ id: ChangeID) -> [Notice] {
    var kept = notices.filter { notice in !settings.contains { $0.code == notice.setting.code } }
    for replaced in notices where settings.contains(where: { $0.code == replaced.setting.code }) {
      for place in kept.indices where kept[place].setting.parameter?.section == replaced.setting.parameter?.section {
        kept[place].from = max(kept[place].from, state.timestamp + inForce.notice)
      }
    }
    let all = kept + settings.map { Notice(change: id, from: start(of: settings), setting: $0) }
    return all.enumerated().sorted { ($0.element.from, $0.offset) < ($1.element.from, $1.offset) }.map(\.element)
  }

  func isFund(_ id: AccountID) -> Bool { [SystemAccount.houseCapital.id, SystemAccount.insurance.id].contains(id) }

  /// SAFE-1
  private func isPermitted(_ setting: MarketSetting) -> Bool {
    if [.funding, .perpetuals].contains(setting.parameter?.section) { return protocolRules.hasPerpetuals }
    guard case .number(let value) = setting.value else { return true }
    switch setting.parameter?.name {
    case "governance.noticeSeconds": return value <= 7 * 86_400
    case "risk.priceRangePpm": return value / 4 >= 40_000
    case "risk.maintenancePpm": return value >= 500_000
    case "liquidation.graceSeconds": return value <= 600
    default: return true
    }
  }

  func refusal(of change: MarketChange) -> RejectionCode? {
    switch change {
    case .settings(let settings):
      guard !settings.isEmpty, Set(settings.map(\.code)).count == settings.count else { return .badTerms }
      guard settings.allSatisfy(isPermitted) else { return .badTerms }
      let timeline = timeline(with: settings, 0)
      for moment in timeline.map(\.from) {
        var then = inForce
        for notice in timeline where notice.from <= moment && then.take(notice.setting) != nil { return .badTerms }
        if then.fault != nil { return .badTerms }
      }
    case .underlying(let symbol):
      guard InstrumentName.isSymbol(symbol) else { return .badTerms }
      if inForce.underlyings.contains(where: { $0.symbol == symbol }) { return .alreadyListed }
      if inForce.underlyings.count == 16 { return .limitReached }
    case .correction(let correction): return refusal(ofCorrection: correction)
    case .measure(let measure):
      var trial = self
      do { try trial.changeMeasure(measure, by: .quorum) } catch { return error.code }
    case .role(let role, let key):
      if key == (role == .riskManager ? controls.manager ?? .zero : inForce[role]) { return .badTerms }
      if role == .riskManager, key == .zero { return nil }
      if isReserved(AccountID(key)) { return .badTerms }
      if genesis.validators.contains(key) { return .validatorConflict }
    case .payment(let amount, let payee):
      guard isFund(payee) || !isReserved(payee), state.accounts[payee] != nil else { return .unknownAccount }
      guard amount > 0, amount <= state.cash(SystemAccount.fees.id), hasRoom(payee) else { return .badAmount }
    }
    return nil
  }

  /// LIQ-12 with MARGIN-7: the two owners who leave most unpaid, in the worst of nine cases.
  private var stressLoss: Int128 {
    var unpaid: [AccountID: [Int128]] = [:]
    for id in state.accounts.keys where !SystemAccount.allCases.contains(where: { $0.id == id }) {
      var held = portfolio(id)
      let isCollateralised = held.isCollateralised
      (held.orders, held.isCollateralised) = ([], false)
      let equity = requirement(held).equity
      var cases = (27..<35).map { slot in
        let change = held.positions.reduce(Int128(0)) { sum, position in
          let whole = Outlook.scenario(slot, range: 180_000).weight * 1_000_000 / 420_000
          let weight = max(1, Outlook.scenario(slot, range: priceRange(position.key.underlying)).weight)
          let perLot = Int128(value(of: position.key)?.changes[slot] ?? 0) * Int128(whole * 1_000_000 / weight)
          return sum + Int128(position.value.quantity) * perLot
        }
        return equity + change / 1_000_000
      }
      let worst = inForce.underlyings.indices.reduce(0) { $0 + worstLoss(held, UInt8($1)) }
      cases.append(isCollateralised ? 0 : equity - worst)
      unpaid[owner(id)] = zip(unpaid[owner(id)] ?? cases.map { _ in 0 }, cases).map { $0 + max(0, -$1) }
    }
    return (0..<9).map { number in unpaid.values.map { $0[number] }.sorted(by: >).prefix(2).reduce(0, +) }.max() ?? 0
  }
}
