// Links as people read them.

import APIModel
import Platform
import Primitives

enum LinkView {
  static func usd(_ amount: Amount) -> String { usd(Decimal.format(amount, scale: Decimal.moneyScale)) }

  static func list(_ document: LinksDocument, _ style: Style) -> String {
    guard !document.links.isEmpty else { return "no links\n" }
    var table: TextTable = TextTable([
      .init("LINK", priority: .high), .init("STATE", priority: .high), .init("PEER CHAIN"), .init("FEE PPM", .right),
      .init("CAN SEND", .exactMoney), .init("UNSETTLED", .right),
    ])
    for link in document.links {
      table.add([
        .init(String(link.id.prefix(16))), state(of: link),
        .init(HumanText.short(link.peer.chainId)),
        "\(link.feePpm)", .init(HumanText.decimal(link.outbound.available)),
        .init(unsettled(link)),
      ])
    }
    return table.render(style: style)
  }

  static func link(_ document: LinkDocument, _ style: Style) -> String {
    let link: LinkSummary = document.link
    var facts: Facts = Facts()
    facts.add("link", link.id)
    facts.add("state", state(of: link))
    if link.stalled, link.state == "open" {
      facts.add("warning", "no answer has come for two minutes: run `novation link relay` before you send")
    }
    facts.add("link account", link.account)
    facts.add("peer chain", link.peer.chainId)
    facts.add("peer key", link.peer.groupKey)
    facts.add("peer account", link.peer.account)
    facts.add("peer proven", link.peer.pinnedAt.map(HumanText.time))
    for (direction, allowance) in [("outbound", link.outbound), ("inbound", link.inbound)] {
      facts.add(direction, "\(usd(allowance.available)) left of \(usd(allowance.perDay)) a day")
    }
    if let raise = link.raise {
      let sizes: String = "\(usd(raise.outbound)) outbound and \(usd(raise.inbound)) inbound"
      facts.add("raise", "to \(sizes) at \(HumanText.time(raise.dueAt))")
    }
    facts.add("fees", "\(usd(link.packetFee)) a packet, and \(link.feePpm) ppm to the sponsor")
    facts.add("sent", "\(link.sent) (\(link.returned) refused, \(unsettled(link)) unsettled)")
    facts.add("received", "\(link.received) (\(link.refused) refused)")
    facts.add("escrow", usd(link.escrow))
    return facts.render(style: style) + packets(document.packets, style)
      + parcels(document.parcels, style)
  }

  private static func packets(_ packets: [PacketDocument], _ style: Style) -> String {
    guard !packets.isEmpty else { return "" }
    var table: TextTable = TextTable([
      .init("PACKET", .right, priority: .high), .init("SENDER"), .init("RECIPIENT"),
      .init("NET CASH", .exactMoney, priority: .high), .init("DEADLINE"), .init("POSITIONS", priority: .low),
    ])
    for packet in packets {
      let positions: [String] = packet.positions.map {
        "\($0.instrument):\(HumanText.decimal($0.quantity))"
      }
      table.add([
        "\(packet.number)", .init(HumanText.short(packet.sender)),
        .init(HumanText.short(packet.recipient)), .init(HumanText.decimal(packet.amount)),
        packet.conceded ? "conceded" : .init(packet.deadline.prefix(19) + "Z"),
        .init(positions.joined(separator: " ")),
      ])
    }
    return "\n" + table.render(style: style)
  }

  private static func parcels(_ parcels: [LinkDocument.Parcel], _ style: Style) -> String {
    guard !parcels.isEmpty else { return "" }
    var table: TextTable = TextTable([.init("TO COLLECT", .right), .init("OWNER"), .init("PARCEL ACCOUNT")])
    for parcel in parcels {
      table.add([
        "\(parcel.packet)", .init(HumanText.short(parcel.owner)), .init(parcel.account),
      ])
    }
    return "\n" + table.render(style: style)
  }

  private static func state(of link: LinkSummary) -> TextTable.Cell {
    switch link.state {
    case "open" where link.stalled && link.peer.pinFresh: .init("stalled", .yellow)
    case "open": link.peer.pinFresh ? .init("open", .green) : .init("stale", .yellow)
    case "opening": .init("opening", .yellow)
    case let stopped: .init(stopped, .red)
    }
  }

  private static func unsettled(_ link: LinkSummary) -> String {
    String(link.sent &- link.settled)
  }

  private static func usd(_ text: String) -> String { HumanText.decimal(text) + " USD" }
}
