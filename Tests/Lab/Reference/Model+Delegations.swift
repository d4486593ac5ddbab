// Keys that sign for others' accounts, and leases of silent ones: rules K1 to K5 and Q3.

import Clearing
import Primitives

extension Model {
  func delegation(_ account: AccountID, _ key: PublicKey) -> Delegation? {
    guard state.timestamp < state.keyExpiries[account]?[key] ?? .max else { return nil }
    return state.delegations[account]?[key].flatMap { $0.until >= state.height ? $0 : nil }
  }

  // MARK: K1, K4, K5

  mutating func delegate(_ terms: Delegation, _ time: Timestamp?, _ account: AccountID) throws(Rejection) {
    let known: DelegationScope = [.cancel, .trade, .transfer, .withdraw]
    let key = AccountID(terms.key)
    guard !terms.scope.isEmpty, known.isSuperset(of: terms.scope), terms.orderNotional >= 0,
      terms.underlyings == Set(terms.underlyings).sorted(),
      terms.underlyings.allSatisfy({ Int($0) < inForce.underlyings.count }), key != account, key != owner(account),
      !isReserved(key)
    else { throw Rejection(.badTerms) }
    guard terms.until >= state.height, time ?? .max > state.timestamp else { throw Rejection(.badTime) }
    var kept = (state.delegations[account] ?? [:]).filter { delegation(account, $0.key) != nil }
    kept[terms.key] = terms
    guard kept.count <= 16 else { throw Rejection(.limitReached) }
    state.delegations[account] = kept
    state.keyExpiries[account, default: [:]][terms.key] = time
  }

  mutating func revoke(_ key: PublicKey, _ account: AccountID) throws(Rejection) {
    guard state.delegations[account]?.removeValue(forKey: key) != nil else { throw Rejection(.unknownKey) }
    if state.delegations[account]?.isEmpty == true { state.delegations[account] = nil }
  }

  // MARK: KEY-2

  mutating func revokeAndCancel(_ key: PublicKey, _ place: UInt16, _ account: AccountID) throws(Rejection) {
    let open = state.ordersOf(account).map(\.id) + state.triggers.filter { $0.value.account == account }.keys
    let its = open.filter { state.orderSigners[$0] == key }.sorted()
    if its.isEmpty || state.delegations[account]?[key] != nil { try revoke(key, account) }
    // One that goes can take others along.
    for id in its { try? cancel(.order(id), place, account) }
  }

  func signerDifference(_ engine: ClearingHouse) -> String? {
    let open = state.orderSigners.filter { state.orders[$0.key] != nil || state.triggers[$0.key] != nil }
    let signers = engine.trading.tables.signers
    return open.count == signers.count && open.allSatisfy { signers[$0.key] == $0.value }
      ? nil : "signers of orders: engine has \(signers.count), model \(open)"
  }

  // MARK: K2, K3

  /// Whether a key that does not own the account may do this now.
  func permit(_ action: Action, _ transaction: Transaction) throws(Rejection) {
    let account = transaction.account
    guard let terms = delegation(account, transaction.signer) else { throw Rejection(.notAuthorized) }
    func require(_ scopes: DelegationScope...) throws(Rejection) {
      guard scopes.contains(where: { terms.scope.contains($0) }) else { throw Rejection(.notAuthorized) }
    }
    switch action {
    case .cancel: try require(.cancel, .trade)
    case .lease where state.hasExitRules: try require(.trade)
    case .lease(let span):
      // Only who may trade changes it.
      let isChange = state.leases[account].map { span != $0.span } ?? false
      if isChange { try require(.trade) } else { try require(.cancel, .trade) }
    case .protect(let limits):
      let isNew = state.guards[MakerKey(account: account, underlying: limits.underlying)] == nil
      if !isNew || !terms.scope.contains(.cancel) { try permitTrade(in: limits.underlying, terms) }
    case .transfer: try require(.transfer)
    case .withdraw, .cancelWithdrawal: try require(.withdraw)
    case .place(let order): try permitTrade(order, terms)
    case .placeInVolatility(let wanted): try permitTrade(wanted.order, terms)
    case .trigger(let trigger): try permitTrade(trigger.order, terms)
    case .linked(let linked):
      for trigger in linked.triggers { try permitTrade(trigger.order, terms) }
      if let order = linked.order { try permitTrade(order, terms) }
    case .amend(let amend):
      if let trigger = findTrigger(amend.order, account)?.trigger {
        return try permitTrade(trigger.order.instrument, remainder(of: trigger, after: amend), terms)
      }
      let order = try find(amend.order, account)
      var lots = amend.quantity == 0 && !amend.isTotal ? order.remaining : amend.quantity
      if amend.isTotal, lots > 0 { lots -= min(lots, order.quantity - order.remaining) }
      try permitTrade(order.instrument, lots, terms)
    case .quote(let quotes):
      for quote in quotes { try permitTrade(quote.instrument, max(quote.bidQuantity, quote.askQuantity), terms) }
    case .createCombo(let legs): for leg in legs { try permitTrade(leg.instrument, 0, terms) }
    case .negotiate(let uses):
      for use in uses {
        for leg in use.quote.legs { try permitTrade(leg.instrument, use.quantity, terms, ratio: leg.ratio) }
      }
    default: throw Rejection(.notAuthorized)
    }
  }

