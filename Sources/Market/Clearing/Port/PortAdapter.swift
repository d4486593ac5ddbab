// Passes blocks and requests to the systems outside the engine, and runs a shard's market on its anchor's word.

import Governance
import Ledger
import Primitives

/// What deliveries have brought to a shard in this block.
enum AnchorNews: Sendable {
  case update(MarketUpdate)
  case prices([FeedPrice], PriceHistory?)
}

extension Action {
  var portRequest: PortRequest? { if case .port(let request) = self { request } else { nil } }
  var isPortRequest: Bool { if case .port = self { true } else { false } }
  /// Whether it must be the only action of its transaction.
  var standsAlone: Bool {
    switch self {
    case .sealed, .port, .measure: true
    default: false
    }
  }
}

extension ClearingHouse {
  // MARK: Steps

  /// `.begin` or `.end`, as an internal transaction.
  mutating func pass(_ step: PortStep, to handler: PortHandler) {
    guard rules.connectsNetworks else { return }
    openTransaction()
    withUnsafeMutablePointer(to: &self) { _ = try? handler(step, HousePort(pointer: $0, sender: nil)) }
    transaction.close()
  }

  /// The only action of an admitted transaction. It is all or nothing in either mode.
  mutating func pass(
    _ request: PortRequest, of sent: Transaction, hash: Digest, account: AccountIndex, to handler: PortHandler
  ) {
    totals.actions &+= 1
    let sender: PortSender = PortSender(account: sent.account, key: sent.signer, transaction: hash)
    guard let code = refusal(of: request, from: sender, account: account, by: handler) else { return }
    transaction.outcome.errors.append(ActionError(action: 0, code: code))
    transaction.outcome.status = .rejected
    transaction.outcome.rejection = code
  }

  private mutating func refusal(
    of request: PortRequest, from sender: PortSender, account: AccountIndex, by handler: PortHandler
  ) -> RejectionCode? {
    guard ownerID(of: sender.account) == AccountID(sender.key) else { return .notAuthorized }
    guard mayTakeBack(account) else { return .limitReached }
    switch request.system {
    case .swap, .link, .book: if isShard { return .notOnShard }
    case .delivery: if !isShard { return .wrongPeer }
    case .shard: break
    }
    let news: Int = block.anchorNews.count
    block.refusal = nil
    let code: RejectionCode? = withUnsafeMutablePointer(to: &self) { house in
      let port = HousePort(pointer: house, sender: account)
      let code: RejectionCode? = port.attempt { () throws(Rejection) in
        try handler(.request(request, from: sender), port)
      }
      if code != nil || port.house.block.refusal != nil { port.chargeRefusal(of: request) }
      return code
    }
    // Prices are applied after the cancels, so only a delivery may bring any.
    if code != nil || request.system != .delivery { block.anchorNews.removeLast(block.anchorNews.count - news) }
    return code ?? block.refusal
  }

  // MARK: Shards

  var isShard: Bool { genesis.anchor != nil }

  /// SHARD-5: the records that traders can multiply. Large ones count several times.
  private var shardRecords: Int {
    let orders: Int =
      tables.orders.count + tables.triggers.count + tables.icebergs.count + tables.links.count + tables.signers.count
    let accounts: Int = tables.accounts.count + tables.subAccounts.count + tables.turnovers.count + tables.leases.count
    let large: Int = tables.delegations.count + tables.acceptances.count + tables.volatilities.count
    return orders + accounts + tables.positions.count + tables.protections.count + portfolios.tables.riskRecords + 16
      * large
  }

  var isShardFull: Bool { shardRecords >= Limits.maxShardRecords }

  /// SHARD-5: even a refused transaction leaves a record of its nonce, so this comes before the nonce is used.
  func admitOnShard(_ sent: Transaction) throws(Rejection) {
    let remembered = tables.commands.count + live.commands.weight
    guard shardRecords + remembered >= 2 * Limits.maxShardRecords else { return }
    guard sent.actions[0].portRequest?.system == .delivery, committee.place(of: sent.signer) != nil else {
      throw Rejection(.shardFull)
    }
  }

  /// SHARD-1, SHARD-2, SHARD-5
  func checkOnShard(_ action: Action) throws(Rejection) {
    guard block.work < Limits.maxShardWork else { throw Rejection(.shardFull) }
    switch action {
    case .observe: if !Mutant.has(.shardAcceptsObservations) { throw Rejection(.notOnShard) }
    case .deposit, .withdraw, .closeWithdrawal, .attest, .list, .setState, .setListingRule, .measure:
      throw Rejection(.notOnShard)
    case .place(let order) where order.reduceOnly && order.timeInForce.isImmediate: break
    case .place, .placeInVolatility, .quote, .trigger, .linked, .negotiate, .createCombo, .openSubAccount, .delegate,
      .transferPositions, .acceptPositions, .protect, .postBond, .lease(span: 1...):
      if isShardFull { throw Rejection(.shardFull) }
    default: break
    }
  }

  /// GOV-8, SHARD-2: new terms, listings and settlements in their order, and then prices, which may be for the new listings.
  mutating func followAnchor() {
    guard !block.anchorNews.isEmpty else { return }
    let news: [AnchorNews] = block.anchorNews
    block.anchorNews = []
    for case .prices(_, let history) in news { if let amendments = history?.amendments { follow(amendments) } }
    for case .update(let update) in news {
      switch update {
      // One that has expired meanwhile is never traded here.
      case .listing(let listing):
        if let control = ControlUpdate(listing) { follow(control) } else { try? list(listing) }
      case .settlement(let key, let price): settle(key, at: price)
      }
    }
    for case .prices(let feeds, let history) in news {
      for feed in feeds { follow(feed.record, of: feed.key, history: history) }
    }
  }

  private mutating func follow(_ proven: FeedRecord, of key: FeedKey, history: PriceHistory?) {
    if let last = tables.feeds[key], last.round >= proven.round { return }
    guard Int(key.underlying) < terms.underlyings.count, isPrice(proven.price),
      proven.round <= round(at: totals.timestamp) + 3, (0...1_000_000).contains(proven.confidence),
      proven.volatilities.count == (key.expiry == 0 ? 0 : SurfaceQuote.pillars.count),
      proven.volatilities.allSatisfy(Self.volatilityRange.contains),
      key.expiry == 0
        || key.expiry > marketTime(at: totals.timestamp) && marks.groups.contains(where: { $0.key == key })
    else { return }
    var record: FeedRecord = proven
    record.time = min(max(proven.time, genesis.time), totals.timestamp)
    // SHARD-12: marks follow the anchor's market time, even if this clock is a moment behind.
    let latest = totals.timestamp + (history == nil ? 0 : Limits.roundLength)
    record.marketTime = marketTime(at: min(max(proven.time, genesis.time), latest))
    adopt(record, of: key, history: history)
  }
}
