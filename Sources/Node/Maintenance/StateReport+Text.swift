// The reports of an exported state and of a resumption, as people read them.

package import Platform

extension StateReport {
  package func render(style: Style) -> String {
    var facts = Facts()
    facts.add("chain", chain)
    facts.add("height", String(height))
    facts.add("block", block)
    facts.add("time", time)
    facts.add("state root", stateRoot)
    facts.add("records", String(records))
    if votes > 0 {
      facts.add(
        "certified by", "\(votes) validators of committee \(committee)" + (groupSigned ? ", and the group" : ""))
    } else {
      facts.add("certified by", groupSigned ? "the group" : "no signature in this file")
    }
    if let groupKey { facts.add("group key", groupKey) }
    if let checkedBy { facts.add("checked by", checkedBy) }
    if let droppedBlocks { facts.add("later blocks", "\(droppedBlocks), which a resumed chain drops") }
    for payment in droppedPayments ?? [] where payment.kind == "withdrawalPayable" {
      facts.add("became payable", "withdrawal \(payment.subject)")
    }
    return facts.render(style: style) + (resumption?.render(style: style) ?? "")
  }
}

extension ResumptionReport {
  /// Of one kind, except withdrawals.
  private static let linesMax: Int = 20

  package func render(style: Style) -> String {
    var facts = Facts()
    if openWithdrawals.isEmpty { facts.add("open", "no withdrawals") }
    Self.add(openWithdrawals + openSwaps + openLinks + delegatedKeys, to: &facts) { _ in "open" }
    Self.add(dropped, to: &facts) { $0.height.map { "block \($0)" } ?? "dropped" }
    Self.add(undecided, to: &facts) { "undecided in block \($0.height ?? 0)" }
    let counts = droppedEvents.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)" }
    if !counts.isEmpty { facts.add("all events", counts.joined(separator: ", ")) }
    facts.add("unknown", unknown)
    facts.add(
      "to do",
      """
      Stop all payouts. The custodian must reconcile the open withdrawals, those from number \(nextWithdrawal) on, and all \
      later deposits with its own records before anybody can trade: see `novation reconcile --help`.
      """)
    if !openLinks.isEmpty {
      facts.add(
        "links",
        """
        Each link's peer goes on taking money for it. Have its sponsor run `novation link limit LINK --allowance 0` on the \
        peer now: see "When a network resumes" in docs/links.md.
        """)
    }
    return "\nIf a new genesis resumes from this state:\n" + facts.render(style: style)
  }

  private static func add(_ entries: [Entry], to facts: inout Facts, label: (Entry) -> String) {
    var counts: [String: Int] = [:]
    for entry in entries {
      if !entry.kind.hasPrefix("withdrawal") { counts[entry.kind, default: 0] += 1 }
      guard counts[entry.kind, default: 0] <= linesMax else { continue }
      let name = [entry.kind, entry.subject].compactMap { $0 }.joined(separator: " ")
      let parts = [
        entry.amount.map { HumanText.decimal($0) + " USD" }, entry.account.map { "account \($0)" }, entry.detail,
      ]
      let rest = parts.compactMap { $0 }.joined(separator: ", ")
      facts.add(label(entry), printable(rest.isEmpty ? name : "\(name): \(rest)"))
    }
    for (kind, count) in counts.sorted(by: { $0.key < $1.key }) where count > linesMax {
      facts.add("and", "\(count - linesMax) more \(kind), which --json lists")
    }
  }
}
