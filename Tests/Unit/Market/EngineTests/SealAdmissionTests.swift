// SEAL-4 to SEAL-6: what a body may hold, who gets a place in the queue, what it costs, and how envelopes leave unread.

import Clearing
import Governance
import Ledger
import Primitives
import SealQueue
import Testing
import Wire

@testable import EngineFixtures

@Suite struct SealAdmissionTests {
  let sealed = SealedMarket()
  let alice = Market.alice
  let bob = Market.bob
  let buy = futureOrder(.buy, 10)
  let fee = SealedMarket.fee
  let funds = usd(1_000_000)

  // MARK: Bytes

  @Test func `SEAL-4: a body is 1 to 64 orders, amendments or cancels, and nothing else`() throws {
    let order = PlaceOrder(instrument: Market.future(), side: .buy, quantity: 1, price: usd(1))
    let trigger = TriggerOrder(order: order, source: .mark, condition: .atOrBelow, level: usd(1))
    let allowed: [Action] = [
      buy, .cancel(.all), .amend(AmendOrder(order: .client(1), quantity: 1, price: 2)), .trigger(trigger),
      .placeInVolatility(VolatilityOrder(order: order, volatility: 500_000)),
      .linked(LinkedOrders(kind: .oneCancelsOther, order: order, triggers: [trigger])),
    ]
    for actions in [allowed, Array(repeating: buy, count: 64)] {
      #expect(try SealedBody.decode(SealedBody.encode(actions)) == actions)
    }
    let nested = Action.sealed(Envelope(key: .zero, payload: []))
    let refused: [[Action]] = [
      [], Array(repeating: buy, count: 65), [buy, nested], [.transfer(to: .zero, amount: 1)], [.quote([])],
      [.revoke(bob), buy],
    ]
    let body = SealedBody.encode([buy])
    for bytes in refused.map(SealedBody.encode) + [[], body + [0], Array(body.dropLast())] {
      #expect(throws: WireError.self) { try SealedBody.decode(bytes) }
    }
  }

  @Test func `SEAL-3: the label depends on the key and on every field but the actions and the signature`() {
    let base = sealed.market.transaction(alice, [buy])
    let changes: [(inout Transaction) -> Void] = [
      { _ in }, { $0.chain = .zero }, { $0.signer = bob }, { $0.account = .zero }, { $0.nonce += 1 },
      { $0.expiry += 1 }, { $0.clientID = 0 }, { $0.clientID = 1 }, { $0.mode = .allOrNothing },
    ]
    var labels = changes.map { change in
      var transaction = base
      change(&transaction)
      return transaction.label(for: SealedMarket.firstKey).wireBytes
    }
    labels.append(base.label(for: key(901)).wireBytes)
    #expect(Set(labels).count == changes.count + 1)
    var other = base
    other.actions = [.cancel(.all)]
    #expect(other.label(for: SealedMarket.firstKey).wireBytes == labels[0])
  }

