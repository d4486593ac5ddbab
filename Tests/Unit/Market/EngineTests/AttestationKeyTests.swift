// A key that attests deposits and payments for a validator, and can do nothing else (ATTEST-1 to ATTEST-3).

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct AttestationKeyTests: CustodyFixture {
  private let validators: [PublicKey] = Market.validators
  /// The attestation keys of the validators, in their order.
  private let attesters: [PublicKey] = (800..<804).map { key($0) }
  private let operatorKey: PublicKey = key(700)

  private func naming(_ key: PublicKey?) -> Action { .proposeChange(.attestationKey(key)) }

  /// A deposit to an account that has never signed, so that it can be reversed.
  private func deposit(_ dollars: Int64 = 7) -> Action {
    .attest(.deposit(source: 0, number: 1, account: AccountID(key(900)), amount: usd(dollars)))
  }

  /// A market in which every validator has named its attestation key.
  private func delegated() -> Market {
    let market = market()
    for (validator, key) in zip(validators, attesters) { #expect(market.act(validator, naming(key)).rejection == nil) }
    return market
  }

  private func send(_ action: Action, by signers: [PublicKey], in market: Market) -> [RejectionCode?] {
    signers.map { market.act($0, action).rejection }
  }

  private func enact(_ change: ValidatorChange, in market: Market) {
    market.decide(change)
    for step in [MembershipStep.scheduleNext, .adopt] {
      market.height += 1
      market.house.apply(
        BlockInput(height: market.height, timestamp: market.time, transactions: [], membership: [step]),
        into: &market.result)
      market.house.releaseBlock()
    }
  }

  // MARK: Naming

  @Test func `ATTEST-1: the voting key names it at once, without a vote or a change number`() {
    let market = market()
    #expect(send(naming(attesters[0]), by: [Market.alice, validators[0]], in: market) == [.notAuthorized, nil])
    #expect(market.house.attestationKey(of: validators[0]) == attesters[0])
    #expect(market.house.changes.isEmpty && market.house.statistics.nextChange == 1)
    market.act(validators[1], .proposeChange(.operatorKey(operatorKey, of: validators[1])))
    #expect(send(naming(attesters[1]), by: [validators[1], operatorKey], in: market) == [.notAuthorized, nil])
    #expect(market.house.attestationKey(of: validators[1]) == attesters[1])
  }

  @Test func `ATTEST-1: a key that has another role among the validators is refused`() {
    let market = delegated()
    market.act(validators[1], .proposeChange(.operatorKey(operatorKey, of: validators[1])))
    for taken in [validators[0], validators[2], operatorKey, attesters[2]] {
      #expect(market.act(validators[0], naming(taken)).rejection == .validatorConflict)
    }
    #expect(market.act(validators[0], naming(.zero)).rejection == .badTerms)
    #expect(market.house.attestationKey(of: validators[0]) == attesters[0])
  }

  @Test func `ATTEST-1 ATTEST-3: sixteen keys a day, and a revocation is always possible`() {
    let market = market()
    func name(_ key: PublicKey?) -> RejectionCode? { market.act(validators[0], naming(key)).rejection }
    for number in 0..<16 as Range<UInt64> { #expect(name(key(810 + number)) == nil) }
    #expect(name(key(825)) == nil, "naming the present key again changes nothing")
    #expect(name(key(826)) == .limitReached && market.account(key(826)) == nil)
    #expect(name(nil) == nil && name(key(826)) == .limitReached)
    #expect(market.act(validators[1], naming(attesters[1])).rejection == nil)
    market.time += Duration64.day
    #expect(name(key(826)) == nil)
  }

  @Test func `ATTEST-1 ATTEST-2: a standby's key attests only once it has a seat`() {
    let market = market()
    let standby = Chamber.new(200)
    #expect(send(.standby(.nominate(standby)), by: Array(validators.prefix(3)), in: market) == [nil, nil, nil])
    #expect(market.act(standby.key, naming(attesters[0])).rejection == nil)
    #expect(market.act(attesters[0], deposit()).rejection == .notAuthorized)
    enact(.replace(validators[3], by: standby), in: market)
    #expect(market.act(attesters[0], deposit()).rejection == nil)
  }

  // MARK: Attesting

  @Test func `ATTEST-2: attestation keys and voting keys together book deposits and payments`() {
    let market = delegated()
    let signers = [attesters[0], validators[1], attesters[2]]
    #expect(send(deposit(), by: signers, in: market) == [nil, nil, nil] && market.house.source(0).received == usd(7))
    #expect(market.act(Market.alice, .withdraw(amount: usd(50), destination: [1], source: 1)).rejection == nil)
    #expect(
      send(payment(1, true), by: signers, in: market) == [nil, nil, nil] && market.house.source(1).paid == usd(50))
  }

  @Test func `ATTEST-2: a validator counts once, and either key replaces what the other said`() {
    let market = delegated()
    let signers = [validators[0], attesters[0], attesters[1], validators[1], attesters[0]]
    #expect(send(deposit(), by: signers, in: market).allSatisfy { $0 == nil } && market.house.source(0).received == 0)
    market.act(validators[0], deposit(8))
    market.act(attesters[2], deposit())
    #expect(market.house.source(0).received == 0)
    market.act(attesters[3], deposit())
    #expect(market.house.source(0).received == usd(7))
  }

  @Test func `ATTEST-2: only voting keys reverse a deposit`() {
    let market = delegated()
    _ = send(deposit(), by: Array(attesters.prefix(3)), in: market)
    #expect(send(deposit(-7), by: attesters, in: market).allSatisfy { $0 == .notAuthorized })
    #expect(send(deposit(-7), by: Array(validators.prefix(3)), in: market) == [nil, nil, nil])
    #expect(market.house.source(0).hasExecuted(1) && market.house.source(0).received == 0)
  }

  @Test func `ATTEST-2 RESUME-7: only voting keys take the steps of a reconciliation`() {
    let market = delegated()
    var changes: [RecordChange] = []
    market.house.resume(with: market.house.validators, at: market.height, attempt: 1, into: &changes)
    let finish = Action.attest(ReconciliationStep.finish.attestation)
    #expect(send(finish, by: [attesters[0], validators[0]], in: market) == [.notAuthorized, nil])
    #expect(market.act(attesters[0], deposit()).rejection == nil)
  }

  @Test func `ATTEST-2: the key has no vote and no duty of its validator`() {
    let market = delegated()
    #expect(market.act(validators[0], .proposeChange(.add(Chamber.new(200)))).rejection == nil)
    let actions: [Action] = [
      .proposeChange(.add(Chamber.new(201))), .proposeChange(.market(.underlying("SOL"))), .approveChange(1),
      .withdrawChange(1), naming(key(810)), naming(nil), .proposeChange(.operatorKey(operatorKey, of: validators[0])),
      .standby(.nominate(Chamber.new(202))), .report(LatenessReport(committee: 0, late: [1])),
      .observe(market.observation(100_000, 4_000)),
    ]
    for action in actions { #expect(market.act(attesters[0], action).rejection == .notAuthorized, "\(action)") }
  }

  @Test func `ATTEST-2: no other validator can give it a vote alone`() {
    let market = delegated()
    let seizure = Action.proposeChange(.operatorKey(attesters[0], of: validators[3]))
    #expect(market.act(validators[3], seizure).rejection == .validatorConflict)
  }

  @Test func `ATTEST-2: a key that becomes a validator's own counts for that validator only`() {
    let market = delegated()
    market.act(attesters[0], deposit())
    enact(.replaceKey(validators[3], by: attesters[0]), in: market)
    _ = send(deposit(), by: [attesters[0], attesters[1]], in: market)
    #expect(market.house.attesters.place(of: attesters[0]) == 3 && market.house.source(0).received == 0)
  }

  // MARK: Ending

  @Test(arguments: [nil, key(810)])
  func `ATTEST-3: a revocation or another key voids its pending attestations`(next: PublicKey?) {
    let market = delegated()
    _ = send(deposit(), by: [attesters[0], attesters[1]], in: market)
    #expect(market.act(validators[0], naming(next)).rejection == nil)
    #expect(send(deposit(), by: [attesters[0], attesters[2]], in: market) == [.notAuthorized, nil])
    #expect(market.house.source(0).received == 0)
    market.act(next ?? validators[0], deposit())
    #expect(market.house.source(0).received == usd(7))
  }

  @Test func `ATTEST-3: it ends with a new operator key`() {
    let market = delegated()
    market.act(validators[3], .proposeChange(.operatorKey(operatorKey, of: validators[3])))
    #expect(market.act(attesters[3], deposit()).rejection == .notAuthorized)
    #expect(market.act(operatorKey, naming(attesters[3])).rejection == nil)
    market.decide(.operatorKey(key(701), of: validators[3]))
    #expect(market.act(attesters[3], deposit()).rejection == .notAuthorized)
    #expect(market.house.attestationKey(of: validators[3]) == nil)
  }

  @Test(arguments: [false, true])
  func `ATTEST-3: it outlasts a rotation only if an operator key has named it`(hasOperatorKey: Bool) {
    let market = market()
    if hasOperatorKey { market.act(validators[3], .proposeChange(.operatorKey(operatorKey, of: validators[3]))) }
    #expect(market.act(hasOperatorKey ? operatorKey : validators[3], naming(attesters[3])).rejection == nil)
    enact(.replaceKey(validators[3], by: key(300)), in: market)
    #expect(market.act(attesters[3], deposit()).rejection == (hasOperatorKey ? nil : .notAuthorized))
  }

  @Test func `ATTEST-3: it ends when its validator leaves, and does not return with it`() {
    let market = delegated()
    let leaver = Validator(name: "back", key: validators[3], host: "back", port: 1)
    market.act(attesters[3], deposit())
    enact(.replace(leaver.key, by: Chamber.new(200)), in: market)
    enact(.replace(key(200), by: leaver), in: market)
    #expect(send(deposit(), by: [attesters[3], attesters[0], attesters[1]], in: market) == [.notAuthorized, nil, nil])
    #expect(market.house.source(0).received == 0 && market.house.attestationKey(of: leaver.key) == nil)
  }

  @Test func `ATTEST-1 ATTEST-3: a transaction that is undone names and revokes nothing`() {
    let market = delegated()
    for next in [nil, key(810)] {
      #expect(market.act(validators[0], naming(next), .approveChange(9), mode: .allOrNothing).rejection != nil)
      #expect(market.house.attestationKey(of: validators[0]) == attesters[0] && market.account(key(810)) == nil)
    }
  }
}
