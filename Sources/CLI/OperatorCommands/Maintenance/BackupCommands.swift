// `novation backup` and `snapshot`: copies of a node's ledger.

import ArgumentParser
import CommandKit
import Maintenance
import Platform
import Primitives

struct BackupCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup", abstract: "Back up a node's ledger, or verify a stored backup.",
    discussion: """
      Without a subcommand it creates a backup; `novation backup create --help` lists the options.

        novation backup --config novation.toml --into FOLDER --keep 7
        novation backup --config novation.toml --to DIRECTORY
        novation backup verify FOLDER
      """,
    subcommands: [BackupCreateCommand.self, BackupVerifyCommand.self], defaultSubcommand: BackupCreateCommand.self)
}

struct BackupCreateCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "create", abstract: "Back up a node's ledger and verify the copy; the node may be running.",
    discussion: """
      --to creates one self-contained backup. --into adds a timestamped incremental backup to a directory: it \
      writes the state and the new blocks, verifies and shares older block files with the previous backup, and \
      removes the oldest backups beyond --keep. If part of the node's data is damaged, the rest is copied where \
      possible, no complete backup is removed, and the command fails. A backup contains no keys and no journal, \
      so a restored node cannot vote twice. It is signed in the name of the node's identity key, which you must back \
      up separately.
      """)

  @OptionGroup var node: ConfigOption
  @Option(name: .customLong("to"), help: "Directory to create; it must not exist.", completion: .directory)
  var target: String?
  @Option(
    name: .customLong("into"), help: "Directory of incremental backups. (default: that of the installed service)",
    completion: .directory) var folder: String?
  @Option(help: "Backups to keep in --into. (default: 7)") var keep: Int?
  @Flag(help: "Make a full backup that shares no files with earlier ones in --into.") var full = false
  @OptionGroup var json: JSONFlag

  mutating func validate() throws {
    if target == nil, folder == nil { folder = ServiceLayout(configuration: node.path)?.backups }
    if (target == nil) == (folder == nil) { throw ValidationError("Give either --to or --into.") }
    if target != nil, full || keep != nil { throw ValidationError("--full and --keep need --into.") }
    if let keep, !(1...10_000).contains(keep) {
      throw ValidationError("--keep is \(keep), but must be from 1 to 10000.")
    }
  }

  func run() throws {
    let progress = Progress("backup")
    if let target {
      let (manifest, signer) = try copying(progress) {
        try Backup.make(configurationPath: node.path, to: target) { progress.update($0) }
      }
      warnIfUnsigned(signer)
      if json.json { Terminal.output.line(JSONText.render(manifest)) } else { report(manifest, target, signer) }
      return try requireComplete(manifest, at: target, config: node.path)
    }
    for problem in BackupFolder.foreignFiles(in: folder ?? "") { Terminal.warn(problem.text) }
    let added = try copying(progress) {
      try BackupFolder.add(configurationPath: node.path, to: folder ?? "", isFull: full, keep: keep ?? 7) {
        progress.update($0)
      }
    }
    warnIfUnsigned(added.signer)
    if json.json { Terminal.output.line(JSONText.render(added)) } else { report(added) }
    try requireComplete(added.backup, at: added.path, config: node.path)
  }

  private func report(_ added: BackupFolder.Added) {
    report(added.backup, added.path, added.signer)
    let size = "\(HumanText.count((added.newBytes + 999_999) / 1_000_000)) MB"
    let kind = added.isFull ? "a full backup" : "older history is shared with earlier backups"
    Terminal.output.line("written: \(size), \(kind)" + (added.reason.map { " (\(printable($0)))" } ?? ""))
    if !added.signed.isEmpty { Terminal.output.line("also signed: \(added.signed.joined(separator: " "))") }
    if !added.removed.isEmpty { Terminal.output.line("removed: \(added.removed.joined(separator: " "))") }
    for (name, what) in added.spared.sorted(by: <) {
      Terminal.output.line("kept beyond --keep: \(name), which has \(what)")
    }
  }

  private func report(_ manifest: BackupManifest, _ path: String, _ signer: String?) {
    Terminal.output.line(
      "\(printable(path)): height \(manifest.height), \(manifest.records) records, \(manifest.verdict), "
        + "certified at height \(manifest.certifiedHeight)")
    if let signer { Terminal.output.line("signed by \(signer)") }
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
    let (manifest, signer) = try copying(progress) {
      try Backup.make(configurationPath: node.path, to: target, history: false) { progress.update($0) }
    }
    warnIfUnsigned(signer)
    let summary =
      "\(printable(target)): height \(manifest.height), state root \(manifest.stateRoot), \(manifest.records) records, "
      + "\(manifest.verdict), certified at height \(manifest.certifiedHeight)"
    Terminal.output.line(json.json ? JSONText.render(manifest) : summary)
    try requireComplete(manifest, at: target, config: node.path)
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

/// Runs a copy that gives way if it freezes, since it holds a view of the running node's ledger (BACKUP-4).
private func copying<Value>(_ progress: Progress, _ body: () throws -> Value) throws -> Value {
  let freezeGuard = FreezeGuard()
  defer { freezeGuard.end() }
  return try cared(progress, body)
}

private func warnIfUnsigned(_ signer: String?) {
  guard signer == nil else { return }
  Terminal.warn(
    "this backup is not signed, because the node's home has no backup.key and the identity key cannot be opened. "
      + "Restart the node, which writes that file, and back up again")
}
