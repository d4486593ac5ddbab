// Validators as people read them.

package import Platform

package enum ValidatorView {
  /// The document with one validator alone, whatever `choice` names it by.
  package static func selected(_ choice: String?, of document: JSONValue) throws -> JSONValue {
    guard let choice, var members = document.object else { return document }
    let all = document["validators"]?.array ?? []
    let found = all.filter { validator in ["name", "index", "publicKey"].contains { validator.text($0) == choice } }
    guard !found.isEmpty else {
      let names = all.map { $0.text("name") }.joined(separator: ", ")
      throw CommandFailure(
        .failed, "unknown validator \"\(printable(choice))\"", hint: "choose one of \(printable(names))")
    }
    members["validators"] = .array(found)
    return .object(members)
  }

  package static func list(_ document: JSONValue, _ style: Style) -> String {
    var table = TextTable([
      .init("INDEX", .right), .init("NAME"), .init("STATE"), .init("BOND", .money), .init("JAIL"),
      .init("PROTOCOL", .right), .init("ADDRESS", priority: .low), .init("KEY", priority: .low), .init("SHARE"),
    ])
    for validator in document["validators"]?.array ?? [] {
      table.add(
        ["index", "name", "state", "bond"].map { cell(validator, $0) } + [jail(validator), runs(validator, document)]
          + [cell(validator, "address"), cell(validator, "publicKey"), share(validator)])
    }
    for standby in document["standbys"]?.array ?? [] {
      table.add(
        ["", "name", "state", "", "", "", "address", "publicKey", ""].map {
          TextTable.Cell($0.isEmpty ? "" : standby.text($0))
        }
      )
    }
    return table.render(style: style) + keys("operatorKey", heading: "OPERATOR KEY", document, style)
      + keys("attestationKey", heading: "ATTESTATION KEY", document, style)
  }

  package static func withStandbys(_ document: JSONValue) -> [JSONValue] {
    ["validators", "standbys"].flatMap { document[$0]?.array ?? [] }
  }

  private static func keys(_ member: String, heading: String, _ document: JSONValue, _ style: Style) -> String {
    let owners = withStandbys(document).filter { $0[member]?.string != nil }
    guard !owners.isEmpty else { return "" }
    var table = TextTable([.init("NAME"), .init(heading)])
    for owner in owners { table.add([cell(owner, "name"), cell(owner, member)]) }
    return "\n" + table.render(style: style)
  }

  /// HEAL-2: what it means that an operator has more seats than the network tolerates, in words that follow its name.
  package static func excess(of validators: [String], canHaltChain: Bool) -> String {
    "\(validators.count) \(validators.count == 1 ? "seat" : "seats") (\(validators.joined(separator: ", "))), "
      + (canHaltChain ? "enough to halt the chain alone" : "more than the network tolerates as faulty")
  }

  private static func concentration(_ document: JSONValue, _ style: Style) -> String {
    let lines = (document["concentratedOperators"]?.array ?? []).map { holder in
      let seats = excess(
        of: (holder["validators"]?.array ?? []).compactMap(\.string), canHaltChain: holder["canHaltChain"]?.bool == true
      )
      return style(.yellow, "warning:") + printable(" the operator \(holder.text("operatorName")) has \(seats)") + "\n"
    }
    return lines.isEmpty ? "" : lines.joined() + "\n"
  }

  package static func status(_ document: JSONValue, _ style: Style) -> String {
    var table = TextTable([
      .init("INDEX", .right), .init("NAME"), .init("STATE"), .init("HEALTH"), .init("ROUND TRIP", .decimal),
      .init("SILENT", .decimal), .init("PROPOSED", .right), .init("VOTES", .right), .init("SHARE"), .init("FAULTS"),
      .init("ADDRESS"), .init("KEY"),
    ])
    for validator in document["validators"]?.array ?? [] {
      let health = validator.text("health")
      table.add([
        cell(validator, "index"), cell(validator, "name"), cell(validator, "state"),
        TextTable.Cell(health, health == "disconnected" ? .red : health == "silent" ? .yellow : .green),
        time(validator, "roundTripMilliseconds"), time(validator, "silentMilliseconds"), cell(validator, "proposed"),
        cell(validator, "votes"), share(validator), faults(validator), cell(validator, "address"),
        TextTable.Cell(HumanText.short(validator.text("publicKey"))),
      ])
    }
    let set = facts(document).render(style: style) + "\n" + table.render(style: style) + standbys(document, style)
    return concentration(document, style) + set + ChangeListView.render(document, style)
  }

  /// SHARE-6.
  private static func share(_ validator: JSONValue) -> TextTable.Cell {
    switch validator["shareState"]?.string {
    case "held": TextTable.Cell("yes")
    case "missing": TextTable.Cell("no", .red)
    default: validator["share"]?.bool == nil ? TextTable.Cell("") : TextTable.Cell("unknown", .yellow)
    }
  }

  /// As every node computes them from final blocks.
  private static func faults(_ validator: JSONValue) -> TextTable.Cell {
    let names = (validator["record"]?["faults"]?.array ?? []).compactMap(\.string)
    return names.isEmpty ? TextTable.Cell("") : TextTable.Cell(names.joined(separator: ", "), .red)
  }

  private static func standbys(_ document: JSONValue, _ style: Style) -> String {
    let standbys = document["standbys"]?.array ?? []
    guard !standbys.isEmpty else { return "" }
    var table = TextTable([
      .init("STANDBY"), .init("STATE"), .init("NOMINATIONS", .right), .init("COOLDOWN", .right),
      .init("REMOVALS", .right),
      .init("FAILURES", .right), .init("ADDRESS"), .init("KEY"),
    ])
    for standby in standbys {
      let state = standby.text("state")
      table.add([
        cell(standby, "name"), TextTable.Cell(state, state == "ready" ? .green : .yellow),
        cell(standby, "nominations"), cell(standby, "restEpochs"), cell(standby, "removals"), cell(standby, "failures"),
        cell(standby, "address"), TextTable.Cell(HumanText.short(standby.text("publicKey"))),
      ])
    }
    let restrictions = standbys.compactMap { standby in
      standby["restriction"]?.string.map { printable("\(standby.text("name")): \($0)") + "\n" }
    }
    return "\n" + table.render(style: style) + restrictions.joined()
  }

  private static func facts(_ document: JSONValue) -> Facts {
    var facts = Facts()
    facts.add("committee, view", "\(document.text("epoch")), \(document.text("view"))")
    facts.add(
      "quorums",
      "\(document.text("quorum")), fast \(document.text("fastQuorum")); tolerates \(document.text("faulty")) faulty, "
        + "fast with \(document.text("slow")) slow")
    guard let keys = document["keys"] else { return facts }
    guard keys["groupKey"]?.string != nil else {
      facts.add("group key", TextTable.Cell("none yet", .yellow))
      return facts
    }
    facts.add("group key", keys["groupKey"]?.string)
    facts.add(
      "shares",
      "\(keys.text("threshold")) of \(keys.text("holders")) must sign, from epoch \(keys.text("epoch"))"
        + next(keys))
    facts.add("window", "the latest \(document.text("window")) blocks")
    return facts
  }

  private static func next(_ keys: JSONValue) -> String {
    if keys["pending"]?.bool == true { return "; the next shares are ready" }
    if let epoch = keys["generating"]?.integer { return "; generating shares for epoch \(epoch)" }
    let failures = keys["failuresInARow"]?.integer ?? 0
    return failures > 0 ? "; the last \(failures) resharings failed" : ""
  }

  /// The newest version of the protocol that its node runs; empty where it is not connected.
  private static func runs(_ validator: JSONValue, _ document: JSONValue) -> TextTable.Cell {
    guard let newest = validator["protocolVersion"]?.integer else { return TextTable.Cell("") }
    let isReady = newest >= document["neededProtocolVersion"]?.integer ?? 0
    return TextTable.Cell(isReady ? "\(newest)" : "\(newest), too old", isReady ? nil : .red)
  }

  /// Empty for a key that may be a validator's.
  private static func jail(_ validator: JSONValue) -> TextTable.Cell {
    guard validator["jailed"]?.bool == true else { return TextTable.Cell("") }
    let through = validator.text("jailedThrough")
    return TextTable.Cell(through.isEmpty ? "permanently" : "through block \(through)", .red)
  }

  private static func cell(_ document: JSONValue, _ key: String) -> TextTable.Cell {
    TextTable.Cell(document.text(key))
  }

  private static func time(_ document: JSONValue, _ key: String) -> TextTable.Cell {
    let text = document.text(key)
    return TextTable.Cell(text.isEmpty ? "" : text + " ms")
  }
}
