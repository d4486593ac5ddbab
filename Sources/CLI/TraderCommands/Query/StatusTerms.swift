// The lines of `novation status` about consensus and the group key. A terminal explains their terms. Any other output keeps
// the short form, which scripts may read.

import APIModel
import CommandKit
import Platform

struct StatusTerms {
  private let status: StatusDocument
  private let isExplained: Bool

  init(_ status: StatusDocument, isExplained: Bool) {
    self.status = status
    self.isExplained = isExplained
  }

  func addView(to facts: inout Facts) {
    guard isExplained else { return facts.add("view, epoch", "\(status.view), \(status.epoch)") }
    facts.add("view", "\(status.view) (a view is one leader's turn to propose a block)")
    facts.add("epoch", "\(status.epoch) (an epoch is a run of blocks with one set of validators)")
  }

  /// Nothing for a node that needs no share.
  func addShares(to facts: inout Facts) {
    guard let shares = status.shares, let own = shares.own else { return }
    let holders = shares.holders
    let threshold = shares.threshold.map { String($0) } ?? ""
    guard isExplained else {
      return facts.add("shares", "own \(own)" + (holders.map { "; \($0) holders, \(threshold) must sign" } ?? ""))
    }
    let others = holders.map {
      "; \($0) \($0 == 1 ? "validator holds" : "validators hold") one, and \(threshold) must sign"
    }
    facts.add("key shares", "this node's part of the group key, which signs proofs, is \(own)" + (others ?? ""))
  }

  func addFallback(to facts: inout Facts) {
    let fallback = status.fallback
    let meaning = isExplained ? " (it elects leaders at random when the scheduled ones keep timing out)" : ""
    facts.add("fallback", TextTable.Cell(fallback.summary + meaning, fallback.active ? .yellow : nil))
  }

  func addViewCounts(to facts: inout Facts) {
    let totals = status.totals
    let kinds: [(count: UInt64, short: String, explained: String)] = [
      (totals.fastFinal, "fast", "final after one round of votes"), (totals.slowFinal, "slow", "after two"),
      (totals.viewsSkipped, "skipped", "skipped without a block"),
    ]
    let counts = kinds.map { "\(HumanText.count($0.count)) \(isExplained ? $0.explained : $0.short)" }
    facts.add(isExplained ? "leaders' turns" : "views", counts.joined(separator: ", "))
  }
}
