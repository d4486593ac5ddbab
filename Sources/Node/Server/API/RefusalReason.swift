// Says why a key's proposal or vote is refused, where the words of the rejection code leave that open (OPERATOR-1, ATTEST-1,
// ATTEST-2).

public import Clearing
import Governance
public import Primitives

public struct RefusalReason {
  private let signer: PublicKey
  private let clearing: ClearingHouse

  public init(to signer: PublicKey, in clearing: ClearingHouse) {
    self.signer = signer
    self.clearing = clearing
  }

  public func message(for code: RejectionCode, of action: Action) -> String {
    if case .proposeChange(.attestationKey) = action, let message = Self.message(forNaming: code) { return message }
    if let message = message(forVote: code, of: action) { return message }
    guard code == .notAuthorized, clearing.voters.place(of: signer) == nil else { return code.message }
    return "\(code.message) \(missingVote)"
  }

  /// UPGRADE-1, VOTE-2
  private func message(forVote code: RejectionCode, of action: Action) -> String? {
    let rules = clearing.rules
    let isVoter = clearing.voters.place(of: signer) != nil
    switch (code, action) {
    case (.badUpgrade, _) where rules.schedulesUpgradesByTime:
      return "An upgrade must name the next protocol version, \(rules.version &+ 1), and a time that is still to come."
    case (.notAuthorized, .withdrawChange) where isVoter:
      return rules.withdrawsApprovals
        ? "This validator has neither proposed nor approved the change, so it has nothing to withdraw."
        : "Only its proposer can withdraw a change. An approval can be withdrawn from protocol version 7 on."
    case (.changeClosed, .withdrawChange):
      return
        "A quorum has decided the change, so its approvals stand. Its proposer can withdraw it unless it is under way."
    default: return nil
    }
  }

  private static func message(forNaming code: RejectionCode) -> String? {
    switch code {
    case .limitReached:
      "A validator can name at most \(GovernanceLimits.maxAttestationKeysPerDay) attestation keys in a day. It can still "
        + "revoke the present one."
    case .validatorConflict:
      "The key is already the identity key, operator key or attestation key of a validator or standby. Use a new key."
    case .badTerms: "The key belongs to an account that the clearing house reserves. Use a new key."
    default: nil
    }
  }

  private var missingVote: String {
    if let key = clearing.operatorKey(of: signer) {
      return "This validator has named an operator key, \(key.hex), which alone votes for it."
    }
    if let place = clearing.attesters.place(of: signer) {
      return
        "It is the attestation key of \(clearing.validators[place].name), and can only attest deposits and payments. "
        + "A vote, a reversal or a step of a reconciliation needs that validator's voting key."
    }
    if let standby = clearing.standbys.first(where: { clearing.attestationKey(of: $0.validator.key) == signer }) {
      return "It is the attestation key of \(standby.validator.name), which can attest only while it has a seat."
    }
    return
      "It is neither the identity key nor the operator key of a current validator, and a delegated key cannot vote."
      + (clearing.rules.changesValidatorsPromptly ? " It is not a current validator's attestation key either." : "")
  }
}
