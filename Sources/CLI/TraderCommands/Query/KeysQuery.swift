// `novation query keys`: the group key, its successions, and the committee keys.

import ArgumentParser
import Client
import CommandKit
import Platform

struct KeysQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "keys", abstract: "Show the group key, its replacements, and the coin and sealing keys.",
    discussion: "The --json output is the input for `novation verify --successions`.")

  @OptionGroup var query: QueryOptions

  func run() async throws { query.print(try await query.read(RequestPath("keys")), Self.render) }

  private static func render(_ keys: JSONValue, _ style: Style) -> String {
    var facts: Facts = Facts()
    facts.add("group key", keys["groupKey"]?.string)
    facts.add("generation", keys.text("generation"))
    facts.add("state", keys.text("state"))
    addCommitteeKey(keys["coinKey"], named: "coin", to: &facts)
    addCommitteeKey(keys["sealingKey"], named: "sealing", to: &facts)
    let successions: [JSONValue] = keys["successions"]?.array ?? []
    guard !successions.isEmpty else { return facts.render(style: style) }
    var table: TextTable = TextTable([
      .init("GENERATION", .right), .init("ACTIVATED AT", .right), .init("SIGNED BY"), .init("OLD KEY"),
      .init("NEW KEY"),
    ])
    for succession in successions {
      let signers: String =
        "\(succession["signatures"]?.array?.count ?? 0) of \(succession["committee"]?.array?.count ?? 0)"
      let cells: [String] = [
        succession.text("generation"), succession.text("activatedAt"), signers,
        HumanText.short(succession.text("oldKey")), succession.text("newKey"),
      ]
      table.add(cells.map { TextTable.Cell($0) })
    }
    return facts.render(style: style) + "\n" + table.render(style: style)
  }

  private static func addCommitteeKey(_ key: JSONValue?, named name: String, to facts: inout Facts) {
    guard let key, let hex: String = key["key"]?.string else { return }
    facts.add("\(name) key", hex)
    facts.add(
      "\(name) shares",
      "\(key.text("holders")) holders, \(key.text("threshold")) needed; generation \(key.text("generation"))")
  }
}
