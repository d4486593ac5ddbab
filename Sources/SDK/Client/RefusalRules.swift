// The names of the rules behind a receipt's refusals. A receipt with a proof has only the words of its codes, so a client
// finds the better ones itself.

import APIModel
public import ClearingModel
public import Platform

extension JSONValue {
  /// Of an error, or of an order in a receipt. Nil if it names no rule, or one that this release does not know.
  public var bindingRule: BindingRule? { self["rule"]?.string.flatMap { BindingRule(rawValue: $0) } }

  /// Of an error.
  public var refusalMessage: String? { wording?.message ?? self["message"]?.string }
  var refusalHint: String? { wording?.hint ?? self["hint"]?.string }

  private var wording: (message: String, hint: String)? {
    let code = RejectionCode.allCases.first { $0.name == self["code"]?.string }
    return code?.wording(under: bindingRule) ?? bindingRule?.wording
  }

  /// This proven receipt with the known rules that the node has named in its own form of it. No proof covers them, and they
  /// only explain a refusal that is proven.
  func withRules(of claimed: JSONValue) -> JSONValue {
    guard var members = object else { return self }
    if let error = members["error"] { members["error"] = error.naming(claimed["error"]?.bindingRule) }
    if let orders = members["orders"]?.array, let named = claimed["orders"]?.array, named.count == orders.count {
      members["orders"] = .array(zip(orders, named).map { $0["error"]?.string == nil ? $0 : $0.naming($1.bindingRule) })
    }
    if let refused = members["refused"]?.array, let named = claimed["refused"]?.array, named.count == refused.count {
      members["refused"] = .array(zip(refused, named).map { $0.withRules(of: $1) })
    }
    return .object(members)
  }

  private func naming(_ rule: BindingRule?) -> JSONValue {
    guard let rule, var members = object else { return self }
    members["rule"] = .string(rule.rawValue)
    return .object(members)
  }
}
