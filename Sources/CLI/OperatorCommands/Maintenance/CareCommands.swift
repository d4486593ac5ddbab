// `novation doctor`, `restore`, `prune`: care of a node's ledger.

import ArgumentParser
import CommandKit
import Maintenance
import Platform
import Primitives

struct DoctorCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "doctor", abstract: "Diagnose why a node cannot start or vote, and check for corruption.",
    discussion: """
      Checks the configuration, genesis, key file, disk, every ledger checksum and root, the latest certificate, \
      the account history, the key shares, the journal, the node's other files and the clock. It changes nothing. \
      On a running node it warns first of any underlying that cannot be traded. Fails if \
      the node could not start or vote, if the ledger or the account history is corrupt, if the disk does not answer, \
      or if a running node has lost its files, has seen a fork or knows that the chain cannot go on.
      """)

  @OptionGroup var node: ConfigOption
  @OptionGroup var json: JSONFlag
  @OptionGroup var halt: HaltFlag
  @Flag(help: ArgumentHelp("Run as the child process that reads the files.", visibility: .private)) var worker = false

  func run() async throws {
    guard !worker else { return await DoctorProcess.work(configurationPath: node.path) }
    let diagnosis: Diagnosis = try await examine()
    if json.json {
      Terminal.output.line(JSONText.render(diagnosis))
    } else {
      Terminal.output.show(Self.render(diagnosis, style: Terminal.output.style))
    }
    try halt.check(diagnosis.halt)
    if !diagnosis.healthy { throw ExitCode(CommandFailure.Code.failed.rawValue) }
    if halt.failIfHalted, !diagnosis.isOfRunningNode {
      throw CommandFailure(.unreachable, "only a running node can tell whether the network has halted")
    }
  }

  private func examine() async throws -> Diagnosis {
    let progress = Progress("doctor")
    defer { progress.finish() }
    if let child = DoctorProcess(configurationPath: node.path) { return try child.diagnosis(progress: progress.update) }
    var diagnosis = try explained { try Doctor.examine(configurationPath: node.path, progress: progress.update) }
    await diagnosis.askRunningNode(configurationPath: node.path)
    return diagnosis
  }

  private static func render(_ diagnosis: Diagnosis, style: Style) -> String {
    var table = TextTable([.init("check"), .init("state"), .init("")])
    for finding in diagnosis.findings {
      let colour: Style.Colour =
        switch finding.state {
        case .fine: .green
        case .warning: .yellow
        case .bad: .red
        }
      table.add(["\(finding.check)", .init(finding.state.rawValue, colour), .init(finding.detail)])
    }
    let market = MarketWarnings(diagnosis.marketWarnings).render(style)
    var text = market + (market.isEmpty ? "" : "\n") + table.render(style: style)
    let advice = diagnosis.findings.compactMap { finding in finding.advice.map { "\(finding.check): \($0)" } }
    if !advice.isEmpty { text += "\nWhat to do:\n" + advice.map { "  \(printable($0))\n" }.joined() }
    return text
  }
}

