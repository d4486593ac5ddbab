// Objections to parameter values that are within their ranges, but change nothing, remove a protection or make a feature unusable.

import APIModel
import CommandKit
import Governance
import Platform
import Primitives

struct TermsReview {
  /// A hundredth of a percent. A width below it is most likely a percentage that was typed without its sign.
  private static let widthMinPpm: Int64 = 100
  /// Of the parameters in one row, the widest applies.
  private static let widths: [[String]] = [
    ["trading.limitOfMarkPpm", "trading.limitOfIndexPpm"], ["trading.bandOfMarkPpm", "trading.bandOfIndexPpm"],
    ["trading.limitOfVolatilityPpm"], ["trading.bandOfVolatilityPpm"], ["risk.surfaceMovePpm"],
  ]

  /// By name, as a proposal spells them.
  private let inForce: [String: String]
  /// The names of the parameters whose notice is running.
  private let announced: Set<String>

  init(_ market: MarketTermsDocument) {
    inForce = Dictionary(market.parameters.map { ($0.name, $0.value) }) { $1 }
    announced = Set(market.notices.flatMap(\.values).map(\.name))
  }

  /// - Parameter values: The old and new value, as the node describes the change.
  static func objections(to new: ParameterValue, values: [ChangedValue], roster: Roster) -> Objections {
    if [.sealing, .fallback].contains(new.parameter), new.value == 1, !roster.makesGroupKey {
      return .refusal("\(new.parameter.name) needs a group key, and this network's genesis has switched that off")
    }
    return changesNothing(values) ? .warning("this changes nothing") : Objections()
  }

  /// - Parameter values: The old and new values, as the node describes the change.
  func objections(toSettings values: [ChangedValue]) -> Objections {
    let proposed = Dictionary(values.map { ($0.name, $0.new) }) { $1 }
    // Proposing the value in force is how a quorum cancels an announced one.
    if Self.changesNothing(values), announced.isDisjoint(with: proposed.keys) {
      return .warning("this changes nothing")
    }
    return Objections(refusals: narrowWidths(proposed) + closedWithdrawals(proposed))
  }

  var objectionsToAttestationKey: Objections {
    guard ["", "none"].contains(inForce["custody.sources"] ?? "") else { return Objections() }
    return .warning("this network has no custody sources, so its validators attest nothing")
  }

  /// Whether all these new values are in force.
  func hasInForce(_ values: [ChangedValue]) -> Bool {
    !values.isEmpty && values.allSatisfy { inForce[$0.name] == $0.new }
  }

  private func narrowWidths(_ proposed: [String: String]) -> [String] {
    Self.widths.compactMap { names in
      let widest = names.compactMap { Int64(proposed[$0] ?? inForce[$0] ?? "") }.max() ?? 0
      guard let name = names.first(where: { proposed[$0] != nil }), widest < Self.widthMinPpm else { return nil }
      guard widest > 0 else {
        let isOn = names.contains { inForce[$0] ?? "0" != "0" }
        return isOn ? "\(name) of 0 would switch this protection off, and not tighten it" : nil
      }
      return "\(name) would leave a width of only \(widest) parts per million; write a percentage as \(widest)%"
    }
  }

  /// CUSTODY-5. A quorum that wants this in an emergency gives `--no-strict`.
  private func closedWithdrawals(_ proposed: [String: String]) -> [String] {
    func amount(_ name: String) -> Amount? {
      (proposed[name] ?? inForce[name]).flatMap { Decimal.parse($0, scale: Decimal.moneyScale) }
    }
    let least = "custody.least"
    return ["custody.accountDaily", "custody.networkDaily"].compactMap { limit in
      guard proposed[limit] != nil || proposed[least] != nil, let most = amount(limit),
        most < max(1, amount(least) ?? 0)
      else { return nil }
      return "\(limit) would be below the smallest withdrawal, so nobody could withdraw"
    }
  }

  private static func changesNothing(_ values: [ChangedValue]) -> Bool {
    !values.isEmpty && values.allSatisfy { $0.old == $0.new }
  }
}
