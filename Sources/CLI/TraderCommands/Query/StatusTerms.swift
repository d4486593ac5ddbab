// The lines of `novation status` about consensus and the group key. A terminal explains their terms. Any other output keeps
// the short form, which scripts may read.

import APIModel
import CommandKit
import Platform

struct StatusTerms {
  private let status: JSONValue
  private let isExplained: Bool

  init(_ status: JSONValue, isExplained: Bool) {
    self.status = status
    self.isExplained = isExplained
  }

  func addView(to facts: inout Facts) {
    let view = status.text("view")
    let epoch = status.text("epoch")
    guard isExplained else { return facts.add("view, epoch", "\(view), \(epoch)") }
    facts.add("view", "\(view) (a view is one leader's turn to propose a block)")
    facts.add("epoch", "\(epoch) (an epoch is a run of blocks with one set of validators)")
  }

  /// Nothing for a node that needs no share.
  func addShares(to facts: inout Facts) {
    guard let shares = status["shares"], let own = shares["own"]?.string else { return }
    let holders = shares["holders"]?.integer
    let threshold = shares.text("threshold")
    guard isExplained else {
      return facts.add("shares", "own \(own)" + (holders.map { "; \($0) holders, \(threshold) must sign" } ?? ""))
    }
    let others = holders.map {
      "; \($0) \($0 == 1 ? "validator holds" : "validators hold") one, and \(threshold) must sign"
    }
    facts.add("key shares", "this node's part of the group key, which signs proofs, is \(own)" + (others ?? ""))
  }

  func addFallback(to facts: inout Facts) {
    guard let member = status["fallback"],
      let fallback = JSONText.parse(FallbackDocument.self, Array(JSONText.render(member).utf8))
    else { return }
    let meaning = isExplained ? " (it elects leaders at random when the scheduled ones keep timing out)" : ""
    facts.add("fallback", TextTable.Cell(fallback.summary + meaning, fallback.active ? .yellow : nil))
  }

  func addViewCounts(to facts: inout Facts) {
    guard let totals = status["totals"] else { return }
    let kinds: [(key: String, short: String, explained: String)] = [
      ("fastFinal", "fast", "final after one round of votes"), ("slowFinal", "slow", "after two"),
      ("viewsSkipped", "skipped", "skipped without a block"),
    ]
    let counts = kinds.compactMap { kind in
      totals[kind.key]?.integer.map { "\(HumanText.count($0)) \(isExplained ? kind.explained : kind.short)" }
    }
    facts.add(isExplained ? "leaders' turns" : "views", counts.joined(separator: ", "))
  }
}
