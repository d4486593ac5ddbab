// `novation doctor`, `backup`, `snapshot`, `restore`, `prune`: care of a node's ledger.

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

struct BackupCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup", abstract: "Back up a node's ledger and verify the copy; the node may be running.",
    discussion: """
      --to creates one self-contained backup. --into adds a timestamped incremental backup to a directory: it \
      writes the state and the new blocks, verifies and shares older block files with the previous backup, and \
      removes the oldest backups beyond --keep. If part of the node's data is damaged, the rest is copied where \
      possible, no complete backup is removed, and the command fails. A backup contains no keys and no journal, \
      so a restored node cannot vote twice. Back up the identity key separately.
      """)

  @OptionGroup var node: ConfigOption
  @Option(name: .customLong("to"), help: "Directory to create; it must not exist.", completion: .directory)
  var target: String?
  @Option(name: .customLong("into"), help: "Directory of incremental backups.", completion: .directory) var folder:
    String?
  @Option(help: "Backups to keep in --into. (default: 7)") var keep: Int?
  @Flag(help: "Make a full backup that shares no files with earlier ones in --into.") var full = false
  @OptionGroup var json: JSONFlag

  func validate() throws {
    if (target == nil) == (folder == nil) { throw ValidationError("Give either --to or --into.") }
    if target != nil, full || keep != nil { throw ValidationError("--full and --keep need --into.") }
    if let keep, !(1...10_000).contains(keep) {
      throw ValidationError("--keep is \(keep), but must be from 1 to 10000.")
    }
  }

  func run() throws {
    let progress = Progress("backup")
    if let target {
      let manifest = try cared(progress) {
        try Backup.make(configurationPath: node.path, to: target) { progress.update($0) }
      }
      if json.json { Terminal.output.line(JSONText.render(manifest)) } else { report(manifest, target) }
      return try requireComplete(manifest, at: target, config: node.path)
    }
    for problem in BackupFolder.foreignFiles(in: folder ?? "") { Terminal.warn(problem.text) }
    let added = try cared(progress) {
      try BackupFolder.add(configurationPath: node.path, to: folder ?? "", isFull: full, keep: keep ?? 7) {
        progress.update($0)
      }
    }
    if json.json { Terminal.output.line(JSONText.render(added)) } else { report(added) }
    try requireComplete(added.backup, at: added.path, config: node.path)
  }

  private func report(_ added: BackupFolder.Added) {
    report(added.backup, added.path)
    let size = "\(HumanText.count((added.newBytes + 999_999) / 1_000_000)) MB"
    let kind = added.isFull ? "a full backup" : "older history is shared with earlier backups"
    Terminal.output.line("written: \(size), \(kind)" + (added.reason.map { " (\(printable($0)))" } ?? ""))
    if !added.removed.isEmpty { Terminal.output.line("removed: \(added.removed.joined(separator: " "))") }
    for (name, what) in added.spared.sorted(by: <) {
      Terminal.output.line("kept beyond --keep: \(name), which has \(what)")
    }
  }

  private func report(_ manifest: BackupManifest, _ path: String) {
    Terminal.output.line(
      "\(printable(path)): height \(manifest.height), \(manifest.records) records, \(manifest.verdict), "
        + "certified at height \(manifest.certifiedHeight)")
  }
}

struct SnapshotCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshot", abstract: "Copy and verify a node's state and latest blocks; the node may be running.",
    discussion: """
      A snapshot is a backup without the history. `novation restore` turns it into a pruned ledger that a node \
      can start from. Its manifest records the height, state root and certified height.
      """)

  @OptionGroup var node: ConfigOption
  @Option(name: .customLong("to"), help: "Directory to create; it must not exist.", completion: .directory)
  var target: String
  @OptionGroup var json: JSONFlag

  func run() throws {
    let progress = Progress("snapshot")
    let manifest = try cared(progress) {
      try Backup.make(configurationPath: node.path, to: target, history: false) { progress.update($0) }
    }
    let summary =
      "\(printable(target)): height \(manifest.height), state root \(manifest.stateRoot), \(manifest.records) records, "
      + "\(manifest.verdict), certified at height \(manifest.certifiedHeight)"
    Terminal.output.line(json.json ? JSONText.render(manifest) : summary)
    try requireComplete(manifest, at: target, config: node.path)
  }
}

struct RestoreCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore", abstract: "Replace a stopped node's ledger from a backup or from its peers.",
    discussion: """
      Before changing anything, the command reads the whole backup, including shared block files, and verifies \
      its certificate against the genesis. The old ledger is kept next to the new one. The journal stays in \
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
  @OptionGroup var json: JSONFlag

  private struct Result: Encodable {
    var restored: BackupManifest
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
    let (manifest, kept, warnings) = try cared(progress) {
      try Backup.restore(configurationPath: node.path, from: source ?? "", history: !withoutHistory) {
        progress.update($0)
      }
    }
    for warning in warnings { Terminal.error.line(printable("warning: \(warning)")) }
    let report = try explained { try StateFile.resumption(configurationPath: node.path, kept: kept) }
    if json.json {
      return Terminal.output.line(
        JSONText.render(Result(restored: manifest, kept: kept, resumption: report, warnings: warnings)))
    }
    Terminal.output.line("restored height \(manifest.height) of \(manifest.time), state root \(manifest.stateRoot)")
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

extension BackupManifest {
  fileprivate var verdict: String { missing == nil ? "verified" : "incomplete" }
}

/// After the result is printed, which stays the only document on standard output.
private func requireComplete(_ manifest: BackupManifest, at path: String, config: String) throws {
  guard let missing = manifest.missing else { return }
  let advice = "The rest is verified, and no complete backup was removed. Run `novation doctor --config \(config)`."
  for line in ["error: the backup \(path) is incomplete."] + missing + [advice] { Terminal.error.line(printable(line)) }
  throw ExitCode(CommandFailure.Code.failed.rawValue)
}

private func cared<R>(_ progress: Progress, _ body: () throws -> R) throws -> R {
  defer { progress.finish() }
  do {
    return try body()
  } catch {
    throw CommandFailure(.failed, "\(error)")
  }
}
