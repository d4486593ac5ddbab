// Shards as people read them.

import APIModel
import Platform
import Primitives

enum ShardView {
  /// Older accepted checkpoints are only in the JSON document.
  private static let acceptedShown: UInt64 = 2

  static func render(_ list: ShardsDocument, _ style: Style) -> String {
    if let home: HomeDocument = list.home { return render(home, style) }
    var table: TextTable = TextTable([
      .init("SHARD"), .init("STATE"), .init("VAULT", .money), .init("SIGNED", .right), .init("POSTED", .right),
      .init("ACCEPTED", .right), .init("CHAIN", priority: .low),
    ])
    for shard in list.shards {
      table.add([
        .init(shard.name, .bold), .init(state(shard), colour(shard)), .init(HumanText.decimal(shard.vault)),
        "\(shard.signed)", "\(shard.posted)", "\(shard.accepted)", .init(shard.id),
      ])
    }
    let shards: String = list.shards.isEmpty ? "no shards\n" : table.render(style: style)
    return shards + list.proposals.map { "\n" + render($0, style) }.joined()
  }

  static func render(_ document: ShardDocument, _ style: Style) -> String {
    let (shard, flows): (ShardSummary, ShardDocument.Flows) = (document.shard, document.flows)
    var facts: Facts = Facts(showsCents: true)
    facts.add("shard", .init(shard.name, .bold))
    facts.add("chain", shard.id)
    facts.add("state", .init(state(shard), colour(shard)))
    facts.add("reason", shard.closure.flatMap { reasons[$0] })
    facts.add("closes in", shard.haltsInMilliseconds.map { span($0) + ", unless a checkpoint answers the anchor" })
    let parts: [(String, String)] = [
      (flows.deposited, "deposited"), (flows.slashed, "slashed"), (flows.paid, "paid"), (flows.surplus, "to insurance"),
    ]
    let moved: [String] = parts.map { (HumanText.decimal($0), $1) }.filter { $0.0 != "0" }.map {
      "\(style.money($0)) \($1)"
    }
    facts.add("vault", usd(shard.vault) + (moved.isEmpty ? "" : " (\(moved.joined(separator: ", ")))"))
    facts.add("payouts", document.payouts.map { usd($0.total) + " in all" })
    facts.add("paid to owner", document.paid.map(usd))
    facts.add("messages", "\(shard.messagesSent) sent, \(shard.messagesExecuted) executed and accepted")
    facts.add("message fee", HumanText.decimal(document.messageFee) == "0" ? nil : usd(document.messageFee))
    facts.add("allowance left", document.payouts == nil ? usd(document.allowanceLeft) : nil)
    add(document.terms, to: &facts)
    return facts.render(style: style) + bonds(document.bonds, style) + checkpoints(document, style)
  }

  static func state(_ shard: ShardSummary) -> String { shard.state + (shard.closure.map { " (\($0))" } ?? "") }

  /// One line on how far the shard is.
  static func progress(_ shard: ShardSummary) -> String {
    if let number: UInt64 = shard.disputes.first { return "checkpoint \(number) is challenged" }
    guard shard.closure == nil else { return "\(state(shard)), accepted up to checkpoint \(shard.accepted)" }
    if let left: Int64 = shard.haltsInMilliseconds, shard.signed == shard.accepted {
      return "silent, closes in \(span(left))"
    }
    return "checkpoint \(shard.signed) signed, \(shard.posted) posted, \(shard.accepted) accepted"
  }

  private static let reasons: [String: String] = [
    "invalid": "a checkpoint was found invalid", "undecided": "a challenge got no verdict in time",
    "halted": "it did not answer the anchor in time", "congested": "disputes or a full queue held it up for too long",
    "anchorResumed": "the anchor resumed under a new genesis", "unbonded": "its validators did not post their bonds",
  ]

