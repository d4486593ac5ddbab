// Links, shards and disputes as metrics. Only shards get labels of their own, because a quorum admits each of them.

import APIModel
import Node
import Primitives
import ServiceKit
import Shards

extension InterchainStatus {
  func render(into text: inout PrometheusText) {
    renderLinks(&text)
    renderShards(&text)
    text.add(.gauge("novation_is_shard", "1 if this network is a shard of an anchor."), home == nil ? 0 : 1)
    guard let home else { return }
    text.add(
      .counter("novation_home_messages_total", "Messages of the anchor that this shard has executed."),
      Double(home.messagesExecuted))
    text.add(
      .counter("novation_home_usd_total", "This shard's cash, by `direction`: received from its anchor, or sent home."),
      [
        ([("direction", "received")], Double(home.received) ?? 0),
        ([("direction", "sent")], Double(home.sentHome) ?? 0),
      ]
    )
  }

  private func renderLinks(_ text: inout PrometheusText) {
    let states: [(String, Int)] = [("opening", links.opening), ("open", links.open), ("stopped", links.stopped)]
    text.add(
      .gauge("novation_links", "Links, by `state`: opening, open or stopped."),
      states.map { ([("state", $0)], Double($1)) })
    let packets: [(String, UInt64)] = [
      ("sent", links.sent), ("returned", links.returned), ("received", links.received), ("refused", links.refused),
    ]
    text.add(
      .counter(
        "novation_link_packets_total",
        "Packets since genesis, by `event`: sent, and of those returned; received, and of those refused."),
      packets.map { ([("event", $0)], Double($1)) })
    text.add(.gauge("novation_link_unsettled", "Packets that wait for their answers."), Double(links.unsettled))
    text.add(.gauge("novation_link_escrow_usd", "Cash held for unsettled packets."), Double(links.escrow) ?? 0)
    text.add(
      .gauge("novation_link_overdue_seconds", "Longest time that a packet has been unsettled beyond its deadline."),
      Double(links.overdueSeconds))
  }

  private func renderShards(_ text: inout PrometheusText) {
    text.add(
      .gauge("novation_shards", "Shards of this anchor, by `state`: bonding, open, closed, valuing or finished."),
      ShardStatus.allCases.map { state in ([("state", "\(state)")], Double(shards.count { $0.state == "\(state)" })) })
    text.add(
      .gauge("novation_shard_closures", "Shards that have closed, by `reason`."),
      ShardClosure.allCases.map { why in ([("reason", "\(why)")], Double(shards.count { $0.closure == "\(why)" })) })
    text.add(
      .gauge("novation_shard_disputes", "Challenged checkpoints without a verdict."),
      Double(shards.reduce(0) { $0 + $1.disputes.count }))
    text.add(
      .gauge("novation_shards_near_halt", "Shards that have used half of their time to answer a notice."),
      Double(shards.count(where: \.nearHalt)))
    text.add(
      .gauge("novation_shard_unposted", "Most signed checkpoints that one open shard has waiting for attestations."),
      Double(shards.filter { $0.state == "open" }.map { $0.signed &- $0.posted }.max() ?? 0))
    // A finished shard's name can be used again.
    func labels(_ shard: ShardSummary) -> [(String, String)] { [("shard", shard.name), ("id", shard.id)] }
    text.add(
      .gauge("novation_shard_vault_usd", "Cash in the vault, by `shard` and `id`."),
      shards.map { (labels($0), Double($0.vault) ?? 0) }
    )
    text.add(
      .gauge("novation_shard_queued", "Messages that no accepted checkpoint has executed, by `shard` and `id`."),
      shards.map { (labels($0), Double($0.messagesSent.subtracting($0.messagesExecuted) ?? 0)) })
    text.add(
      .gauge(
        "novation_shard_checkpoint",
        "Number of the newest checkpoint, by `shard`, `id` and `state`: signed, posted or accepted."),
      shards.flatMap { shard in
        [("signed", shard.signed), ("posted", shard.posted), ("accepted", shard.accepted)].map {
          (labels(shard) + [("state", $0)], Double($1))
        }
      })
  }
}
