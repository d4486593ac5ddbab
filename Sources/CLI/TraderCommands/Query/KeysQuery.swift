// `novation query keys`: the group key, its successions, and the committee keys.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform

struct KeysQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "keys", abstract: "Show the group key, its replacements, and the coin and sealing keys.",
    discussion: """
      The group key changes whenever a validator's key leaves the set, and the old key signs its successor. Only a lost \
      key is replaced by the signatures of validators alone. The --json output is the input for \
      `novation verify --successions`.
      """)

  @Option(help: ArgumentHelp("List only the successions after this generation.", valueName: "generation"))
  var after: UInt32?
  @OptionGroup var query: QueryOptions

  func run() async throws {
    try await query.show(
      KeysDocument.self, at: RequestPath("keys").with("after", after.map { String($0) }), Self.render)
  }

  private static func render(_ keys: KeysDocument, _ style: Style) -> String {
    var facts = Facts()
    facts.add("group key", keys.groupKey)
    facts.add("generation", String(keys.generation))
    facts.add("state", keys.state)
    addCommitteeKey(keys.coinKey, named: "coin", to: &facts)
    addCommitteeKey(keys.sealingKey, named: "sealing", to: &facts)
    guard !keys.successions.isEmpty else { return facts.render(style: style) }
    var table: TextTable = TextTable([
      .init("GENERATION", .right), .init("ACTIVATED AT", .right), .init("SIGNED BY"), .init("OLD KEY"),
      .init("NEW KEY"),
    ])
    for succession in keys.successions {
      let validators = "\(succession.signatures.count) of \(succession.committee.count) validators"
      table.add([
        .init(number: succession.generation), .init(number: succession.activatedAt),
        .init(succession.certified == nil ? validators : "the old key"),
        .init(HumanText.short(succession.oldKey)), .init(succession.newKey),
      ])
    }
    return facts.render(style: style) + "\n" + table.render(style: style)
  }

  private static func addCommitteeKey(_ key: KeysDocument.Key?, named name: String, to facts: inout Facts) {
    guard let key else { return }
    facts.add("\(name) key", key.key)
    facts.add("\(name) shares", "\(key.holders) holders, \(key.threshold) needed; generation \(key.generation)")
  }
}
