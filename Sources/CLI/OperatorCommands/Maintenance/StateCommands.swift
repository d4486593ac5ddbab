// `novation export-state` and `novation genesis resume`: how a network goes on that has lost more validators than it may.

import APIModel
import ArgumentParser
import CommandKit
import Execution
import Maintenance
import Platform
import Primitives

struct ExportStateCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export-state", abstract: "Export a stopped node's last final state, to resume the chain from it.",
    discussion: """
      Use this when a network has stalled permanently or all validator keys must be replaced; see \
      docs/recovery.md. The file contains every record after the last final block in the node's ledger or journal, \
      with that block and its votes. `novation verify` checks it, and `novation genesis resume` creates a genesis from it.
      """)

  @OptionGroup var node: ConfigOption
  @Option(help: "File to write; it must not exist.", completion: .file()) var out: String
  @Option(
    help: "Export the state after the last block before this time instead, for a chain that is ahead of the clocks.")
  var before: TimeArgument?
  @Option(
    help: """
      With --before: execute the blocks from this backup, or from the state that the chain resumed from. (default: from the \
      genesis)
      """, completion: .file())
  var from: String?
  @Flag(help: "With --before: write the file even though the later blocks contain payments.")
  var dropPayments: Bool = false
  @Flag(help: "Execute no block of the journal, if one crashes this command. Acknowledged transactions may be lost.")
  var ledgerOnly: Bool = false
  @OptionGroup var json: JSONFlag

  func validate() throws {
    guard from == nil || before != nil else { throw ValidationError("--from needs --before") }
    guard !dropPayments || before != nil else { throw ValidationError("--drop-payments needs --before") }
  }

  func run() throws {
    let report = try explained {
      try StateFile.export(
        configurationPath: node.path, to: out, before: before?.value, base: from, dropsPayments: dropPayments,
        isLedgerOnly: ledgerOnly)
    }
    for warning in report.warnings { Terminal.warn(warning) }
    if json.json {
      Terminal.output.line(JSONText.render(report))
    } else {
      Terminal.output.show(report.render(style: Terminal.output.style))
    }
    guard !dropPayments, report.droppedPayments?.isEmpty == false else { return }
    throw CommandFailure(
      .failed, "nothing was written, because others may have acted on the payments in the later blocks",
      hint: "keep this list to reconcile them as docs/recovery.md describes, and add --drop-payments")
  }
}

struct GenesisResume: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "resume", abstract: "Create a genesis that resumes a halted network.",
    discussion: """
      Without --from, it resumes the newest state of this host's stopped node, from its ledger or its signed backups, \
      with the same validators. It writes that state beside FILE, and prints the new chain ID. Give both files to \
      `novation genesis install` on every host; see docs/recovery.md.

      With --from, it resumes an exported state with other validators. The market parameters are copied from the \
      former genesis; what the validators changed since comes with the state. Add the validators with `novation genesis add`.

      Anybody can write a state file, so something that you trust must vouch for it: --config, --group-key if the \
      group signed that very state, or --block with --state-root. Each operator should also check the state with \
      `novation verify`, and compare its block and root with the new genesis's, before starting with that genesis.
      """)

  @Argument(help: "File to write.") var file: String
  @Option(help: "An exported state.", completion: .file()) var from: String?
  @Option(help: "Genesis of the former chain. (default: that of the node)", completion: .file()) var former: String?
  @Option(help: "The node's folder of backups. (default: that of the installed service)", completion: .directory)
  var backups: String?
  @Option(
    help: "Configuration file of a stopped node of the former chain, whose ledger you trust.", completion: .file())
  var config: String?
  @Option(help: "The newest group key of the former chain that you know and trust.", transform: IDArgument.read)
  var groupKey: String?
  @OptionGroup var named: NamedStateOptions
  @Option(help: "Name of the network. (default: unchanged)") var name: String?
  @Option(help: "Public key of a new custodian. (default: unchanged)") var custodian: String?
  @Option(help: "Public key of a new listing authority. (default: unchanged)") var listingAuthority: String?
  @Flag(help: "Replace an existing file.") var force = false
  @Option(help: "Raise this by one for each resumed chain that has run since the state and is lost too.")
  var attempt: UInt8 = 1
  @OptionGroup var json: JSONFlag

  func validate() throws {
    guard from == nil || former != nil else { throw ValidationError("--from needs --former.") }
    guard from == nil || backups == nil else { throw ValidationError("Give either --from or --backups.") }
    guard from != nil || (groupKey == nil && named.value == nil) else {
      throw ValidationError("--group-key and --block need --from.")
    }
    guard groupKey.map({ PublicKey(hex: $0) != nil }) ?? true else {
      throw ValidationError("--group-key must be 64 hexadecimal digits, as `novation status` prints it.")
    }
  }

  func run() throws {
    guard let from, let former else { return try resumeOwnState() }
    let trust = StateTrust(
      groupKey: groupKey.flatMap { PublicKey(hex: $0) }, configurationPath: config, named: named.value)
    let report = try explained {
      let state = try StateFile.load(from)
      let made = try draft(state, former: try GenesisFile.load(former))
      // The former genesis has confirmed the chain. Its validators may have been replaced, so they vouch for nothing.
      for warning in try trust.verify(state, name: from, chain: state.chain).warnings { Terminal.warn(warning) }
      try made.save(to: file, replacing: force)
      Self.warnOfVault(in: made)
      return ResumptionReport(state)
    }
    Terminal.error.line(
      "created \(printable(file)); add validators with `novation genesis add \(printable(file)) ...`")
    Terminal.error.line("if a lost chain has already resumed from this state or a later one, raise --attempt")
    if json.json { return Terminal.output.line(JSONText.render(["resumption": report])) }
    Terminal.error.write(report.render(style: Terminal.error.style))
  }

  private func resumeOwnState() throws {
    let path = try config ?? InstalledNode.configuration(socket: SocketOption.named)
    let progress = Progress("resume")
    let (made, report) = try cared(progress) {
      try Resumption(configurationPath: path, backups: backups, progress: progress.update)
        .build(at: file, former: former, replacing: force, draft: draft)
    }
    let (id, state) = (try made.genesis().chain.hex, Resumption.statePath(besideGenesis: file))
    for warning in report.warnings { Terminal.warn(printable(warning)) }
    Self.warnOfVault(in: made)
    if json.json { return Terminal.output.line(JSONText.render(Built(chainId: id, path: state, state: report))) }
    Terminal.error.write(report.render(style: Terminal.error.style))
    Terminal.error.line(
      "\ncreated \(printable(file)) and \(printable(state)); copy both to every host for `novation genesis install`")
    Terminal.error.line("if a lost chain has already resumed from this state or a later one, raise --attempt")
    Terminal.output.line(id)
  }

  private struct Built: Encodable {
    let chainId: String
    /// Of the state's file.
    let path: String
    let state: StateReport
  }

  /// The new genesis, without validators.
  private func draft(_ state: ExportedState, former: GenesisFile) throws -> GenesisFile {
    try GenesisFile.resume(
      state.resumePoint, former: former, name: name, custodian: custodian.map { try PublicKey.spelledOut($0) },
      listingAuthority: listingAuthority.map { try PublicKey.spelledOut($0) }, attempt: attempt)
  }

  private static func warnOfVault(in genesis: GenesisFile) {
    guard genesis.hasVault else { return }
    Terminal.warn("freeze the vault before the new chain starts, or it goes on paying the former chain's proofs")
  }
}