  private static func render(_ home: HomeDocument, _ style: Style) -> String {
    var facts: Facts = Facts(showsCents: true)
    facts.add("anchor", home.anchor)
    facts.add("messages", "\(home.messagesExecuted) executed")
    facts.add("prices as of", home.anchorTime.map(HumanText.time) ?? "none yet; is a relayer running?")
    facts.add("deposited", usd(home.received))
    facts.add("withdrawn", usd(home.sentHome))
    facts.add("by the owner", home.ownerSentHome.map(usd))
    return facts.render(style: style)
  }

  private static func render(_ proposal: ShardsDocument.Proposal, _ style: Style) -> String {
    var facts: Facts = Facts(showsCents: true)
    facts.add("registered", .init(proposal.name, .bold))
    facts.add("chain", proposal.id)
    facts.add("terms", proposal.terms.hash)
    facts.add("approvals", String(proposal.approvals.count))
    facts.add("validators", String(proposal.terms.committee.count))
    add(proposal.terms, to: &facts)
    return facts.render(style: style)
  }

  private static func add(_ terms: ShardTermsDocument, to facts: inout Facts) {
    facts.add(
      "amounts", "bond \(usd(terms.bond)), stake \(usd(terms.stake)), \(usd(terms.dailyAllowance)) a day")
    let periods: [(name: String, milliseconds: Int64)] = [
      ("segment", terms.segmentMilliseconds), ("challenge", terms.challengeMilliseconds),
      ("tick", terms.tickMilliseconds), ("halt", terms.haltMilliseconds), ("verdict", terms.verdictMilliseconds),
    ]
    facts.add(
      "periods", periods.map { "\($0.name) \(TimeSpan.format(nanoseconds($0.milliseconds)))" }.joined(separator: ", "))
  }

  private static func bonds(_ bonds: [ShardDocument.Bond], _ style: Style) -> String {
    guard !bonds.isEmpty else { return "\nno bonds\n" }
    var table: TextTable = TextTable([.init("VALIDATOR"), .init("BOND", .money)])
    for bond in bonds { table.add([.init(bond.key), .init(HumanText.decimal(bond.amount))]) }
    return "\n" + table.render(style: style)
  }

  private static func checkpoints(_ document: ShardDocument, _ style: Style) -> String {
    var table: TextTable = TextTable([
      .init("CHECKPOINT", .right), .init("STATE"), .init("HEIGHT", .right), .init("SIGNERS", .right),
      .init("ATTESTED", .right), .init("TIME LEFT", .right), .init("VERDICTS"),
    ])
    let hidden: UInt64 = document.shard.accepted.subtracting(acceptedShown) ?? 0
    for checkpoint in document.checkpoints where checkpoint.number > hidden {
      let isTroubled: Bool = ["challenged", "void"].contains(checkpoint.state)
      let verdicts: String = "\(checkpoint.validVerdicts) valid, \(checkpoint.invalidVerdicts) invalid"
      table.add([
        "\(checkpoint.number)", .init(checkpoint.state, isTroubled ? .red : nil),
        .init(checkpoint.height.map { String($0) } ?? ""), "\(checkpoint.signers.count)", "\(checkpoint.attestations)",
        .init(checkpoint.millisecondsLeft.map(span) ?? ""), .init(checkpoint.challenger == nil ? "" : verdicts),
      ])
    }
    return table.rows.isEmpty ? "" : "\n" + table.render(style: style)
  }

  private static func colour(_ shard: ShardSummary) -> Style.Colour {
    shard.closure != nil ? .red : shard.state == "open" && shard.disputes.isEmpty ? .green : .yellow
  }

  private static func usd(_ amount: String) -> String { HumanText.decimal(amount) + " USD" }

  private static func span(_ milliseconds: Int64) -> String { HumanText.duration(nanoseconds(milliseconds)) }

  private static func nanoseconds(_ milliseconds: Int64) -> Int64 {
    milliseconds.multiplied(by: Duration64.millisecond) ?? .max
  }
}
