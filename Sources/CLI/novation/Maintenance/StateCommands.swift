// `novation export-state` and `novation genesis resume`: how a network goes on that has lost more validators than it may.

import APIModel
import ArgumentParser
import Execution
import Maintenance
import Platform
import Primitives

struct ExportStateCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export-state", abstract: "Export a stopped node's last certified state, to resume the chain from it.",
    discussion: """
      Use this when a network has stalled permanently or all validator keys must be replaced; see \
      docs/recovery.md. The file contains every record, the block and the votes that certified it. `novation \
      verify` checks it, and `novation genesis resume` creates a genesis from it.
      """)

  @Option(help: "Configuration file of the node.", completion: .file()) var config: String
  @Option(help: "File to write; it must not exist.", completion: .file()) var out: String
  @Option(help: "Export the last certified state before this time instead, for a chain that is ahead of the clocks.")
  var before: TimeArgument?
  @Option(
    help: """
      With --before: execute the blocks from this backup, or from the state that the chain resumed from. (default: from the \
      genesis)
      """, completion: .file())
  var from: String?
  @Flag(help: "With --before: write the file even though the later blocks contain payments.")
  var dropPayments: Bool = false
  @OptionGroup var json: JSONFlag

  func validate() throws {
    guard from == nil || before != nil else { throw ValidationError("--from needs --before") }
    guard !dropPayments || before != nil else { throw ValidationError("--drop-payments needs --before") }
  }

  func run() throws {
    let report = try stated {
      try StateFile.export(
        configurationPath: config, to: out, before: before?.value, base: from, dropsPayments: dropPayments)
    }
    if json.json {
      Terminal.output.line(JSONText.render(report))
    } else {
      Terminal.output.show(report.render(style: Terminal.output.style))
    }
    guard !dropPayments, report.droppedPayments?.isEmpty == false else { return }
    throw CommandFailure(
      .failed, "nothing was written, because others may have acted on the payments in the later blocks",
      hint: "reconcile them as docs/recovery.md describes, then add --drop-payments")
  }
}

struct GenesisResume: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "resume", abstract: "Create a genesis that resumes from an exported state.",
    discussion: """
      The market parameters are copied from the former genesis; what the validators changed since comes with the \
      state. Add the validators with `novation genesis add`. \
      Each operator should check the state independently with `novation verify` before starting with the new \
      genesis.
      """)

  @Argument(help: "File to write.") var file: String
  @Option(help: "The exported state.", completion: .file()) var from: String
  @Option(help: "Genesis of the former chain.", completion: .file()) var former: String
  @Option(help: "Name of the network. (default: unchanged)") var name: String?
  @Option(help: "Public key of a new custodian. (default: unchanged)") var custodian: String?
  @Option(help: "Public key of a new listing authority. (default: unchanged)") var listingAuthority: String?
  @Flag(help: "Replace an existing file.") var force = false

  func run() throws {
    try stated {
      let point = try StateFile.load(from).resumePoint
      let made = try GenesisFile.resume(
        point, former: try GenesisFile.load(former), name: name, custodian: custodian,
        listingAuthority: listingAuthority)
      try made.save(to: file, replacing: force)
    }
    Terminal.error.line(
      "created \(printable(file)); add validators with `novation genesis add \(printable(file)) ...`")
  }
}

func stated<R>(_ body: () throws -> R) throws -> R {
  do {
    return try body()
  } catch {
    throw CommandFailure(.failed, "\(error)")
  }
}

extension StateReport {
  func render(style: Style) -> String {
    var facts = Facts()
    facts.add("chain", chain)
    facts.add("height", String(height))
    facts.add("block", block)
    facts.add("time", time)
    facts.add("state root", stateRoot)
    facts.add("records", String(records))
    facts.add("certified by", "\(votes) validators of committee \(committee)" + (groupSigned ? ", and the group" : ""))
    if let groupKey { facts.add("group key", groupKey) }
    if let checkedBy { facts.add("checked by", checkedBy) }
    if let droppedBlocks { facts.add("later blocks", "\(droppedBlocks), which a resumed chain drops") }
    for payment in droppedPayments ?? [] {
      let amount = HumanText.decimal(payment.amount) + " USD"
      facts.add("block \(payment.height)", "\(payment.kind) \(payment.subject): \(amount), account \(payment.account)")
    }
    return facts.render(style: style)
  }
}
