import Audits
import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

/// A network whose validators have names and addresses, as many as wanted.
struct Chamber {
  let market = Market(priced: false)
  let validators: [PublicKey]
  var house: ClearingHouse { market.house }

  /// `declared` is what the first validators say about themselves.
  init(_ count: Int = 4, version: ProtocolVersion = newestProtocolVersion, declared: [OperatorData] = []) {
    validators = (0..<count).map { $0 < 4 ? Market.validators[$0] : key(1_000 + UInt64($0)) }
    var genesis = Market.genesis()
    genesis.validators = validators
    let members = validators.enumerated().map {
      Validator(
        name: "v\($0)", key: $1, host: "10.0.0.\($0)", port: 7000, data: declared.dropFirst($0).first ?? OperatorData())
    }
    market.house = ClearingHouse(genesis: genesis, chain: Market.chain, validators: members, version: version)
    market.genesisChanges.removeAll()
    market.house.sealGenesis(into: &market.genesisChanges)
  }

  static func new(_ number: UInt64, name: String? = nil, host: String? = nil) -> Validator {
    Validator(name: name ?? "new \(number)", key: key(number), host: host ?? "10.0.1.\(number)", port: 7000)
  }

  func propose(_ change: ValidatorChange, by place: Int = 0) -> RejectionCode? {
    market.act(validators[place], .proposeChange(change)).rejection
  }

  func approve(_ id: ChangeID, by places: [Int]) -> [RejectionCode?] {
    places.map { market.act(validators[$0], .approveChange(id)).rejection }
  }

  /// By as many as are needed, the proposer first.
  func agree(_ change: ValidatorChange, by place: Int = 0, _ id: ChangeID) {
    #expect(propose(change, by: place) == nil)
    approveAll(id)
  }

  func approveAll(_ id: ChangeID) {
    for signer in house.validators.map(\.key) where record(id)?.approvedAt == nil {
      if record(id)?.approvals.contains(signer) == false {
        #expect(market.act(signer, .approveChange(id)).rejection == nil)
      }
    }
    #expect(record(id)?.approvedAt != nil)
  }

  func record(_ id: ChangeID) -> ChangeRecord? { house.changes.first { $0.id == id }?.record }

  func block(_ steps: [MembershipStep], _ transactions: [Transaction] = [], release: Bool = true) {
    let inputs = transactions.map { market.input($0) }
    market.height += 1
    market.house.apply(
      BlockInput(height: market.height, timestamp: market.time, transactions: inputs, membership: steps),
      into: &market.result)
    #expect(market.house.checkInvariants().isEmpty)
    if release { market.house.releaseBlock() }
  }

  /// Puts every approved change in force, by the steps that key generation takes under the present version.
  func enact() {
    guard house.rules.changesValidatorsPromptly else {
      block([.schedule])
      return block([.adopt])
    }
    while house.validatorsAfterNextChange != nil {
      block([.scheduleNext])
      block([.adopt])
    }
  }

  /// The change whose turn it is begins, and fails in the following block.
  func failNext(_ failure: ChangeFailure) {
    block([.scheduleNext])
    block([.failAttempt(failure)])
  }

  /// What the state keeps of a change's end or last failure (CHANGE-6).
  func outcome(of id: ChangeID) -> ChangeOutcome.State? { house.changeOutcomes.first { $0.id == id }?.state }

  var outcomes: [RejectionCode?] { market.result.outcomes.map(\.rejection) }
  var keys: [PublicKey] { house.validators.map(\.key) }

  func prices(_ signers: [PublicKey], _ dollars: Int64) {
    block([], signers.map { market.transaction($0, [.observe(market.observation(dollars, 4_000))]) })
  }

  var index: Price? { market.house.instrument(Market.option(100_000))?.index }
}
