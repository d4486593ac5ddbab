// Words for a refusal whose code has several rules behind it, or has gained a rule since its own words were fixed.
//
// The message and hint of a code never change, because verifiers recompute them from a receipt's proof. These words
// replace them wherever nothing is to be verified.

public import ClearingModel
public import Primitives

extension BindingRule {
  /// Why the rule refused, and what a trader can do about it. Nil where the code's own words say that.
  public var wording: (message: String, hint: String)? {
    switch self {
    case .gapAllowance:
      (
        "The gap allowance has no room for the debt that a move of a third would leave.",
        "Deposit funds, reduce the size, or hedge first. `novation query margin NAME` shows the withdrawable amount, the gap debts and the room left."
      )
    case .outageAddOn:
      (
        "Equity would not cover the initial margin and the outage add-on.",
        "Deposit funds, cancel orders or reduce positions; `novation query margin NAME` shows the add-on and the withdrawable amount."
      )
    case .openGain:
      (
        "A gain at prices that are not usable yet does not count as margin.",
        "Wait for the next usable price, or reduce the size; `novation query margin NAME` shows the withdrawable amount."
      )
    case .debt:
      (
        "Others have paid a debt of the account, and nothing leaves it until they are repaid.",
        "Deposit funds; `novation query liquidations` shows the account."
      )
    case .cash, .initialMargin, .reserve, .stalePrice: nil
    }
  }

  /// It completes "limited by".
  public var phrase: String {
    switch self {
    case .cash: "the cash balance"
    case .initialMargin: "the initial margin"
    case .outageAddOn: "the outage add-on"
    case .reserve: "the reserve for a degraded or carried surface"
    case .openGain: "a gain at prices that are not usable yet"
    case .stalePrice: "prices that are not usable now"
    case .debt: "a debt"
    case .gapAllowance: "the gap allowance"
    }
  }
}

extension RejectionCode {
  /// Why a request was refused under `rule`, and what a trader can do about it. Nil where the code's own words say that.
  ///
  /// - Parameter deposit: The deposit that the refusal names, if any (GAP-6).
  public func wording(under rule: BindingRule?, deposit: Amount? = nil) -> (message: String, hint: String)? {
    if let deposit, let (message, hint) = rule?.wording {
      return ("\(message) A deposit of \(AllowanceWarnings.usd(deposit)) would make room.", hint)
    }
    guard self == .degradedSurface else { return rule?.wording }
    // Its own words promise a new price soon, but a surface can be carried for hours (CARRY-3, CARRY-4).
    return (
      "On a degraded or carried surface, equity must exceed the initial margin by 25 %. An overdue one takes no new option risk.",
      "Orders that reduce a position are still accepted. `novation query oracle` shows each surface; unless it is overdue, a deposit helps too."
    )
  }
}

extension ErrorDocument.Detail {
  init(_ code: RejectionCode, noting note: RuleNote) {
    let wording = code.wording(under: note.rule, deposit: note.deposit)
    self.init(code: code.name, message: wording?.message ?? code.message, hint: wording?.hint ?? code.generalHint)
    rule = note.rule?.rawValue
    deposit = note.deposit.map(money)
  }

  fileprivate mutating func useWordsOfCode(keepingAdvice: Bool) {
    guard let known = RejectionCode.allCases.first(where: { $0.name == code }),
      message != known.message || hint != known.hint
    else { return }
    if keepingAdvice { advice = RefusalAdvice(message: message, hint: hint) }
    message = known.message
    hint = known.hint
  }
}

extension ReceiptDocument {
  /// Adds the proof, and puts back the messages and hints that a verifier expects. The names of the rules stay, and the
  /// better words move to `advice`.
  public mutating func attach(_ proof: CertificateDocument?) {
    self.proof = proof
    if proof != nil { useWordsOfCodes(keepingAdvice: true) }
  }

  /// Puts back the messages and hints that never change, which are those of a proven receipt.
  public mutating func useWordsOfCodes(keepingAdvice: Bool = false) {
    error?.useWordsOfCode(keepingAdvice: keepingAdvice)
    for index in (refused ?? []).indices { refused?[index].error.useWordsOfCode(keepingAdvice: keepingAdvice) }
  }
}
