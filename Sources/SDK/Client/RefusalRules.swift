// The names of the rules behind a receipt's refusals. A receipt with a proof has only the words of its codes, so a client
// finds the better ones itself.

import APIModel
public import ClearingModel
public import Platform
public import Primitives

extension JSONValue {
  /// Of an error, or of an order in a receipt. Nil if it names no rule, or one that this release does not know.
  public var bindingRule: BindingRule? { self["rule"]?.string.flatMap { BindingRule(rawValue: $0) } }

  /// Of the same: the deposit with which the gap allowance would have had room.
  public var namedDeposit: Amount? { self["deposit"]?.string.flatMap { Decimal.parse($0, scale: Decimal.moneyScale) } }

  /// Of an error.
  public var refusalMessage: String? {
    self["advice"]?["message"]?.string ?? wording?.message ?? self["message"]?.string
  }

  var refusalHint: String? {
    if let hint = self["advice"]?["hint"]?.string ?? wording?.hint { return hint }
    // A proven receipt has the code's own hint, which may suit only a trader's order.
    return self["hint"]?.string == rejectionCode?.hint ? rejectionCode?.generalHint : self["hint"]?.string
  }

  private var rejectionCode: RejectionCode? { RejectionCode.allCases.first { $0.name == self["code"]?.string } }

  private var wording: (message: String, hint: String)? {
    rejectionCode?.wording(under: bindingRule, deposit: namedDeposit) ?? bindingRule?.wording
  }

  /// This proven receipt with the rules, advice, figures and warnings that the node has given in its own form of it. No proof
  /// covers them, and they only explain an outcome that is proven.
  func withRules(of claimed: JSONValue) -> JSONValue {
    guard var members = object else { return self }
    if var error = members["error"]?.namingRule(of: claimed["error"]).object {
      error["advice"] = claimed["error"]?["advice"]
      members["error"] = .object(error)
    }
    for key in ["figures", "stopWarnings", "remaining"] { members[key] = claimed[key] }
    if let orders = members["orders"]?.array, let named = claimed["orders"]?.array, named.count == orders.count {
      members["orders"] = .array(zip(orders, named).map { $0["error"]?.string == nil ? $0 : $0.namingRule(of: $1) })
    }
    if let refused = members["refused"]?.array, let named = claimed["refused"]?.array, named.count == refused.count {
      members["refused"] = .array(zip(refused, named).map { $0.withRules(of: $1) })
    }
    return .object(members)
  }

  private func namingRule(of claimed: JSONValue?) -> JSONValue {
    guard let rule = claimed?.bindingRule, var members = object else { return self }
    if claimed?.namedDeposit != nil { members["deposit"] = claimed?["deposit"] }
    members["rule"] = .string(rule.rawValue)
    return .object(members)
  }
}