  private func permitTrade(_ order: PlaceOrder, _ terms: Delegation) throws(Rejection) {
    try permitTrade(order.instrument, order.quantity, terms)
  }

  private func permitTrade(in underlying: UnderlyingID, _ terms: Delegation) throws(Rejection) {
    let isNamed = terms.underlyings.isEmpty || terms.underlyings.contains(underlying)
    guard terms.scope.contains(.trade), isNamed else { throw Rejection(.notAuthorized) }
  }

  /// K3: contracts times index.
  func permitTrade(
    _ id: InstrumentID, _ lots: Quantity, _ terms: Delegation, ratio: Int64 = 1
  ) throws(Rejection) {
    try permitTrade(in: underlying(id), terms)
    guard terms.orderNotional > 0, lots > 0 else { return }
    guard index(underlying(id)) > 0 else { throw Rejection(.noMark) }
    if isCombo(id), state.combos[id] == nil { throw Rejection(.unknownInstrument) }
    let most = Int128(terms.orderNotional) / max(1, Int128(ratio.magnitude) * Int128(contracts(id)))
    guard Int128(lots) * Int128(index(underlying(id)) / 1_000) <= most else { throw Rejection(.tooLarge) }
  }

  // MARK: Q3

  mutating func lease(_ span: Timestamp, _ account: AccountID, _ key: PublicKey) throws(Rejection) {
    guard (0...Self.day).contains(span) else { throw Rejection(.badTime) }
    let lease = span == 0 ? nil : Lease(span: span, until: state.timestamp + span)
    guard state.hasExitRules else { return state.leases[account] = lease }
    state.keyLeases[account, default: [:]][key] = lease
    if state.keyLeases[account, default: [:]].count > 32 { throw Rejection(.limitReached) }
  }

  mutating func renewLease(_ account: AccountID, _ key: PublicKey) {
    if let span = state.keyLeases[account]?[key]?.span {
      state.keyLeases[account]?[key]?.until = state.timestamp + span
    }
    if let span = state.leases[account]?.span { state.leases[account]?.until = state.timestamp + span }
  }

  mutating func endLeases() {
    for (id, _) in state.accounts.sorted(by: { $0.value.number < $1.value.number }) {
      let ended = (state.keyLeases[id] ?? [:]).filter { $0.value.until <= state.timestamp }
      for key in ended.keys.sorted() { endLease(of: key, id) }
      guard let lease = state.leases[id], lease.until <= state.timestamp else { continue }
      state.leases[id] = nil
      state.emit(.leaseEnded(account: id))
      for order in state.ordersOf(id) { remove(order, .lease) }
      dropTriggers(.lease) { $0.account == id && !$0.order.reduceOnly }
    }
  }

  private mutating func endLease(of key: PublicKey, _ account: AccountID) {
    state.keyLeases[account]?[key] = nil
    state.emit(.leaseEnded(account: account))
    let signer = owner(account).words == key.words ? nil : key
    for order in state.ordersOf(account) where state.orderSigners[order.id] == signer { remove(order, .lease) }
    let own = state.triggers.filter { $0.value.account == account && state.orderSigners[$0.key] == signer }
    keepOnlyExits(among: Array(own.keys), .lease)
  }
}
