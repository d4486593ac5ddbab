// Passes blocks and requests to the systems outside the engine.

import Primitives

/// What deliveries have brought to a shard in this block.
enum AnchorNews: Sendable {
  case update(MarketUpdate)
  case prices([FeedPrice], PriceHistory?)
}

extension Action {
  var portRequest: PortRequest? { if case .port(let request) = self { request } else { nil } }
  var isPortRequest: Bool { if case .port = self { true } else { false } }
}

extension ClearingHouse {
  /// `.begin` or `.end`, as an internal transaction.
  mutating func pass(_ step: PortStep, to handler: PortHandler) {
    guard market.era.rules.connectsNetworks else { return }
    openTransaction()
    if progress.isPortInUse { lend(to: handler, for: step) }
    trading.endExitsOfClosedPositions(in: &market)
    market.transaction.close()
  }

  @inline(never) private mutating func lend(to handler: PortHandler, for step: PortStep) {
    var port = HousePort(to: consume self, sender: nil)
    try? handler(step, &port)
    self = port.close()
  }

  /// The only action of an admitted transaction. It is all or nothing in either mode.
  mutating func pass(
    _ request: PortRequest, of sent: Transaction, hash: Digest, account: AccountIndex, to handler: PortHandler
  ) {
    market.log.countAction()
    let sender: PortSender = PortSender(account: sent.account, key: sent.signer, transaction: hash)
    guard let rejection = refusal(of: request, from: sender, account: account, by: handler) else { return }
    market.transaction.outcome.errors.append(
      ActionError(action: 0, code: rejection.code, rule: rejection.rule, deposit: rejection.deposit))
    market.transaction.outcome.reject(rejection.code)
  }

  private mutating func refusal(
    of request: PortRequest, from sender: PortSender, account: AccountIndex, by handler: PortHandler
  ) -> Rejection? {
    guard market.ownerID(of: sender.account) == AccountID(sender.key) else { return Rejection(.notAuthorized) }
    guard market.mayTakeBack(account) else { return Rejection(.limitReached) }
    switch request.system {
    case .swap, .link, .book: if market.isShard { return Rejection(.notOnShard) }
    case .delivery: if !market.isShard { return Rejection(.wrongPeer) }
    case .shard: break
    }
    let news: Int = progress.anchorNews.count
    progress.refusal = nil
    progress.isPortInUse = true
    var note = RuleNote()
    var port = HousePort(to: consume self, sender: account)
    let code = port.attempt { port throws(Rejection) in
      do throws(Rejection) {
        try handler(.request(request, from: sender), &port)
      } catch {
        note = error.note
        throw error
      }
    }
    if code != nil || port.house.progress.refusal != nil { port.chargeRefusal(of: request) }
    self = port.close()
    trading.endExitsOfClosedPositions(in: &market)
    // Prices are applied after the cancels, so only a delivery may bring any.
    if code != nil || request.system != .delivery { progress.anchorNews.removeLast(progress.anchorNews.count - news) }
    return (code ?? progress.refusal).map { Rejection($0, by: note.rule, deposit: note.deposit) }
  }
}
