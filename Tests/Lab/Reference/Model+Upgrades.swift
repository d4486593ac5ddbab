// Protocol upgrades and parameter changes by a quorum of the genesis validators: V1, V2, V4, V5, V10 to V13, VER-8,
// UPGRADE-1 to UPGRADE-3, VOTE-1, VOTE-2 and OPERATOR-1 to OPERATOR-4.

import Clearing
package import Governance
package import Primitives

/// A proposed upgrade, parameter or market change that is not in force yet.
package struct Motion {
  enum Subject {
    case upgrade(Upgrade)
    case timedUpgrade(TimedUpgrade)
    case parameter(ParameterValue)
    case market(MarketChange)
    case operatorKey(PublicKey, of: PublicKey)
  }

  var subject: Subject
  var proposer: PublicKey
  var proposedAt: Height
  var approvals: Set<PublicKey>
  /// VOTE-1: the time of the first block under that rule in which it was open.
  var openSince: Timestamp?

  var change: ValidatorChange {
    switch subject {
    case .upgrade(let upgrade): .upgrade(upgrade)
    case .timedUpgrade(let upgrade): .timedUpgrade(upgrade)
    case .parameter(let new): .parameter(new)
    case .market(let change): .market(change)
    case .operatorKey(let key, let identity): .operatorKey(key, of: identity)
    }
  }
}

extension Model {
  /// A rule that is newer than `oldestVersion` asks its flag here.
  package var protocolRules: ProtocolRules { ProtocolRules(version: state.version) }

  package func parameter(_ parameter: Parameter) -> Int64 {
    if let value = state.parameters[parameter] { return value }
    let isUnlimited = parameter == .instantDepositDollars && genesis.network == "test"
    return isUnlimited ? 1_000_000_000_000 : parameter.terms.initial
  }

  var voters: [PublicKey] { genesis.validators.map { state.operatorKeys[$0] ?? $0 } }

  private var faults: Int { (genesis.validators.count - 1) / 3 }
  private var quorumOfVoters: Int { (genesis.validators.count + faults) / 2 + 1 }

  func isDecided(_ motion: Motion) -> Bool { motion.approvals.count >= quorumOfVoters }

  /// At the start of a block. Returns whether it activates another version.
  mutating func enactMotions(at time: Timestamp) -> Bool {
    let former: ProtocolVersion = state.version
    for (id, motion) in state.motions where isDecided(motion) {
      switch motion.subject {
      case .upgrade(let upgrade): if upgrade.from <= state.height { state.version = upgrade.version }
      case .timedUpgrade(let upgrade):
        if state.upgradeDueSince.map({ $0 + Height(faults) + 9 }) == state.height { state.version = upgrade.version }
      case .parameter(let new): (state.parameters[new.parameter], state.motions[id]) = (new.value, nil)
      case .market, .operatorKey: break
      }
    }
    for (id, motion) in state.motions {
      if case .timedUpgrade(let upgrade) = motion.subject, upgrade.version <= state.version { state.motions[id] = nil }
      guard case .upgrade(let upgrade) = motion.subject else { continue }
      let isHalfOver: Bool = 2 * (state.height - motion.proposedAt) >= upgrade.from - motion.proposedAt
      if upgrade.version <= state.version || isHalfOver && !isDecided(motion) { state.motions[id] = nil }
    }
    lapseMotions(at: time)
    return state.version != former
  }

  /// VOTE-1, V12
  private mutating func lapseMotions(at time: Timestamp) {
    for (id, motion) in state.motions.sorted(by: { $0.key < $1.key }) where !isDecided(motion) {
      guard let since = motion.openSince else { continue }
      var isOver = time - since >= 7 * Duration64.day
      if case .timedUpgrade(let upgrade) = motion.subject, time >= since / 2 + upgrade.time / 2 { isOver = true }
      guard isOver else { continue }
      state.motions[id] = nil
      state.lapsed.append(
        ChangeOutcome(
          id, motion.change, cause: .proposal, wasApproved: false, state: .dropped(.lapsed), at: state.height))
    }
  }

  /// At the end of a block, also of one that waits.
  mutating func endMotions(at time: Timestamp) {
    guard protocolRules.lapsesOpenVotes else { return }
    for (id, motion) in state.motions where motion.openSince == nil { state.motions[id]?.openSince = time }
    for outcome in state.lapsed { state.emit(.validatorChange(outcome)) }
    state.lapsed = []
    let isDue = state.motions.values.contains { motion in
      guard case .timedUpgrade(let upgrade) = motion.subject, isDecided(motion), upgrade.time <= time else {
        return false
      }
      let oldest = state.upgradeDueSince == nil ? time - 15 * Duration64.second : .min
      return state.declaredVersions.values.count { $0.version >= upgrade.version && $0.time >= oldest }
        >= quorumOfVoters
    }
    state.upgradeDueSince = isDue ? state.upgradeDueSince ?? state.height : nil
  }

  /// UPGRADE-2
  mutating func declare(_ version: ProtocolVersion, _ signer: PublicKey, _ account: AccountID) throws(Rejection) {
    guard genesis.validators.contains(signer), account.words == signer.words else { throw Rejection(.notAuthorized) }
    state.declaredVersions[signer] = (version, state.timestamp)
  }

