// The lines of `novation status` about links, shards and disputes.

import APIModel
import Platform
import Primitives

enum InterchainStatusView {
  /// Adds nothing for a network that has none of them.
  static func add(_ value: JSONValue?, to facts: inout Facts) {
    guard let value, let status = JSONText.parse(InterchainStatus.self, Array(JSONText.render(value).utf8)) else {
      return
    }
    if let home: HomeDocument = status.home {
      facts.add("shard of", printable(home.anchor))
      facts.add(
        "home link",
        "\(count(home.messagesExecuted)) messages; \(usd(home.received)) deposited, \(usd(home.sentHome)) sent home")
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
    let late: String = HumanText.duration(links.overdueSeconds.multiplied(by: Duration64.second) ?? .max)
    facts.add(
      "packets",
      TextTable.Cell(
        "\(count(links.sent)) sent, \(count(links.received)) received, \(count(links.unsettled)) unsettled"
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

  private static func count(_ value: UInt64) -> String { HumanText.count(Int64(clamping: value)) }

  private static func usd(_ amount: String) -> String { HumanText.decimal(printable(amount)) + " USD" }
}
