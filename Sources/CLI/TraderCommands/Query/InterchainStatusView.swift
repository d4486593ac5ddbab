// The lines of `novation status` about links, shards and disputes.

import APIModel
import Platform
import Primitives

enum InterchainStatusView {
  static func add(_ status: InterchainStatus, to facts: inout Facts) {
    if let home: HomeDocument = status.home {
      facts.add("shard of", printable(home.anchor))
      let messages = HumanText.count(home.messagesExecuted)
      facts.add("home link", "\(messages) messages; \(usd(home.received)) deposited, \(usd(home.sentHome)) sent home")
    }
    addLinks(status.links, to: &facts)
    // A shard that has paid out everything needs nobody's attention.
    for shard in status.shards where shard.state != "finished" || shard.vault != money(0) { add(shard, to: &facts) }
    if status.proposals > 0 { facts.add("new shards", "\(status.proposals) awaiting approval") }
  }

  private static func addLinks(_ links: LinkTotals, to facts: inout Facts) {
    let states: [String] = [(links.open, "open"), (links.opening, "opening"), (links.stopped, "stopped")]
      .filter { $0.0 > 0 }.map { "\($0.0) \($0.1)" }
    guard !states.isEmpty else { return }
    facts.add("links", states.joined(separator: ", ") + "; \(usd(links.escrow)) in escrow")
    let late = HumanText.duration(seconds: links.overdueSeconds)
    let packets = [(links.sent, "sent"), (links.received, "received"), (links.unsettled, "unsettled")]
    facts.add(
      "packets",
      TextTable.Cell(
        packets.map { "\(HumanText.count($0)) \($1)" }.joined(separator: ", ")
          + (links.overdueSeconds > 0 ? ", \(late) overdue" : ""), links.overdueSeconds > 0 ? .yellow : nil))
  }

  private static func add(_ shard: ShardSummary, to facts: inout Facts) {
    let name: String = printable(shard.name)
    facts.add(
      "shard",
      TextTable.Cell(
        "\(name): \(printable(shard.condition)); \(usd(shard.vault)) in its vault", shard.closure == nil ? nil : .red))
    if shard.state == "open" || shard.state == "closed" {
      facts.add("checkpoints", "\(shard.signed) signed, \(shard.posted) posted, \(shard.accepted) accepted")
    }
    guard !shard.disputes.isEmpty else { return }
    let numbers: String = shard.disputes.map { String($0) }.joined(separator: ", ")
    facts.add("disputes", TextTable.Cell("checkpoint \(numbers) of \(name), awaiting a verdict", .yellow))
  }

  private static func usd(_ amount: String) -> String { HumanText.decimal(printable(amount)) + " USD" }
}