  mutating func propose(_ change: ValidatorChange, _ signer: PublicKey, _ account: AccountID) throws(Rejection) {
    let subject: Motion.Subject
    switch change {
    case .upgrade(let upgrade): subject = .upgrade(upgrade)
    case .timedUpgrade(let upgrade): subject = .timedUpgrade(upgrade)
    case .parameter(let new): subject = .parameter(new)
    case .market(let change): subject = .market(change)
    case .operatorKey(let key, let identity):
      try check(operatorKey: key, of: identity)
      if state.operatorKeys[identity] == nil, signer == identity, account.words == signer.words {
        // ATTEST-2: only a quorum can give an attestation key a vote.
        guard voter(behind: key) == nil else { throw Rejection(.validatorConflict) }
        return set(operatorKey: key, of: identity)
      }
      subject = .operatorKey(key, of: identity)
    case .attestationKey(let key): return try name(attestationKey: key, signer, account)
    // Changes of the committee are not modelled.
    default: throw Rejection(.malformed)
    }
    try requireValidator(signer, account)
    if case .market(let change) = subject, let code = refusal(of: change) { throw Rejection(code) }
    let open: Int = state.motions.values.count { $0.proposer == signer && !isDecided($0) }
    guard open < max(1, min(4, 32 / genesis.validators.count)) else { throw Rejection(.limitReached) }
    let id: ChangeID = state.nextMotion
    state.nextMotion += 1
    state.motions[id] = Motion(subject: subject, proposer: signer, proposedAt: state.height, approvals: [])
    try approve(id, signer, account)
  }

  mutating func approve(_ id: ChangeID, _ signer: PublicKey, _ account: AccountID) throws(Rejection) {
    if case .operatorKey(let key, let identity)? = state.motions[id]?.subject {
      try check(operatorKey: key, of: identity)
    }
    try requireValidator(signer, account)
    guard var motion = state.motions[id] else { throw Rejection(.unknownChange) }
    if case .market(let change) = motion.subject, let code = refusal(of: change) { throw Rejection(code) }
    guard motion.approvals.insert(signer).inserted else { throw Rejection(.changeClosed) }
    switch motion.subject {
    case .upgrade(let upgrade):
      guard !protocolRules.schedulesUpgradesByTime, upgrade.version == state.version + 1, upgrade.from > state.height
      else { throw Rejection(.badUpgrade) }
    case .timedUpgrade(let upgrade):
      guard upgrade.version == state.version + 1, upgrade.time > state.timestamp else { throw Rejection(.badUpgrade) }
    case .parameter(let new):
      guard new.parameter.range(under: protocolRules).contains(new.value) else { throw Rejection(.badTerms) }
    case .market:
      let decided = state.motions.values.count { if case .market = $0.subject { isDecided($0) } else { false } }
      guard decided < 32 else { throw Rejection(.limitReached) }
    case .operatorKey(let key, let identity):
      guard isDecided(motion) else { break }
      state.motions[id] = nil
      return set(operatorKey: key, of: identity)
    }
    if isDecided(motion) {
      state.motions = state.motions.filter { !isDecided($0.value) || !Self.isRival($0.value.subject, motion.subject) }
    }
    state.motions[id] = motion
  }

  mutating func withdrawMotion(_ id: ChangeID, _ signer: PublicKey, _ account: AccountID) throws(Rejection) {
    try requireValidator(signer, account)
    guard let motion = state.motions[id] else { throw Rejection(.unknownChange) }
    guard motion.proposer != signer else { return state.motions[id] = nil }
    // VOTE-2
    guard protocolRules.withdrawsApprovals, motion.approvals.contains(signer) else { throw Rejection(.notAuthorized) }
    guard !isDecided(motion) else { throw Rejection(.changeClosed) }
    state.motions[id]?.approvals.remove(signer)
  }

  private func check(operatorKey key: PublicKey, of identity: PublicKey) throws(Rejection) {
    guard genesis.validators.contains(identity) else { throw Rejection(.unknownValidator) }
    guard !isReserved(AccountID(key)) else { throw Rejection(.badTerms) }
    guard !(genesis.validators + voters).contains(key) else { throw Rejection(.validatorConflict) }
  }

  private mutating func set(operatorKey key: PublicKey, of identity: PublicKey) {
    let former = state.operatorKeys.updateValue(key, forKey: identity) ?? identity
    // ATTEST-3
    (state.attestationKeys[former], state.namings[former]) = (nil, nil)
    for (id, motion) in state.motions where isDecided(motion) && motion.proposer == former {
      state.motions[id]?.proposer = key
    }
    for (id, motion) in state.motions where !isDecided(motion) {
      state.motions[id]?.approvals.remove(former)
      if motion.proposer == former { state.motions[id] = nil }
    }
    if state.accounts[AccountID(key)] == nil { state.open(AccountID(key)) }
  }

  /// Whether deciding one replaces the other.
  private static func isRival(_ one: Motion.Subject, _ other: Motion.Subject) -> Bool {
    switch (one, other) {
    case (.upgrade, .upgrade), (.timedUpgrade, .timedUpgrade): true
    case (.parameter(let a), .parameter(let b)): a.parameter == b.parameter
    default: false
    }
  }

  func requireValidator(_ signer: PublicKey, _ account: AccountID) throws(Rejection) {
    guard voters.contains(signer), account.words == signer.words else { throw Rejection(.notAuthorized) }
  }
}
