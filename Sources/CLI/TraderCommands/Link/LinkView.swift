// Links as people read them.

import CommandKit
import Platform
import Primitives

enum LinkView {
  static func usd(_ amount: Amount) -> String { usd(Decimal.format(amount, scale: Decimal.moneyScale)) }

  static func list(_ document: JSONValue, _ style: Style) -> String {
    guard let links: [JSONValue] = document["links"]?.array, !links.isEmpty else { return "no links\n" }
    var table: TextTable = TextTable([
      .init("LINK", priority: .high), .init("STATE", priority: .high), .init("PEER CHAIN"), .init("FEE PPM", .right),
      .init("CAN SEND", .exactMoney), .init("UNSETTLED", .right),
    ])
    for link in links {
      table.add([
        .init(String(link.text("id").prefix(16))), state(of: link),
        .init(HumanText.short(link["peer"]?.text("chainId") ?? "")),
        .init(link.text("feePpm")), .init(HumanText.decimal(link["outbound"]?.text("available") ?? "")),
        .init(unsettled(link)),
      ])
    }
    return table.render(style: style)
  }

  static func link(_ document: JSONValue, _ style: Style) -> String {
    let link: JSONValue = document["link"] ?? .null
    var facts: Facts = Facts()
    facts.add("link", link.text("id"))
    facts.add("state", state(of: link))
    if link["stalled"] == true, link.text("state") == "open" {
      facts.add("warning", "no answer has come for two minutes: run `novation link relay` before you send")
    }
    facts.add("link account", link.text("account"))
    for (name, key) in [("peer chain", "chainId"), ("peer key", "groupKey"), ("peer account", "account")] {
      facts.add(name, link["peer"]?.text(key))
    }
    facts.add("peer proven", link["peer"]?["pinnedAt"]?.string.map(HumanText.time))
    for direction in ["outbound", "inbound"] {
      let allowance: JSONValue = link[direction] ?? .null
      facts.add(direction, "\(usd(allowance.text("available"))) left of \(usd(allowance.text("perDay"))) a day")
    }
    if let raise: JSONValue = link["raise"], raise != .null {
      let sizes: String = "\(usd(raise.text("outbound"))) outbound and \(usd(raise.text("inbound"))) inbound"
      facts.add("raise", "to \(sizes) at \(HumanText.time(raise.text("dueAt")))")
    }
    facts.add("fees", "\(usd(link.text("packetFee"))) a packet, and \(link.text("feePpm")) ppm to the sponsor")
    facts.add("sent", "\(link.text("sent")) (\(link.text("returned")) refused, \(unsettled(link)) unsettled)")
    facts.add("received", "\(link.text("received")) (\(link.text("refused")) refused)")
    facts.add("escrow", usd(link.text("escrow")))
    return facts.render(style: style) + packets(document["packets"]?.array ?? [], style)
      + parcels(document["parcels"]?.array ?? [], style)
  }

  private static func packets(_ packets: [JSONValue], _ style: Style) -> String {
    guard !packets.isEmpty else { return "" }
    var table: TextTable = TextTable([
      .init("PACKET", .right, priority: .high), .init("SENDER"), .init("RECIPIENT"),
      .init("NET CASH", .exactMoney, priority: .high), .init("DEADLINE"), .init("POSITIONS", priority: .low),
    ])
    for packet in packets {
      let positions: [String] = (packet["positions"]?.array ?? []).map {
        "\($0.text("instrument")):\(HumanText.decimal($0.text("quantity")))"
      }
      table.add([
        .init(packet.text("number")), .init(HumanText.short(packet.text("sender"))),
        .init(HumanText.short(packet.text("recipient"))), .init(HumanText.decimal(packet.text("amount"))),
        packet["conceded"] == true ? "conceded" : .init(packet.text("deadline").prefix(19) + "Z"),
        .init(positions.joined(separator: " ")),
      ])
    }
    return "\n" + table.render(style: style)
  }

  private static func parcels(_ parcels: [JSONValue], _ style: Style) -> String {
    guard !parcels.isEmpty else { return "" }
    var table: TextTable = TextTable([.init("TO COLLECT", .right), .init("OWNER"), .init("PARCEL ACCOUNT")])
    for parcel in parcels {
      table.add([
        .init(parcel.text("packet")), .init(HumanText.short(parcel.text("owner"))), .init(parcel.text("account")),
      ])
    }
    return "\n" + table.render(style: style)
  }

  private static func state(of link: JSONValue) -> TextTable.Cell {
    switch link.text("state") {
    case "open" where link["stalled"] == true && link["peer"]?["pinFresh"] == true: .init("stalled", .yellow)
    case "open": link["peer"]?["pinFresh"] == true ? .init("open", .green) : .init("stale", .yellow)
    case "opening": .init("opening", .yellow)
    case let stopped: .init(stopped, .red)
    }
  }

  private static func unsettled(_ link: JSONValue) -> String {
    String((link["sent"]?.integer ?? 0) &- (link["settled"]?.integer ?? 0))
  }

  private static func usd(_ text: String) -> String { HumanText.decimal(text) + " USD" }
}
