// Scripted scenarios for what the engine promises a custodian (CUSTODY-9) and a reporter of evidence (PERIOD-1).

import Clearing
import Governance
import Ledger
import Primitives
import SealQueue

enum CustodyScenario: CaseIterable, Sendable {
  case withdrawalInWaitingBlock, evidenceAfterFastBlocks, resumption

  /// The first expectation that does not hold.
  func violation() -> String? {
    do throws(ScenarioFailure) {
      switch self {
      case .withdrawalInWaitingBlock: try whatVerifiesIsNeverRefunded()
      case .resumption: try aResumedChainPaysAndDebitsOnce()
      case .evidenceAfterFastBlocks: try aBondOutlastsFastBlocks()
      }
      return nil
    } catch {
      return error.expectation
    }
  }
}

private func whatVerifiesIsNeverRefunded() throws(ScenarioFailure) {
  let chain = ScriptedChain()
  let bob = ScriptedMarket.bob
  chain.block([ScriptedMarket.alice, bob].map { chain.input($0, .withdraw(amount: usd(500), destination: [1])) })
  var envelope = chain.input(
    bob, .sealed(Envelope(key: ScriptedChain.sealingKey, payload: Array(repeating: 7, count: 400))))
  envelope.isSealValid = true
  chain.block([envelope])
  try require(chain.house.sealLock != nil && chain.house.withdrawal(2) != nil, "a withdrawal waits behind a lock")
  chain.time += Duration64.minute
  chain.block([])
  let isPaid = chain.house.withdrawal(2)?.isAuthorised(at: chain.time) == true
  chain.time += 1
  chain.block([chain.input(bob, .cancelWithdrawal(number: 2))], verdict: .abandoned)
  try require(!isPaid || chain.house.withdrawal(2) != nil, "a withdrawal that verified is not refunded")
}

private func aBondOutlastsFastBlocks() throws(ScenarioFailure) {
  let chain = ScriptedChain()
  let validators = ScriptedChain.validators
  let leaver = validators[4]
  chain.block([
    chain.input(leaver, .postBond(amount: usd(1_000))), chain.input(leaver, .proposeChange(.remove(leaver))),
  ])
  chain.block(validators.prefix(3).map { chain.input($0, .approveChange(1)) })
  chain.block([], steps: [.schedule])
  chain.block([], steps: [.adopt])
  try require(chain.house.committeeNumber == 1 && chain.house.bonded > 0, "a bonded validator has left")
  chain.height += GovernanceLimits.evidenceWindow
  chain.time += Duration64.hour
  chain.block([chain.input(leaver, .releaseBond(amount: usd(1_000)))])
  try require(chain.house.bonded == usd(1_000), "its bond is still there an hour later")
}

private func aResumedChainPaysAndDebitsOnce() throws(ScenarioFailure) {
  let chain = ScriptedChain()
  chain.block([chain.input(ScriptedMarket.alice, .withdraw(amount: usd(50), destination: [1]))])
  chain.resume()
  try require(chain.house.withdrawal(1)?.isAuthorised(at: chain.time) == false, "RESUME-6: an open withdrawal waits")
  let step = ReconciliationStep.payout(
    source: 0, withdrawal: 2, account: AccountID(ScriptedMarket.bob), amount: usd(20))
  for _ in 0..<2 { chain.block(ScriptedChain.validators.map { chain.input($0, .attest(step.attestation)) }) }
  try require(chain.house.statistics.withdrawals == usd(20), "RESUME-7: a payout is booked once")
}

/// Five validators, sealing, and custody terms under which a day takes one delayed withdrawal of 500 USD.
private final class ScriptedChain {
  static let validators: [PublicKey] = (1...5).map { PublicKey(words: (0xabcd, 1, 0, $0)) }
  static let sealingKey: PublicKey = PublicKey(words: (0xabcd, 2, 0, 0))

  private(set) var house: ClearingHouse
  var time: Timestamp = 1_767_600_000 * Duration64.second
  var height: Height = 0
  private var nonces: UInt64 = 0

  init() {
    let owners = [ScriptedMarket.alice, ScriptedMarket.bob, Self.validators[4]]
    var genesis = MarketGenesis(
      network: "test", time: time, underlyings: [UnderlyingTerms(symbol: "BTC")], custodian: ScriptedMarket.carol,
      listingAuthority: ScriptedMarket.authority, validators: Self.validators,
      accounts: owners.map { FundedAccount(account: AccountID($0), amount: usd(1_000)) })
    var custody = CustodyTerms(sources: ["bank"])
    (custody.networkDaily, custody.largeFrom, custody.delay) = (usd(1_000), usd(100), Duration64.minute)
    genesis.custody = custody
    let members = Self.validators.enumerated().map { Validator(name: "v\($0)", key: $1, host: "h\($0)", port: 1) }
    house = ClearingHouse(
      genesis: genesis, chain: .zero, validators: members, version: newestProtocolVersion,
      parameters: [ParameterValue(.sealing, 1)])
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
  }

  func resume() {
    let members = house.validators
    var changes: [RecordChange] = []
    height += 1
    house.resume(with: members, at: height, attempt: 1, into: &changes)
  }

  func input(_ signer: PublicKey, _ action: Action) -> TransactionInput {
    nonces += 1
    let transaction = Transaction(
      chain: .zero, signer: signer, nonce: Nonce.make(time: time, random: nonces), expiry: time + Duration64.minute,
      actions: [action])
    return TransactionInput(hash: Digest(words: (nonces, 0, 0, 0)), transaction: transaction, signatureValid: true)
  }

  func block(_ transactions: [TransactionInput], steps: [MembershipStep] = [], verdict: BatchVerdict = .waiting) {
    height += 1
    var result = BlockResult()
    house.apply(
      BlockInput(
        height: height, timestamp: time, transactions: transactions, membership: steps,
        sealing: SealingInput(key: Self.sealingKey, verdict: verdict)), into: &result)
    house.releaseBlock()
  }
}
