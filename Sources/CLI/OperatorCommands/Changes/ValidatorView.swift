// Validators as people read them.

import APIModel
import Platform

enum ValidatorView {
  private typealias Validator = ValidatorsDocument.Validator

  static func list(_ document: ValidatorsDocument, _ style: Style) -> String {
    var table = TextTable([
      .init("INDEX", .right), .init("NAME"), .init("STATE"), .init("BOND", .money), .init("JAIL"),
      .init("PROTOCOL", .right), .init("ADDRESS", priority: .low), .init("KEY", priority: .low), .init("SHARE"),
    ])
    for validator in document.validators {
      table.add([
        "\(validator.index)", .init(validator.name), .init(validator.state), .init(validator.bond), jail(validator),
        runs(validator, needed: document.neededProtocolVersion), .init(validator.address), .init(validator.publicKey),
        share(validator),
      ])
    }
    for standby in document.standbys {
      table.add([
        "", .init(standby.name), .init(standby.state), "", "", "", .init(standby.address), .init(standby.publicKey), "",
      ])
    }
    return table.render(style: style) + keys(\.operatorKey, heading: "OPERATOR KEY", document, style)
      + keys(\.attestationKey, heading: "ATTESTATION KEY", document, style)
  }

  private static func keys(
    _ key: (any ListedValidator) -> String?, heading: String, _ document: ValidatorsDocument, _ style: Style
  ) -> String {
    let owners = document.withStandbys.filter { key($0) != nil }
    guard !owners.isEmpty else { return "" }
    var table = TextTable([.init("NAME"), .init(heading)])
    for owner in owners { table.add([.init(owner.name), .init(key(owner) ?? "")]) }
    return "\n" + table.render(style: style)
  }

  /// HEAL-2: what it means that an operator has more seats than the network tolerates, in words that follow its name.
  static func excess(of validators: [String], canHaltChain: Bool) -> String {
    "\(validators.count) \(validators.count == 1 ? "seat" : "seats") (\(validators.joined(separator: ", "))), "
      + (canHaltChain ? "enough to halt the chain alone" : "more than the network tolerates as faulty")
  }

  private static func concentration(_ document: ValidatorsDocument, _ style: Style) -> String {
    let lines = document.concentratedOperators.map { holder in
      let seats = excess(of: holder.validators, canHaltChain: holder.canHaltChain)
      return style(.yellow, "warning:") + printable(" the operator \(holder.operatorName) has \(seats)") + "\n"
    }
    return lines.isEmpty ? "" : lines.joined() + "\n"
  }

  static func status(_ document: ValidatorsDocument, _ style: Style) -> String {
    var table = TextTable([
      .init("INDEX", .right), .init("NAME"), .init("STATE"), .init("HEALTH"), .init("ROUND TRIP", .decimal),
      .init("SILENT", .decimal), .init("PROPOSED", .right), .init("VOTES", .right), .init("SHARE"), .init("FAULTS"),
      .init("ADDRESS"), .init("KEY"),
    ])
    for validator in document.validators {
      let health = validator.health
      table.add([
        "\(validator.index)", .init(validator.name), .init(validator.state),
        .init(health, health == "disconnected" ? .red : health == "silent" ? .yellow : .green),
        time(validator.roundTripMilliseconds), time(validator.silentMilliseconds), "\(validator.proposed)",
        "\(validator.votes)", share(validator), faults(validator), .init(validator.address),
        .init(HumanText.short(validator.publicKey)),
      ])
    }
    let set =
      facts(document).render(style: style) + "\n" + table.render(style: style) + passedOver(document)
      + standbys(document, style)
    return concentration(document, style) + set + standbyVotes(document) + ChangeListView.render(document, style)
  }

  /// TUNE-11
  private static func passedOver(_ document: ValidatorsDocument) -> String {
    let lines = document.validators.filter { $0.passedOver == true }.map {
      printable(
        "\($0.name) is passed over as a leader, because a quorum finds it slow. That costs no seat: see `novation tune status`."
      )
        + "\n"
    }
    return lines.isEmpty ? "" : "\n" + lines.joined()
  }

