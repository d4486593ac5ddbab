// The rulebook (docs/spec/market/clearing) a second time, slow and obvious: the measure of the clearing engine. It shares no
// code with the engine but the values that go in and come out.

public import Clearing
public import Governance
public import Primitives
import SealQueue

/// A clearing house that copies everything before it tries something, and computes everything from the beginning.
public struct Model: Sendable {
  public let genesis: MarketGenesis
  public let chain: Digest
  package var state = State()
  /// The genesis's terms with what quorums have changed. No transaction changes them, so they are no part of `state`.
  package var inForce: MarketTerms
  /// GOV-2, in the order in which they apply.
  var notices: [Notice] = []
  var controls: Controls = Controls()
  /// Bids of each owner in this block, refused ones too (LIQ-7).
  var bids: [AccountID: Int] = [:]
  /// STOP-4: what this block's prices have left each debtor owing.
  var newDebts: [AccountID: Int128] = [:]
  /// No share leaves the default fund in this block (LIQ-13).
  var isFundHeld = false
  /// PERP-6: how many of the block's events have been looked through, and the books that have changed since their measurement.
  var measuredEvents: Int = 0
  var changedBooks: Set<InstrumentID> = []
  /// STOP-16: whether this block has completed a round of prices.
  var hasNewRounds: Bool = false
  /// How often each case of DSR-5 to DSR-8 has come up. It is no part of the state, so a refusal does not undo it.
  package var outageCases: [OutageCase: Int] = [:]
  /// Likewise, how many arriving orders GAP-3 has refused.
  package var gapRefusals: Int = 0
  /// Likewise, the cases of the rules that spare bystanders.
  package var bystanderCases: [BystanderCase: Int] = [:]
  /// Likewise, the cases of carried surfaces.
  package var carryCases: [CarryCase: Int] = [:]
  package var basisCases: [BasisCase: Int] = [:]
  /// Likewise, how many accounts blocks have left waiting for a review, added up over the blocks.
  package var accountsLeftWaiting: Int = 0
  /// WATCH-3. Tests give the engine and the model the same small numbers.
  package var reviewsPerBlock: ClosedRange<Int> = 64...512
  /// WATCH-4: the round of the last block with prices, while a block without any reviews accounts.
  var earlierPrices: Round?
  /// The time of the opening block, while its batch executes (SEAL-9).
  var openingTime: Timestamp?

  package static let second: Int64 = 1_000_000_000
  /// What is further away is taken as this.
  static let endOfTime: Timestamp = 1 << 62
  /// How long ids are remembered (rule 7).
  static let memory: Int64 = 211 * second

  /// The model knows the rules from this protocol version on, and only markets that were founded under them. Recorded digests
  /// guard the earlier versions.
  public static let oldestVersion: ProtocolVersion = 6

  /// The state at genesis.
  public init(
    genesis: MarketGenesis, chain: Digest, version: ProtocolVersion = newestProtocolVersion,
    parameters: [ParameterValue] = []
  ) {
    precondition(version >= Self.oldestVersion, "the model does not know protocol version \(version)")
    self.genesis = genesis
    self.chain = chain
    inForce = MarketTerms(genesis)
    state.version = version
    for entry in parameters { state.parameters[entry.parameter] = entry.value }
    for account in SystemAccount.allCases { state.open(account.id) }
    for key in [genesis.custodian, genesis.listingAuthority] + genesis.validators {
      if state.accounts[AccountID(key)] == nil { state.open(AccountID(key)) }
    }
    for funded in genesis.accounts {
      if state.accounts[funded.account] == nil { state.open(funded.account) }
      fund(funded.account, funded.amount)
    }
    fund(SystemAccount.insurance.id, genesis.liquidation.insurance)
    fund(SystemAccount.houseCapital.id, genesis.liquidation.houseCapital)
    for listing in genesis.listings { try? list(listing) }
    for rule in genesis.listingRules { try? setListingRule(rule) }
    state.events = []
    state.nextEvent = 1
    state.timestamp = genesis.time
  }

  private mutating func fund(_ account: AccountID, _ amount: Amount) {
    state.move(amount, from: SystemAccount.external.id, to: account)
    state.deposited += Int128(amount)
  }