struct RestoreCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore", abstract: "Replace a stopped node's ledger from a backup or from its peers.",
    discussion: """
      Before changing anything, the command reads the whole backup, including shared block files, and requires \
      that something outside it vouches for it: this host's signature on it, this host's ledger, an invitation, \
      --signer, or --block with --state-root. The old ledger is kept next to the new one. The journal stays in \
      place; a validator without an intact journal resumes voting once its peers prove that this is safe. With \
      --from-peers, only the ledger is moved aside, and the node fetches the chain when it starts. See \
      docs/recovery.md.
      """)

  @OptionGroup var node: ConfigOption
  @Option(name: .customLong("from"), help: "Directory created by `novation backup`.", completion: .directory)
  var source: String?
  @Flag(help: "Move the ledger aside and let the node fetch the chain from its peers.")
  var fromPeers = false
  @Option(help: "File from `novation export-state` that the genesis resumes from.", completion: .file())
  var state: String?
  @Flag(help: "With --state: confirm that the resumed chain has no blocks yet, so this node cannot have voted on it.")
  var newChain = false
  @Flag(help: "Restore only the state and latest blocks; faster, and works when older files are lost.")
  var withoutHistory = false
  @OptionGroup var trust: VoucherOptions
  @OptionGroup var json: JSONFlag

  private struct Result: Encodable {
    var restored: BackupManifest
    /// Null if the node starts unconfirmed.
    var vouchedBy: String?
    var kept: String?
    var resumption: ResumptionReport?
    var warnings: [String]
  }

  private struct Emptied: Encodable {
    var kept: String
  }

  private struct Resumed: Encodable {
    var height: UInt64
    var stateRoot: String
    var kept: String?
    var mayHaveVoted: Bool
    var resumption: ResumptionReport
    var warnings: [String]
  }

  func validate() throws {
    if [source != nil, state != nil, fromPeers].count(where: { $0 }) != 1 {
      throw ValidationError("Give exactly one of --from, --from-peers and --state.")
    }
    if state == nil, newChain { throw ValidationError("--new-chain needs --state.") }
    if source == nil, !trust.isEmpty { throw ValidationError("--signer, --invitation and --block need --from.") }
    if source == nil, withoutHistory { throw ValidationError("--without-history needs --from.") }
  }

  func run() throws {
    let progress = Progress("restore")
    if fromPeers {
      let kept = try cared(progress) { try Backup.restoreFromPeers(configurationPath: node.path) }
      if json.json { return Terminal.output.line(JSONText.render(Emptied(kept: kept))) }
      return Terminal.output.line(
        "start the node: it fetches the chain from its peers. The old ledger is kept at \(printable(kept))")
    }
    if let state {
      let (height, root, kept, mayHaveVoted, report, warnings) = try cared(progress) {
        try StateFile.restore(configurationPath: node.path, from: state, isNew: newChain)
      }
      for warning in warnings { Terminal.warn(printable(warning)) }
      if json.json {
        return Terminal.output.line(
          JSONText.render(
            Resumed(
              height: height, stateRoot: root.hex, kept: kept, mayHaveVoted: mayHaveVoted, resumption: report,
              warnings: warnings)))
      }
      Terminal.output.line("resumes at height \(height), state root \(root.hex)")
      if let kept { Terminal.output.line("the previous data is kept at \(printable(kept))") }
      if mayHaveVoted {
        Terminal.output.line(
          """
          this node may already have voted on this chain, so a validator resumes voting only once its peers \
          prove that this is safe. If the chain has no blocks yet, run the command again with --new-chain
          """
        )
      }
      return Terminal.output.write(report.render(style: Terminal.output.style))
    }
    let vouchers = try trust.vouchers()
    let (manifest, kept, warnings, voucher) = try cared(progress) {
      try Backup.restore(configurationPath: node.path, from: source ?? "", history: !withoutHistory, vouchers: vouchers)
      {
        progress.update($0)
      }
    }
    for warning in warnings { Terminal.error.line(printable("warning: \(warning)")) }
    let report = try explained {
      voucher == nil ? nil : try StateFile.resumption(configurationPath: node.path, kept: kept)
    }
    if json.json {
      return Terminal.output.line(
        JSONText.render(
          Result(restored: manifest, vouchedBy: voucher, kept: kept, resumption: report, warnings: warnings)))
    }
    Terminal.output.line("restored height \(manifest.height) of \(manifest.time), state root \(manifest.stateRoot)")
    Terminal.output.line(
      voucher.map { "vouched for by \($0)" }
        ?? "not confirmed yet: the node serves nothing until its blocks lead to the invitation's"
    )
    if let kept {
      Terminal.output.line("the old ledger is kept at \(printable(kept)); remove it once the node is healthy")
    }
    guard let report else { return }
    Terminal.output.line(
      "unless the journal or a peer has the later blocks, follow \"Halt and resume\" in docs/recovery.md")
    Terminal.output.write(report.render(style: Terminal.output.style))
  }
}

struct PruneCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "prune", abstract: "Delete old blocks from a stopped node's ledger.",
    discussion: """
      The state and the latest blocks are kept. New blocks reuse the freed space. With --compact, the remaining \
      data is copied, verified and swapped in to shrink the file, which needs free space for the copy. The \
      command requires history = "pruned" in the configuration, because peers catch up from nodes with full \
      history. With that setting, a running node prunes automatically.
      """)

  @OptionGroup var node: ConfigOption
  @Option(help: "Blocks to keep, at least 100. (default: from ledger.keep_blocks, keep_age and keep_size)")
  var keepBlocks: UInt64?
  @Flag(help: "Shrink the ledger file to release disk space.") var compact = false
  @Flag(help: "Show what would be deleted, and change nothing.") var dryRun = false
  @OptionGroup var json: JSONFlag

  func validate() throws {
    if let keepBlocks, !(100...1 << 40).contains(keepBlocks) {
      throw ValidationError("--keep-blocks is \(keepBlocks), but must be from 100 to \(1 << 40).")
    }
  }

  func run() throws {
    let progress = Progress("prune")
    let report = try cared(progress) {
      try Prune.run(configurationPath: node.path, keep: keepBlocks, isCompact: compact, isTrial: dryRun) {
        progress.update($0)
      }
    }
    if json.json { return Terminal.output.line(JSONText.render(report)) }
    func count(_ value: UInt64) -> String { HumanText.count(Int64(clamping: value)) }
    func size(_ bytes: Int64) -> String { "\(HumanText.count(bytes >> 20)) MiB" }
    Terminal.output.line(
      """
      \(dryRun ? "would prune" : "pruned") \(count(report.forgotten)) blocks; \(count(report.kept)) remain, \
      from height \(report.firstHeight)
      """)
    Terminal.output.line(
      compact
        ? "ledger file: \(size(report.bytesBefore)), \(dryRun ? "then about" : "now") \(size(report.bytesAfter))"
        : "ledger file: \(size(report.bytesBefore)), unchanged; new blocks reuse the space, or --compact releases it")
  }
}

func cared<R>(_ progress: Progress, _ body: () throws -> R) throws -> R {
  defer { progress.finish() }
  do {
    return try body()
  } catch {
    throw CommandFailure(.failed, "\(error)")
  }
}
