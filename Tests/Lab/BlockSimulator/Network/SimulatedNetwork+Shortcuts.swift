// What scripts and tests do most often with a simulated network.

public import Books
public import Clearing
import Consensus
public import Execution
import Governance
import Ledger
public import Primitives
public import Sodium

extension SimulatedNetwork {
  public var house: ClearingHouse { executor.clearing }
  public var interchain: InterchainSystem { executor.system.tables.interchain }
  public var books: PrivateBooks { executor.system.tables.interchain.books }
  /// As of the newest block.
  public var runningTime: Timestamp { executor.system.tables.interchain.runningTime(at: executor.clearing.timestamp) }

  public func cash(_ id: AccountID) -> Amount {
    executor.clearing.market.portfolios.tables.accounts[AccountKey(id)]?.cash ?? 0
  }

  public func lots(_ id: AccountID, _ instrument: InstrumentID) -> Quantity {
    executor.clearing.market.portfolios.tables.positions[PositionKey(id, instrument)]?.quantity ?? 0
  }

  @discardableResult public func submit(_ action: Action, by signer: Signer, account: AccountID? = nil) -> Digest {
    submit([action], by: signer, account: account)
  }

  @discardableResult public func submit(
    _ request: PortRequest, by signer: Signer, account: AccountID? = nil
  ) -> Digest {
    submit([.port(request)], by: signer, account: account)
  }

  /// Makes a block with this action. Returns nil if it was executed.
  @discardableResult public func send(_ action: Action, by signer: Signer, account: AccountID? = nil) -> RejectionCode?
  {
    let transaction: Digest = submit(action, by: signer, account: account)
    return makeBlock().rejection(of: transaction)
  }

  @discardableResult public func send(
    _ request: PortRequest, by signer: Signer, account: AccountID? = nil
  ) -> RejectionCode? {
    send(.port(request), by: signer, account: account)
  }

  public func advance(by span: Timestamp) { clock.advance(by: span, [self]) }

  /// By underlying.
  public var feeds: [FeedCondition] {
    get { feeders.conditions }
    set { feeders.conditions = newValue }
  }

  /// How many validators withhold their surfaces. With more than f of them, the engine has to carry the last ones (CARRY-2).
  public var seatsWithoutSurfaces: Int {
    get { feeders.seatsWithoutSurfaces }
    set { feeders.seatsWithoutSurfaces = newValue }
  }

  /// SEAL-8
  public var isLocked: Bool { executor.sealing?.batch != nil }

  /// Makes blocks until no envelope is queued or locked, and so no transaction is held. A batch without shares takes ten
  /// seconds to be abandoned, which pass for all networks.
  public func drainEnvelopes() {
    for _ in 0..<100 where executor.sealing != nil {
      let block = makeBlock()
      if executor.sealing != nil { clock.now += (block.isWaiting ? 1_000 : 50) * Duration64.millisecond }
    }
  }

  /// The custodian deposits money, or a quorum attests it (CUSTODY-2). That opens the account if need be.
  public func fund(_ id: AccountID, _ amount: Amount) {
    drainEnvelopes()
    let sent: [Digest]
    if genesis.market.custody == nil {
      let reference = Digest(words: (0xf00d, height, 0, 0))
      sent = [submit(.deposit(Deposit(account: id, amount: amount, reference: reference)), by: custodian)]
    } else {
      let word = Attestation.deposit(source: 0, number: house.source(0).next, account: id, amount: amount)
      sent = validators.prefix(committee.quorum).map { submit(.attest(word), by: $0) }
    }
    let block = makeBlock()
    precondition(sent.allSatisfy { block.rejection(of: $0) == nil }, "a deposit was refused")
  }

  /// GAP-2: a quorum sets the allowance of BTC, and its notice passes.
  public func setGapAllowance(_ amount: Amount) {
    approve(.market(gapAllowanceChange(to: amount)))
    advance(by: house.terms.notice + 3 * VirtualClock.stride)
  }

  func gapAllowanceChange(to amount: Amount) -> MarketChange {
    let all = MarketParameter.governed(under: house.rules, underlyings: house.terms.underlyings)
    let chosen = all.filter { $0.name == MarketParameter.allowancePrefix + "BTC" }
    return .settings(chosen.map { MarketSetting($0, .number(amount)) })
  }

  /// The mark, rounded to the tick; nil without prices.
  public func mark(_ instrument: InstrumentID) -> Price? {
    executor.clearing.instrument(instrument)?.markPrice.map {
      max(SimulatedMarket.tick, $0 - $0 % SimulatedMarket.tick)
    }
  }

  /// Makes a block in which the two trade at the mark, and returns why one of the orders was refused.
  @discardableResult public func trade(
    _ instrument: InstrumentID, lots: Quantity, buyer: Signer, seller: Signer
  ) -> RejectionCode? {
    guard let price = mark(instrument) else { preconditionFailure("the instrument has no mark") }
    let orders: [Digest] = [
      submit(.place(PlaceOrder(instrument: instrument, side: .sell, quantity: lots, price: price)), by: seller),
      submit(
        .place(PlaceOrder(instrument: instrument, side: .buy, quantity: lots, price: price, timeInForce: .ioc)),
        by: buyer),
    ]
    let block: SimulatedBlock = makeBlock()
    return orders.compactMap(block.rejection(of:)).first
  }
}