  /// Rule 8. The outcomes are in order of execution; the block's events are in `events`.
  public mutating func apply(_ block: BlockInput) -> [TransactionOutcome] {
    state.events = []
    state.claimedBefore = Set(state.credits.keys.filter { state.claimedBefore.contains($0) || hasSigned($0) })
    measuredEvents = 0
    defer {
      measureChangedBooks()
      postponeWithdrawals(past: block.timestamp)
    }
    let lost = outage(before: block)
    guard let lock = state.seals.lock else { return advance(block, after: lost) }
    guard block.sealing.verdict == .waiting else { return unlock(lock, in: block) + advance(block, after: lost) }
    // SEAL-8
    state.height = block.height
    _ = enactMotions(at: time(of: block))
    defer { endMotions(at: time(of: block)) }
    return block.transactions.enumerated().compactMap { execute($1, place: $0, key: nil) }
  }

  func time(of block: BlockInput) -> Timestamp { min(max(state.timestamp, block.timestamp), Self.endOfTime) }

  /// Rule 7: the time from which a client id that is used now is remembered.
  var clientIDTime: Timestamp { openingTime ?? state.timestamp }

  /// A block on a state that is not locked.
  private mutating func advance(_ block: BlockInput, after lost: (periods: Timestamp, notices: Timestamp))
    -> [TransactionOutcome]
  {
    state.height = block.height
    let before = state.timestamp
    let roundsBefore = state.rounds
    state.timestamp = time(of: block)
    state.delegationsBefore = state.delegations.reduce(into: [:]) { valid, lent in
      valid[lent.key] = lent.value.filter { delegation(lent.key, $0.key) != nil }
    }
    let isActivation = enactMotions(at: state.timestamp)
    prolongNotices(by: lost.notices)
    prolongPeriods(by: lost.periods, since: before)
    lapseMeasures(after: lost.periods)
    let hasNewMargins = amendMarket()
    beginExitRules()
    watchOutages(leader: block.leader)
    correctDeposits()
    creditWaitingDeposits()
    authoriseWithdrawals()
    endTimedOrders()
    endLeases()
    for account in state.acceptances.keys {
      state.acceptances[account] = state.acceptances[account]?.filter { $0.value.until >= state.timestamp }
    }
    holdExpiries(since: before)
    expireInstruments()
    endPerpetuals()
    retireCombos()
    endAuctions()
    endExitsOfClosedPositions()
    (bids, newDebts) = ([:], [:])
    measureChangedBooks()
    collectPayoutDebts(since: before)
    var outcomes: [TransactionOutcome] = []
    for rank in 0...2 {
      for (place, input) in block.transactions.enumerated() where Self.rank(input.transaction) == rank {
        if let outcome = execute(input, place: place, key: block.sealing.key) { outcomes.append(outcome) }
      }
      if rank == 0 {
        endPrices(of: block, after: state.timestamp - before, isActivation: isActivation, hasNewMargins: hasNewMargins)
        endExitsOfClosedPositions()
        isFundHeld = state.backlog != nil || mayLossesReachMembers()
      }
      if rank == 1 {
        measureChangedBooks()
        takeTurns()
        endExitsOfClosedPositions()
        measureChangedBooks()
        fireTriggers(hasNewRounds: state.rounds != roundsBefore)
      }
    }
    measureChangedBooks()
    sweepCombos()
    endExitsOfClosedPositions()
    endMotions(at: state.timestamp)
    return outcomes + closeQueue(block.sealing)
  }

  /// What the last block did.
  public var events: [Event] { state.events }

  /// Its signer commands the account, and was not only lent it.
  func isOwn(_ transaction: Transaction) -> Bool {
    owner(transaction.account).words == transaction.signer.words
  }

