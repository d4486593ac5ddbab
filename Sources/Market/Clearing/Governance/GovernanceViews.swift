// Read access to governance, at the engine's height. Nothing here changes replicated state.

public import Governance
import Ledger
public import Primitives

extension ClearingHouse {
  // MARK: Membership

  var committee: Members { tables.governance.committee }
  var quorum: Int { committee.quorum }

  /// The present committee, in its order.
  public var validators: [Validator] { committee.validators }
  /// OPERATOR-1: the same with each validator's voting key in place of its identity key.
  public var voters: Members { tables.governance.voters }
  /// Counts committees from 0.
  public var committeeNumber: Epoch { committee.number }
  /// Every committee that there was, in order.
  public var committees: [(number: Epoch, record: CommitteeRecord)] { tables.governance.validatorSet.committees }
  /// What is not in force yet, in the order of proposing.
  public var changes: [(id: ChangeID, record: ChangeRecord)] { tables.governance.changes.all }
  /// V6: the committee with everything that is scheduled or approved; nil where nothing waits to be scheduled.
  public var nextValidators: [Validator]? { tables.governance.nextValidators }
  /// Who is decided to become a validator, or stands by to take one's place.
  public var expectedValidators: [PublicKey] { tables.governance.expectedValidators }

  /// Nil unless this validator or standby has one.
  public func operatorKey(of identity: PublicKey) -> PublicKey? { tables.governance.operatorKeys[identity] }

  /// Identity keys of a committee, present or past.
  public func committeeKeys(_ number: Epoch) -> [PublicKey]? {
    tables.governance.validatorSet.keys(ofCommittee: number)
  }

  /// Why V1 to V8 would refuse a proposal, an approval or a withdrawal in the next block; nil where they would not, and
  /// for every other action. Judged on a copy, which shares all tables but the one of changes.
  public func refusal(of action: Action, by signer: PublicKey) -> RejectionCode? {
    // Every voting key has an account.
    guard let account = portfolios.find(AccountID(signer)) else { return .notAuthorized }
    var copy: ClearingHouse = self
    do throws(Rejection) {
      switch action {
      case .proposeChange(let change): try copy.propose(change, signer: signer, account: account)
      case .approveChange(let id): try copy.approve(id, signer: signer, account: account)
      case .withdrawChange(let id): try copy.withdraw(id, signer: signer, account: account)
      default: break
      }
      return nil
    } catch { return error.code }
  }

  /// Why a market change would be refused if its turn came now. For a payout it goes through all holdings.
  public func refusal(of change: MarketChange) -> MarketChangeFault? { fault(of: change) ?? faultInCover(of: change) }

  // MARK: Protocol

  /// VER-1: of the open block, or of the last one.
  public var rules: ProtocolRules { tables.governance.protocolState.rules }
  /// V10: the version by which the last block was executed.
  public var protocolVersion: ProtocolVersion { rules.version }
  /// The version by which the next block is executed.
  public var nextProtocolVersion: ProtocolVersion {
    let height: Height = totals.height
    return tables.governance.version(after: height)
  }
  /// V13: the upgrade that is decided and not in force yet.
  public var upgrade: Upgrade? { tables.governance.changes.upgrade }
  /// The versions after 1 that this chain has run, oldest first.
  public var activations: [(version: ProtocolVersion, record: ActivationRecord)] {
    tables.governance.protocolState.activations
  }

  /// V14: what a program cannot follow that runs `newest` at most, in force or to come.
  public func upgrade(beyond newest: ProtocolVersion) -> Upgrade? { tables.governance.upgrade(beyond: newest) }

  /// VER-6: the version under which a present or past committee signed.
  public func version(ofCommittee number: Epoch) -> ProtocolVersion {
    tables.governance.protocolState.version(ofCommittee: number)
  }

  /// The present value. Before the migration has stored the parameter, the value that it will store.
  public func parameter(_ parameter: Parameter) -> Int64 { tables.governance.protocolState.value(of: parameter) }

  /// Nil until the migration has stored the parameter.
  public func parameterRecord(_ parameter: Parameter) -> ParameterRecord? {
    tables.governance.protocolState.record(of: parameter)
  }

  // MARK: Health and standby

  /// Nominated, resting and ready, ascending by key.
  public var standbys: [StandbyRecord] { tables.governance.standbys.all }

  /// Of somebody who stands by; nil for anybody else.
  public func standby(_ key: PublicKey) -> StandbyRecord? { tables.governance.standbys[key] }

  /// Of a validator of the present committee; nil for anybody else.
  public func health(of key: PublicKey) -> HealthRecord? { tables.governance.health.record(of: key, in: committee) }

  /// The faults of a present validator that count (H7).
  public func faults(of key: PublicKey) -> HealthFaults { tables.governance.health.faults(of: key, in: committee) }

  // MARK: Bonds and offences

  /// Everything that is posted.
  public var bonded: Amount { tables.accounts[AccountKey(.bonds)]?.cash ?? 0 }
  /// Those that are remembered, by committee and key.
  public var offences: [(key: OffenceKey, record: OffenceRecord)] { tables.governance.offences.all }

  /// Nil where it was not punished, or is forgotten (J4).
  public func offence(_ key: OffenceKey) -> OffenceRecord? { tables.governance.offences[key] }

  /// J5: no change may bring this key among the validators.
  public func isJailed(_ key: PublicKey) -> Bool { tables.governance.offences.isJailed(key, at: totals.height) }

  /// Of any key, whether a validator's or not.
  public func standing(of key: PublicKey) -> StandingView { tables.governance.standing(of: key, at: totals.height) }

  /// INV-23: the account of the bonds holds exactly what was posted and not taken or released.
  func checkBonds() -> [Violation] {
    var found: [Violation] = []
    var sum: Int128 = 0
    tables.governance.bonds.forEach { id, amount in
      sum += Int128(amount)
      if amount <= 0 { found.append(Violation(invariant: 23, detail: "a bond of \(amount)")) }
      if !tables.accounts.contains(AccountKey(id)) {
        found.append(Violation(invariant: 23, detail: "a bond of nobody"))
      }
    }
    let held: Int128 = Int128(bonded)
    if held != sum { found.append(Violation(invariant: 23, detail: "\(held) held for bonds of \(sum)")) }
    return found
  }
}