  /// SHARE-6.
  private static func share(_ validator: Validator) -> TextTable.Cell {
    switch validator.shareState {
    case "held": TextTable.Cell("yes")
    case "missing": TextTable.Cell("no", .red)
    default: validator.share == nil ? TextTable.Cell("") : TextTable.Cell("unknown", .yellow)
    }
  }

  /// As every node computes them from final blocks.
  private static func faults(_ validator: Validator) -> TextTable.Cell {
    let names = validator.record.faults
    return names.isEmpty ? TextTable.Cell("") : TextTable.Cell(names.joined(separator: ", "), .red)
  }

  private static func standbys(_ document: ValidatorsDocument, _ style: Style) -> String {
    let standbys = document.standbys
    guard !standbys.isEmpty else { return "" }
    var table = TextTable([
      .init("STANDBY"), .init("STATE"), .init("NOMINATIONS", .right), .init("COOLDOWN", .right),
      .init("REMOVALS", .right),
      .init("FAILURES", .right), .init("ADDRESS"), .init("KEY"),
    ])
    for standby in standbys {
      table.add([
        .init(standby.name), .init(standby.state, standby.state == "ready" ? .green : .yellow),
        "\(standby.nominations)", "\(standby.restEpochs)", "\(standby.removals)", "\(standby.failures)",
        .init(standby.address), .init(HumanText.short(standby.publicKey)),
      ])
    }
    let restrictions = standbys.compactMap { standby in
      standby.restriction.map { printable("\(standby.name): \($0)") + "\n" }
    }
    return "\n" + table.render(style: style) + restrictions.joined()
  }

  /// VOTE-1
  private static func standbyVotes(_ document: ValidatorsDocument) -> String {
    let lines = (document.standbyVotes ?? []).map { vote in
      let open =
        "has \(vote.approvals.count) of \(document.quorum) votes (\(vote.approvals.joined(separator: ", ")))"
        + (vote.lapsesAt.map { ", and lapses at \($0)" } ?? "")
      let standing = vote.height.map { "lapsed in block \($0), without a quorum" } ?? open
      return printable("The \(vote.kind) of \(vote.name) \(standing).") + "\n"
    }
    return lines.isEmpty ? "" : "\n" + lines.joined()
  }

  private static func facts(_ document: ValidatorsDocument) -> Facts {
    var facts = Facts()
    facts.add("committee, view", "\(document.epoch), \(document.view)")
    facts.add(
      "quorums",
      "\(document.quorum), fast \(document.fastQuorum); tolerates \(document.faulty) faulty, "
        + "fast with \(document.slow) slow")
    let keys = document.keys
    guard let groupKey = keys.groupKey else {
      facts.add("group key", TextTable.Cell("none yet", .yellow))
      return facts
    }
    facts.add("group key", groupKey)
    let threshold = keys.threshold.map { String($0) } ?? ""
    let epoch = keys.epoch.map { String($0) } ?? ""
    facts.add("shares", "\(threshold) of \(keys.holders) must sign, from epoch \(epoch)" + next(keys))
    facts.add("window", "the latest \(document.window) blocks")
    return facts
  }

  private static func next(_ keys: ValidatorsDocument.Keys) -> String {
    if keys.pending { return "; the next shares are ready" }
    if let epoch = keys.generating { return "; generating shares for epoch \(epoch)" }
    return keys.failuresInARow > 0 ? "; the last \(keys.failuresInARow) resharings failed" : ""
  }

  /// The newest version of the protocol that its node runs; empty where it is not connected.
  private static func runs(_ validator: Validator, needed: UInt32) -> TextTable.Cell {
    guard let newest = validator.protocolVersion else { return "" }
    return newest >= needed ? "\(newest)" : TextTable.Cell("\(newest), too old", .red)
  }

  /// Empty for a key that may be a validator's.
  private static func jail(_ validator: Validator) -> TextTable.Cell {
    guard validator.jailed else { return "" }
    return TextTable.Cell(validator.jailedThrough.map { "through block \($0)" } ?? "permanently", .red)
  }

  /// With the digits of the node's JSON.
  private static func time(_ milliseconds: Double?) -> TextTable.Cell {
    TextTable.Cell(milliseconds.map { JSONText.render($0) + " ms" } ?? "")
  }
}