  /// A transaction goes with its most aggressive action.
  static func rank(_ transaction: Transaction?) -> Int {
    let ranks = transaction?.actions.map { action -> Int in
      switch action {
      case .place(let order): order.postOnly ? 1 : 2
      case .placeInVolatility(let wanted): wanted.order.postOnly ? 1 : 2
      case .quote: 1
      case .port(let request): request.system == .delivery ? 0 : 2
      case .amend, .withdraw, .transfer, .bid, .backstop, .fund, .createCombo, .negotiate, .delegate, .proposeChange,
        .approveChange, .withdrawChange, .standby, .report, .trigger, .linked, .postBond, .releaseBond, .reportEvidence,
        .openSubAccount, .transferPositions, .acceptPositions, .setMarginMode, .sealed, .declareVersion:
        2
      case .cancel, .deposit, .closeWithdrawal, .observe, .list, .setState, .protect, .lease, .revoke,
        .cancelWithdrawal, .attest, .setListingRule, .measure:
        0
      }
    }
    return ranks?.max() ?? 0
  }

  private mutating func endPrices(
    of block: BlockInput, after elapsed: Timestamp, isActivation: Bool, hasNewMargins: Bool
  ) {
    measureChangedBooks()
    let (rounds, settled, before) = (state.rounds, state.settledInstruments, state)
    settleExpiries()
    settlePerpetuals()
    completeRounds()
    let priced = payFunding(since: before)
    openPending()
    for id in priced { measureBook(id) }
    settleExpiries()
    settlePerpetuals()
    pruneInstruments()
    prunePerpetuals()
    listByRules()
    // MARK-1, SURF-6: an upgrade moves marks like a round, inside a settlement window and wherever there is a smile.
    let isRemarked =
      isActivation
      && state.instruments.keys.compactMap { Terms($0)?.series }.contains {
        expectation($0) != nil || state.feeds[$0] != nil
      }
    if state.rounds != rounds || state.settledInstruments != settled || isRemarked || hasNewMargins {
      let gains = countsGaps ? endSteps(since: before) : nil
      reviewAccounts(in: block, after: elapsed, hasNewPrices: true)
      if let gains { payDebts(from: gains) }
    } else if state.backlog != nil {
      reviewAccounts(in: block, after: elapsed, hasNewPrices: false)
    }
    hasNewRounds = state.rounds != rounds
    measureChangedBooks()
    if hasNewRounds { followVolatilities() }
  }

  // MARK: Transactions

  /// Nil for an envelope that joins the queue or is in it already (SEAL-5).
  private mutating func execute(_ input: TransactionInput, place: Int, key: PublicKey?) -> TransactionOutcome? {
    if state.seals.envelopes.contains(where: { $0.hash == input.hash }) { return nil }
    measureChangedBooks()
    state.outcome = TransactionOutcome(hash: input.hash, input: UInt32(place))
    state.quotes = 0
    do throws(Rejection) {
      let transaction = try admit(input)
      noteBooks(of: transaction.account)
      useNonce(of: transaction)
      renewLease(transaction.account, transaction.signer)
      if let envelope = transaction.envelope {
        try enqueue(envelope, of: transaction, input, key: key)
        return nil
      }
      rememberClientID(of: transaction, hash: input.hash)
      run(transaction)
    } catch {
      state.outcome.status = .rejected
      state.outcome.rejection = error.code
    }
    state.transactions += 1
    return state.outcome
  }

  private mutating func useNonce(of transaction: Transaction) {
    state.nonces.insert(OwnNumber(account: numbering(transaction), number: transaction.nonce))
  }

  mutating func rememberClientID(of transaction: Transaction, hash: Digest) {
    guard let client = transaction.clientID else { return }
    state.clientTransactions[OwnNumber(account: numbering(transaction), number: client)] = (hash, clientIDTime)
  }

