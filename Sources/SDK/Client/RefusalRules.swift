// The names of the rules behind a receipt's refusals. A receipt with a proof has only the words of its codes, so a client
// finds the better ones itself.

public import APIModel
public import ClearingModel
public import Primitives

/// An error, or an order in a receipt: either can name the rule that refused it.
public protocol RuledDocument {
  var rule: String? { get set }
  var deposit: String? { get set }
}

extension ErrorDocument.Detail: RuledDocument {}
extension ReceiptOrderDocument: RuledDocument {}

extension RuledDocument {
  /// Nil if it names no rule, or one that this release does not know.
  public var bindingRule: BindingRule? { rule.flatMap { BindingRule(rawValue: $0) } }

  /// The deposit with which the gap allowance would have had room.
  public var namedDeposit: Amount? { Amount(usd: deposit) }

  fileprivate mutating func adoptRule(of claimed: Self?) {
    guard let claimed, claimed.bindingRule != nil else { return }
    rule = claimed.rule
    if claimed.namedDeposit != nil { deposit = claimed.deposit }
  }
}

extension RejectionCode {
  /// Nil unless the name is one of the engine's reasons in this release.
  package static func named(_ name: String?) -> RejectionCode? { allCases.first { $0.name == name } }
}

extension ErrorDocument.Detail {
  /// The most specific words for the refusal.
  public var refusalMessage: String { advice?.message ?? wording?.message ?? message }

  var refusalHint: String {
    if let better = advice?.hint ?? wording?.hint { return better }
    // A proven receipt has the code's own hint, which may suit only a trader's order.
    guard let known = RejectionCode.named(code), hint == known.hint else { return hint }
    return known.generalHint
  }

  private var wording: (message: String, hint: String)? {
    RejectionCode.named(code)?.wording(under: bindingRule, deposit: namedDeposit) ?? bindingRule?.wording
  }

  fileprivate mutating func adoptExplanation(of claimed: Self?) {
    adoptRule(of: claimed)
    advice = claimed?.advice
  }
}

extension ReceiptDocument {
  /// Adds to a proven receipt the rules, advice, figures and warnings that the node has given in its own form of it. No proof
  /// covers them, and they only explain an outcome that is proven.
  mutating func adoptExplanations(of claimed: ReceiptDocument) {
    error?.adoptExplanation(of: claimed.error)
    figures = claimed.figures
    stopWarnings = claimed.stopWarnings
    remaining = claimed.remaining
    waitingDeposits = claimed.waitingDeposits
    if claimed.orders.count == orders.count {
      for place in orders.indices where orders[place].error != nil {
        orders[place].adoptRule(of: claimed.orders[place])
      }
    }
    if let named = claimed.refused, named.count == refused?.count {
      for place in named.indices { refused?[place].error.adoptExplanation(of: named[place].error) }
    }
  }
}
