// The `sealing` section of a genesis file, which is another spelling of three parameters, and the warning for
// a genesis without sealed orders.

import Governance
import Platform
import Primitives

extension GenesisFile {
  /// Its presence enables sealed orders. What is left out has the parameter's initial value.
  public struct Sealing: Codable, Sendable {
    /// Minimum time between two batches.
    public var windowMilliseconds: Int64?
    /// USD for each 256 bytes of an envelope's body.
    public var fee: String?

    public init(windowMilliseconds: Int64? = nil, fee: String? = nil) {
      self.windowMilliseconds = windowMilliseconds
      self.fee = fee
    }
  }

  /// The command that proposes to enable sealed orders on a running network.
  public static let sealingVote: String = "novation validator propose parameter sealing 1"

  /// Whether the network accepts sealed orders from its start.
  var enablesSealing: Bool { sealing != nil || parameters?[Parameter.sealing.name] == 1 }

  /// Nil if it enables sealed orders. Also nil for a resumed chain, whose parameters come with its state.
  public var sealingWarning: String? {
    guard !enablesSealing, resume == nil else { return nil }
    guard keys?.epochBlocks != 0 else { return SealingDocument.Reason.noGroupKey.explanation }
    let condition = ProtocolRules(version: protocolVersion ?? 1).allowsSealedOrders ? "" : "from protocol version 2, "
    return "this genesis has sealing off, so validators can read every order before it is final; "
      + "\(condition)a quorum can enable it with `\(Self.sealingVote)`"
  }

  /// `parameters` together with those that `sealing` sets, by name.
  func parametersWithSealing() throws(GenesisError) -> [String: Int64] {
    var values: [String: Int64] = parameters ?? [:]
    guard let sealing else { return values }
    guard resume == nil else {
      throw GenesisError(
        "sealing: a resumed chain keeps the parameters of its state; remove the section", value: "sealing")
    }
    guard ProtocolRules(version: protocolVersion ?? 1).allowsSealedOrders else {
      throw GenesisError("sealing: sealed orders need \"protocolVersion\": 2", value: "sealing")
    }
    for (parameter, value) in try sealing.parameters() {
      guard values.updateValue(value, forKey: parameter.name) == nil else {
        throw GenesisError(
          "parameters: \"\(parameter.name)\" is also set by the sealing section; remove one of the two",
          value: parameter.name)
      }
    }
    return values
  }
}

extension GenesisFile.Sealing {
  fileprivate func parameters() throws(GenesisError) -> [(Parameter, Int64)] {
    var values: [(Parameter, Int64)] = [(.sealing, 1)]
    if let windowMilliseconds {
      let range: ClosedRange<Int64> = Parameter.sealingWindowMilliseconds.terms.range
      guard range.contains(windowMilliseconds) else {
        throw GenesisError(
          "sealing.windowMilliseconds: \(windowMilliseconds) is not between \(range.lowerBound) and \(range.upperBound)",
          value: "windowMilliseconds")
      }
      values.append((.sealingWindowMilliseconds, windowMilliseconds))
    }
    if let fee {
      let range: ClosedRange<Int64> = Parameter.sealingFeeMicros.terms.range
      guard let amount = try? TypedDecimal.money(fee), range.contains(amount) else {
        throw GenesisError(
          "sealing.fee: \"\(fee)\" is not an amount from \(money(range.lowerBound)) to \(money(range.upperBound)) USD "
            + "with at most 6 decimals", value: "fee")
      }
      values.append((.sealingFeeMicros, amount))
    }
    return values
  }
}