  /// Rules 5 to 7.
  private mutating func admit(_ input: TransactionInput) throws(Rejection) -> Transaction {
    guard let transaction = input.transaction, (1...1_024).contains(transaction.actions.count) else {
      throw Rejection(.malformed)
    }
    guard input.signatureValid else { throw Rejection(.badSignature) }
    guard transaction.chain == chain else { throw Rejection(.wrongChain) }
    let account = transaction.account
    guard !isReserved(account), isOwn(transaction) || delegation(account, transaction.signer) != nil else {
      throw Rejection(.notAuthorized)
    }
    guard transaction.expiry >= state.timestamp else { throw Rejection(.expired) }
    guard state.accounts[account] != nil else { throw Rejection(.unknownAccount) }
    guard isInWindow(transaction.nonce) else { throw Rejection(.nonceOutOfWindow) }
    let numbering = numbering(transaction)
    guard !state.nonces.contains(OwnNumber(account: numbering, number: transaction.nonce)) else {
      throw Rejection(.nonceUsed)
    }
    // SEAL-5: a refused envelope must not be admitted later.
    if transaction.envelope != nil { useNonce(of: transaction) }
    if let client = transaction.clientID,
      let first = state.clientTransactions[OwnNumber(account: numbering, number: client)],
      first.time + Self.memory >= state.timestamp
    {
      state.outcome.duplicateOf = first.hash
      throw Rejection(.duplicateClientId)
    }
    if let first = envelope(withClientIDOf: transaction) {
      state.outcome.duplicateOf = first
      throw Rejection(.duplicateClientId)
    }
    let observations = transaction.actions.filter { if case .observe = $0 { true } else { false } }
    guard observations.isEmpty || observations.count == transaction.actions.count else {
      throw Rejection(.mixedActions)
    }
    let standsAlone = transaction.actions.contains { $0.tag == .sealed || $0.tag == .measure }
    guard !standsAlone || transaction.actions.count == 1 else { throw Rejection(.mixedActions) }
    return transaction
  }

  /// Rule 6.
  func isInWindow(_ nonce: UInt64) -> Bool {
    let (drawn, now) = (Int128(nonce >> 20) * 1_000_000, Int128(state.timestamp))
    return drawn >= now - Int128(180 * Self.second) && drawn <= now + Int128(30 * Self.second)
  }

  func isReserved(_ account: AccountID) -> Bool {
    account.words.0 == 0 && account.words.1 == 0 && account.words.2 == 0 && account.words.3 <= 255
  }

  mutating func run(_ transaction: Transaction) {
    let before = state
    for (place, action) in transaction.actions.enumerated() {
      let saved = state
      state.actions += 1
      do throws(Rejection) {
        if !isOwn(transaction) { try permit(action, transaction) }
        try permit(action, forDebtor: transaction.account)
        try run(action, UInt16(place), transaction)
        endExitsOfClosedPositions()
      } catch {
        let done = state.actions
        if transaction.mode == .allOrNothing {
          state = before
          for (other, action) in transaction.actions.enumerated() {
            refuse(action, UInt16(other), other == place ? error.code : .allOrNothing, transaction.account)
          }
          state.outcome.status = .rejected
          state.outcome.rejection = error.code
          return
        }
        // A refused action has changed nothing.
        state = saved
        state.actions = done
        refuse(action, UInt16(place), error.code, transaction.account)
      }
    }
    for order in state.outcome.orders where [.open, .waiting].contains(order.state) {
      state.orderSigners[order.id] = isOwn(transaction) ? nil : transaction.signer
    }
    if state.outcome.errors.count == transaction.actions.count {
      state.outcome.status = .rejected
      state.outcome.rejection = state.outcome.errors[0].code
    }
  }

  private mutating func refuse(_ action: Action, _ place: UInt16, _ code: RejectionCode, _ account: AccountID) {
    state.outcome.errors.append(ActionError(action: place, code: code))
    let order: PlaceOrder
    switch action {
    case .place(let placed): order = placed
    case .trigger(let trigger): order = trigger.order
    case .placeInVolatility(let wanted): order = wanted.order
    default: return
    }
    // Who repeats a client id learns which order has it.
    var first: OrderID = 0
    if code == .duplicateClientId, let client = order.clientID, isTaken(client, account) {
      first = state.clientOrders[OwnNumber(account: account, number: client)]?.order ?? 0
    }
    state.outcome.orders.append(
      OrderOutcome(
        action: place, id: first, clientID: order.clientID, instrument: order.instrument, filled: 0,
        remaining: order.quantity, state: .rejected, error: code))
  }