  @Test func `VER-2: an envelope does not decode under version 1`() throws {
    let transaction = try #require(sealed.envelope(alice, [buy]).transaction)
    #expect(try WireReader.decode(Transaction.self, from: transaction.wireBytes) == transaction)
    let error = #expect(throws: WireError.self) {
      try WireReader.decode(Transaction.self, from: transaction.wireBytes, rules: ProtocolRules(version: 1))
    }
    #expect(error?.reason == .needsVersion(2))
  }

  @Test func `The sealed part of a receipt follows the bytes of a plain one`() throws {
    let plain = TransactionOutcome(hash: Market.chain, input: 3, status: .rejected, rejection: .expired)
    #expect(plain.wireBytes == Market.chain.bytes + [3, 0, 0, 0, 1, 1, 4, 0] + Array(repeating: 0, count: 18))
    var outcome = plain
    outcome.sealed = SealOutcome(state: .dropped, queuedHeight: 5, fee: 258)
    #expect(outcome.wireBytes == plain.wireBytes + [1, 1, 5, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2, 1, 0, 0, 0, 0, 0, 0])
    for value in [plain, outcome] {
      #expect(try WireReader.decode(TransactionOutcome.self, from: value.wireBytes) == value)
    }
  }

  // MARK: Admission

  @Test(arguments: [(400, 1), (1_168, 4), (4_240, 16)] as [(Int, Int64)])
  func `SEAL-5: an admitted envelope has an event, a held fee and no receipt`(bytes: Int, units: Int64) {
    let envelope = sealed.envelope(alice, [buy], payloadBytes: bytes)
    let counted = sealed.house.statistics.transactions
    sealed.queue(envelope)
    #expect(sealed.outcomes.isEmpty && sealed.house.statistics.transactions == counted)
    #expect(sealed.events.last == .sealQueued(transaction: envelope.hash, account: AccountID(alice), fee: units * fee))
    #expect(sealed.cash(alice) == funds - units * fee && sealed.cash(.sealFees) == units * fee)
    #expect(sealed.house.sealQueue.queued == 1 && sealed.house.sealLock == nil)
    #expect(sealed.house.queuedEnvelope(envelope.hash)?.queuedHeight == sealed.market.height)
  }

  @Test(arguments: [(0, 1), (399, 1), (400, 1), (4_240, 16), (100_000, 16)] as [(Int, Int64)])
  func `SEAL-5: a bad payload pays, and its nonce is used`(bytes: Int, units: Int64) {
    var envelope = sealed.envelope(alice, [buy], client: 5, payloadBytes: bytes)
    // The engine refuses what it cannot store, whatever the verdict says.
    envelope.isSealValid = bytes > 4_240
    let insurance = sealed.insurance
    #expect(sealed.refusal(envelope) == .badSeal)
    #expect(sealed.outcomes.first?.sealed == SealOutcome(state: .refused, fee: units * fee))
    #expect(sealed.cash(alice) == funds - units * fee && sealed.insurance == insurance + units * fee)
    #expect(sealed.refusal(envelope) == .nonceUsed && sealed.cash(alice) == funds - units * fee)
    #expect(sealed.refusal(sealed.envelope(alice, [buy], client: 5)) == nil)
  }

  @Test func `SEAL-5: a forged envelope costs the account nothing`() {
    var envelope = sealed.envelope(alice, [buy])
    (envelope.signatureValid, envelope.isSealValid) = (false, false)
    #expect(sealed.refusal(envelope) == .badSignature && sealed.cash(alice) == funds)
  }

  @Test func `SEAL-5: an envelope that was refused for a passing reason cannot be sent again`() {
    let early = sealed.envelope(alice, [buy])
    let stale = sealed.envelope(alice, [buy])
    sealed.activeKey = nil
    #expect(sealed.refusal(early) == .sealingUnavailable)
    sealed.activeKey = key(901)
    #expect(sealed.refusal(stale) == .sealKeyChanged)
    sealed.activeKey = SealedMarket.firstKey
    let (first, twin) = (sealed.envelope(alice, [buy], client: 1), sealed.envelope(alice, [buy], client: 1))
    sealed.queue(first, twin)
    #expect(sealed.outcomes.map(\.rejection) == [.duplicateClientId] && sealed.outcomes[0].duplicateOf == first.hash)
    sealed.block()
    sealed.block(verdict: .abandoned)
    for envelope in [early, stale, twin, first] { #expect(sealed.refusal(envelope) == .nonceUsed) }
    #expect(sealed.cash(alice) == funds)
  }

  @Test func `SEAL-5: with sealing off an envelope is refused, and the queue's tables stay empty`() {
    let off = SealedMarket(parameters: [.sealing: 0])
    #expect(off.refusal(off.envelope(alice, [buy])) == .sealingUnavailable && off.cash(alice) == funds)
    #expect(
      !off.market.state().contains { [SealQueueTable.envelopes, SealQueueTable.status].contains(TableID($0[0])) })
    #expect(off.house.market.portfolios.tables.accounts[AccountKey(.sealFees)] == nil)
  }

  @Test func `SEAL-3: an envelope shares its transaction with nothing`() throws {
    let action = try #require(sealed.envelope(alice, [buy]).transaction?.actions.first)
    for actions in [[action, buy], [buy, action], [action, action]] {
      var input = sealed.market.input(sealed.market.transaction(alice, actions))
      input.isSealValid = true
      #expect(sealed.refusal(input) == .mixedActions && sealed.events.isEmpty)
    }
  }

  @Test func `SEAL-5: a copy of a queued envelope gets no receipt, even after its expiry`() {
    let envelope = sealed.envelope(alice, [buy])
    sealed.queue(envelope, envelope)
    #expect(sealed.outcomes.isEmpty)
    sealed.market.time += 40 * second
    sealed.restart()
    sealed.queue(envelope)
    #expect(sealed.outcomes.isEmpty && sealed.house.sealQueue.queued == 1 && sealed.cash(alice) == funds - fee)
  }

  @Test func `SEAL-5: an owner has 16 places over all its accounts, and the queue has 256`() {
    let sub = AccountID(subAccount: 1, of: AccountID(alice))
    sealed.market.act(alice, .openSubAccount(1), .transfer(to: sub, amount: usd(10)))
    let others = (0..<16).map { key(500 + $0) }
    for other in others {
      let deposit = Deposit(account: AccountID(other), amount: usd(1), reference: Digest(words: other.words))
      sealed.market.act(Market.custodian, .deposit(deposit))
    }
    sealed.block((0..<17).map { sealed.envelope(alice, [buy], for: $0 % 2 == 0 ? nil : sub) }, mayClose: false)
    #expect(sealed.outcomes.map(\.rejection) == [.sealQueueFull] && sealed.outcomes[0].input == 16)
    sealed.block(others.flatMap { other in (0..<16).map { _ in sealed.envelope(other, [buy]) } })
    #expect(sealed.outcomes.map(\.rejection) == Array(repeating: .sealQueueFull, count: 16))
    #expect(sealed.house.sealedBatch?.envelopes.count == 256 && sealed.cash(others[15]) == usd(1))
    sealed.open(with: [sealed.envelope(alice, [buy])])
    #expect(sealed.outcomes.count == 256 && sealed.house.sealQueue.queued == 1)
  }

  @Test func `SEAL-5: the fee comes only from free cash`() {
    sealed.market.open(1_000, Market.future(), at: 100_000)
    sealed.market.setExcess(of: alice, to: fee - 1)
    let cash = sealed.cash(alice)
    #expect(sealed.refusal(sealed.envelope(alice, [buy])) == .insufficientMargin)
    var bad = sealed.envelope(alice, [buy])
    bad.isSealValid = false
    #expect(sealed.refusal(bad) == .badSeal && sealed.outcomes[0].sealed?.fee == 0 && sealed.cash(alice) == cash)
    #expect(sealed.refusal(sealed.envelope(Market.custodian, [buy])) == .insufficientMargin)
    sealed.market.setExcess(of: alice, to: fee)
    sealed.market.time += 4 * second
    // DUTY-1: the last marks will do.
    sealed.block([sealed.envelope(alice, [buy])])
    #expect(sealed.house.sealLock != nil)
  }

  @Test func `SEAL-5: a fee of zero needs no cash and opens no account`() {
    let free = SealedMarket(parameters: [.sealingFeeMicros: 0])
    free.block([free.envelope(Market.custodian, [.cancel(.all)])])
    free.open()
    #expect(free.outcomes.map(\.status) == [.executed] && free.outcomes[0].sealed?.fee == 0)
    #expect(free.house.market.portfolios.tables.accounts[AccountKey(.sealFees)] == nil)
  }

  @Test func `SEAL-5: a delegated key needs the trading scope`() {
    let account = AccountID(alice)
    #expect(sealed.refusal(sealed.envelope(bob, [buy], for: account)) == .notAuthorized)
    sealed.market.act(alice, .delegate(Delegation(key: bob, scope: [.cancel, .transfer], until: 1_000)))
    var bad = sealed.envelope(bob, [.cancel(.all)], for: account)
    bad.isSealValid = false
    #expect(sealed.refusal(bad) == .notAuthorized && sealed.cash(alice) == funds)
    sealed.market.act(alice, .delegate(Delegation(key: bob, scope: .trade, until: 1_000)))
    #expect(sealed.refusal(sealed.envelope(bob, [buy], for: account)) == nil)
    #expect(sealed.cash(alice) == funds - fee && sealed.cash(bob) == funds)
  }

  // MARK: Close

  @Test func `SEAL-6: a batch closes once the window has passed since the last close`() {
    let window = 20 * Duration64.millisecond
    let closed = sealed.market.time
    #expect(sealed.house.sealQueueDueTime == nil)
    sealed.block([sealed.envelope(alice, [buy]), sealed.envelope(bob, [buy])])
    #expect(sealed.house.sealLock == SealLock(height: sealed.market.height, time: closed, key: SealedMarket.firstKey))
    #expect(sealed.events.last == .sealClosed(key: SealedMarket.firstKey, envelopes: 2))
    #expect(sealed.house.sealQueueDueTime == nil && sealed.house.sealQueue.queued == 0)
    sealed.market.time = closed + window - 1
    sealed.open(with: [sealed.envelope(alice, [buy])])
    #expect(sealed.house.sealLock == nil && sealed.house.sealQueueDueTime == closed + window)
    sealed.market.time += 1
    sealed.block(mayClose: false)
    #expect(sealed.house.sealLock == nil)
    sealed.block()
    #expect(sealed.house.sealedBatch?.envelopes.count == 1)
  }

  @Test func `SEAL-6: an expired envelope is dropped unread, pays, and frees its client id`() {
    let envelope = sealed.envelope(alice, [buy], client: 9)
    let insurance = sealed.insurance
    sealed.queue(envelope)
    let queued = sealed.market.height
    sealed.market.time += 30 * second + 1
    sealed.block()
    #expect(sealed.outcomes.map(\.hash) == [envelope.hash] && sealed.outcomes[0].rejection == .expired)
    #expect(sealed.outcomes[0].sealed == SealOutcome(state: .dropped, queuedHeight: queued, fee: fee))
    #expect(sealed.house.sealQueue == SealQueueRecord() && sealed.insurance == insurance + fee)
    #expect(sealed.refusal(sealed.envelope(alice, [buy], client: 9)) == nil)
  }

  @Test(arguments: [key(901), nil] as [PublicKey?])
  func `SEAL-11: the queue is refunded when its key goes out of use`(next: PublicKey?) {
    let envelope = sealed.envelope(alice, [buy], client: 9)
    sealed.queue(envelope)
    sealed.restart()
    #expect(sealed.refusal(sealed.plain(alice, buy, client: 9)) == .duplicateClientId)
    sealed.activeKey = next
    sealed.block(next == nil ? [] : [sealed.envelope(bob, [buy])])
    #expect(sealed.outcomes.map(\.hash) == [envelope.hash] && sealed.outcomes[0].rejection == .sealKeyChanged)
    #expect(sealed.outcomes[0].sealed?.fee == 0 && sealed.cash(alice) == funds)
    #expect(sealed.house.sealLock?.key == next)
    sealed.block([sealed.plain(alice, buy, client: 9)], verdict: sealed.opening)
    #expect(sealed.outcomes.last?.status == .executed)
  }

  @Test func `SEAL-6: turning sealing off refunds the queue`() {
    let change = Action.proposeChange(.parameter(ParameterValue(.sealing, 0)))
    sealed.queue(
      sealed.envelope(alice, [buy]), sealed.plain(Market.validators[0], change),
      sealed.plain(Market.validators[1], .approveChange(1)), sealed.plain(Market.validators[2], .approveChange(1)))
    sealed.block()
    #expect(sealed.outcomes.map(\.rejection) == [.sealingUnavailable] && sealed.outcomes[0].sealed?.state == .dropped)
    #expect(sealed.cash(alice) == funds && sealed.house.sealLock == nil)
  }

  @Test(arguments: [false, true]) func `SEAL-11: resuming refunds the queue or the batch`(isLocked: Bool) {
    sealed.block([sealed.envelope(alice, [buy], client: 9)], mayClose: isLocked)
    var changes: [RecordChange] = []
    sealed.market.house.resume(with: sealed.house.validators, at: sealed.market.height, into: &changes)
    #expect(sealed.cash(alice) == funds && sealed.house.sealLock == nil && sealed.house.sealQueue.queued == 0)
    #expect(changes.contains { $0.table == SealQueueTable.envelopes && $0.value == nil })
    #expect(sealed.refusal(sealed.envelope(alice, [buy], client: 9)) == nil)
  }

  @Test func `INV-26 finds a held fee that belongs to no envelope`() {
    sealed.queue(sealed.envelope(alice, [buy]))
    var tamper = Tamper<QueuedEnvelopeKey, QueuedEnvelope> { table in
      for key in table.sortedKeys() { table.remove(key) }
    }
    sealed.market.house.visitTables(&tamper)
    #expect(sealed.house.checkSums().map(\.invariant) == [26, 26])
  }
}