  private mutating func run(_ action: Action, _ place: UInt16, _ transaction: Transaction) throws(Rejection) {
    let (account, signer) = (transaction.account, transaction.signer)
    switch action {
    case .place(let order): try self.place(order, place, account)
    case .cancel(let selector): try cancel(selector, place, account)
    case .amend(let amendment):
      try amend(amendment, place, account, path: .amend)
      // X3.
      state.followings = state.followings.filter { state.orders[$0.key].map(isFollowing) ?? false }
    case .deposit(let deposit):
      guard signer == inForce.custodian, !inForce.hasSources else { throw Rejection(.notAuthorized) }
      try self.deposit(deposit)
    case .withdraw(let amount, let destination, let source): try withdraw(amount, destination, source, account)
    case .cancelWithdrawal(let number): try cancelWithdrawal(number, account)
    case .attest(let word): try attest(word, signer, account)
    case .closeWithdrawal(let number, let paid):
      guard signer == inForce.custodian, !inForce.hasSources else { throw Rejection(.notAuthorized) }
      if paid, state.withdrawals[number]?.from ?? .min > state.timestamp { throw Rejection(.notDue) }
      try closeWithdrawal(number, paid)
    case .transfer(let to, let amount): try transfer(amount, to, account)
    case .observe(let observation):
      guard genesis.validators.contains(signer) else { throw Rejection(.notAuthorized) }
      try observe(observation, signer)
    case .list(let listings):
      guard signer == inForce.listingAuthority else { throw Rejection(.notAuthorized) }
      guard listings.count <= 1_024 else { throw Rejection(.limitReached) }
      for listing in listings { try list(listing) }
    case .measure(let change): try changeMeasure(change, signer: signer)
    case .setListingRule(let rule):
      guard signer == inForce.listingAuthority else { throw Rejection(.notAuthorized) }
      try setListingRule(rule)
    case .setState(let instrument, let new):
      guard signer == inForce.listingAuthority else { throw Rejection(.notAuthorized) }
      try setState(instrument, new)
    case .openSubAccount(let number): try openSubAccount(number, account)
    case .transferPositions(let transfer): try transferPositions(transfer, account)
    case .acceptPositions(let acceptance): try accept(acceptance, account)
    case .setMarginMode(let collateralised):
      guard portfolio(account).positions.isEmpty, state.ordersOf(account).isEmpty, state.cash(account) >= 0 else {
        throw Rejection(.notFlat)
      }
      state.accounts[account]?.isCollateralised = collateralised
    case .bid(let bid): try self.bid(bid, account)
    case .backstop(let limit): try offerBackstop(limit, account)
    case .fund(let amount): try changeFund(amount, account)
    case .quote(let quotes): try quote(quotes, place, account)
    case .protect(let limits): try protect(limits, account)
    case .lease(let span): try lease(span, account, signer)
    case .createCombo(let legs): try createCombo(legs, account)
    case .negotiate(let uses):
      // RFQ-2: of all actions up to this one, refused ones too.
      let quotes = transaction.actions.prefix(Int(place) + 1).reduce(0) { sum, action in
        if case .negotiate(let uses) = action { sum + uses.count } else { sum }
      }
      try negotiate(uses, quotes, account)
    case .delegate(let terms, let time): try delegate(terms, time, account)
    case .revoke(let key, false): try revoke(key, account)
    case .revoke(let key, true): try revokeAndCancel(key, place, account)
    case .trigger(let trigger): try placeTrigger(trigger, place, account)
    case .linked(let linked): try placeLinked(linked, place, account)
    case .placeInVolatility(let wanted): try placeInVolatility(wanted, place, account)
    case .proposeChange(let change): try propose(change, signer, account)
    case .approveChange(let id): try approve(id, signer, account)
    case .withdrawChange(let id): try withdrawMotion(id, signer, account)
    case .declareVersion(let version): try declare(version, signer, account)
    // An envelope is queued and never run, and a body cannot hold one.
    case .sealed: throw Rejection(.badSeal)
    // The model has no swaps, links or shards.
    case .port: throw Rejection(.notAuthorized)
    case .postBond(let amount): try postBond(amount, account, signer)
    case .releaseBond(let amount): try releaseBond(amount, account, signer)
    // What validators do to each other is not modelled.
    case .standby, .report, .reportEvidence:
      throw Rejection(.malformed)
    }
  }
}
