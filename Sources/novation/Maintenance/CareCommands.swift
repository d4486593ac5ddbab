// `novation doctor`, `backup`, `snapshot`, `restore`, `prune`: care of a node's ledger.

import Primitives
import ArgumentParser
import Node

struct DoctorCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "doctor", abstract: "Look for what keeps a node from starting or voting, and for damage.",
    discussion: """
      Reads configuration, genesis, key file, disk, every checksum and root of the ledger, its newest certificate, the \
      share of the group key, the journal and the clock. Changes nothing. The node may run; its journal is then left \
      out. Fails if the node would not start or not vote, or if something of its ledger is damaged.
      """)

  @Option(help: "Configuration file of the node.", completion: .file()) var config: String
  @OptionGroup var json: JSONFlag

  func run() async throws {
    let progress = Progress("doctor")
    var diagnosis: Diagnosis
    do {
      diagnosis = try Doctor.examine(configurationPath: config) { progress.update($0) }
    } catch {
      progress.finish()
      throw CommandFailure(.failed, "\(error)")
    }
    progress.finish()
    await diagnosis.askRunningNode(configurationPath: config)
    if json.json {
      Terminal.output.line(JSONText.render(diagnosis))
    } else {
      Terminal.output.write(Self.render(diagnosis, style: Terminal.output.style))
    }
    if !diagnosis.healthy { throw ExitCode(CommandFailure.Code.failed.rawValue) }
  }

  private static func render(_ diagnosis: Diagnosis, style: Style) -> String {
    var table = TextTable([.init("check"), .init("state"), .init("what was found")])
    for finding in diagnosis.findings {
      let colour: Style.Colour =
        switch finding.state {
        case .fine: .green
        case .warning: .yellow
        case .bad: .red
        }
      table.add(["\(finding.check)", .init(finding.state.rawValue, colour), .init(finding.detail)])
    }
    var text = table.render(style: style)
    let advice = diagnosis.findings.compactMap { finding in finding.advice.map { "\(finding.check): \($0)" } }
    if !advice.isEmpty { text += "\nWhat to do:\n" + advice.map { "  \(printable($0))\n" }.joined() }
    return text
  }
}

struct BackupCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup", abstract: "Copy a node's ledger, and verify the copy; the node may run.",
    discussion: """
      --to makes one copy that is complete in itself. --into adds a backup, named after the time, to a folder: it writes the \
      state and the blocks since the backup before, shares the files of older blocks with it, after reading them again, and \
      removes the oldest beyond --keep. A backup holds no key and no journal, so that a node restored from it cannot vote \
      twice. Keep the identity key apart.
      """)

  @Option(help: "Configuration file of the node.", completion: .file()) var config: String
  @Option(name: .customLong("to"), help: "Directory to make; it must not exist.", completion: .directory)
  var target: String?
  @Option(name: .customLong("into"), help: "Folder that holds backups.", completion: .directory) var folder: String?
  @Option(help: "Backups to keep in --into. (default: 7)") var keep: Int?
  @Flag(help: "Share nothing with the earlier backups in --into.") var full = false
  @OptionGroup var json: JSONFlag

  func validate() throws {
    if (target == nil) == (folder == nil) { throw ValidationError("give either --to or --into.") }
    if target != nil, full || keep != nil { throw ValidationError("--full and --keep go with --into.") }
    if let keep, !(1...10_000).contains(keep) { throw ValidationError("--keep: 1 to 10000.") }
  }

  func run() throws {
    let progress = Progress("backup")
    if let target {
      let manifest = try cared(progress) {
        try Backup.make(configurationPath: config, to: target) { progress.update($0) }
      }
      return json.json ? Terminal.output.line(JSONText.render(manifest)) : report(manifest, target)
    }
    let added = try cared(progress) {
      try BackupFolder.add(configurationPath: config, to: folder ?? "", isFull: full, keep: keep ?? 7) {
        progress.update($0)
      }
    }
    if json.json { return Terminal.output.line(JSONText.render(added)) }
    report(added.backup, added.path)
    let size = "\(HumanText.count((added.newBytes + 999_999) / 1_000_000)) MB"
    let kind = added.isFull ? "a full backup" : "the history before is shared with earlier backups"
    Terminal.output.line("written: \(size), \(kind)" + (added.reason.map { " (\(printable($0)))" } ?? ""))
    if !added.removed.isEmpty { Terminal.output.line("removed: \(added.removed.joined(separator: " "))") }
  }

  private func report(_ manifest: BackupManifest, _ path: String) {
    Terminal.output.line(
      "\(printable(path)): height \(manifest.height), \(manifest.records) records, verified, certified at height "
        + "\(manifest.certifiedHeight)")
  }
}

struct SnapshotCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshot", abstract: "Copy a node's state and newest blocks, and verify the copy; the node may run.",
    discussion: """
      Like a backup, but without the history: enough to start a node from with `novation restore`, which then has the blocks \
      from there on, as a pruned one. The manifest names height, state root and certified height.
      """)

  @Option(help: "Configuration file of the node.", completion: .file()) var config: String
  @Option(name: .customLong("to"), help: "Directory to make; it must not exist.", completion: .directory)
  var target: String
  @OptionGroup var json: JSONFlag

  func run() throws {
    let progress = Progress("snapshot")
    let manifest = try cared(progress) {
      try Backup.make(configurationPath: config, to: target, history: false) { progress.update($0) }
    }
    if json.json { return Terminal.output.line(JSONText.render(manifest)) }
    Terminal.output.line(
      "\(printable(target)): height \(manifest.height), state root \(manifest.stateRoot), \(manifest.records) records, "
        + "verified, certified at height \(manifest.certifiedHeight)")
  }
}

struct RestoreCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore", abstract: "Put a backup, or the peers' chain, in the place of a stopped node's ledger.",
    discussion: """
      The copy is read whole, with the files of older blocks that it names, and its certificate held against the genesis \
      before anything is touched; the old ledger is kept beside the new one. The journal stays in place: without a whole one a \
      validator votes again when its peers prove that this is safe. With --from-peers the ledger alone is put aside, and the node fetches the chain when \
      it starts.
      """)

  @Option(help: "Configuration file of the node.", completion: .file()) var config: String
  @Option(name: .customLong("from"), help: "Directory that `novation backup` made.", completion: .directory)
  var source: String?
  @Flag(help: "Without a copy: put the ledger aside, and let the node fetch the chain from its peers.")
  var fromPeers = false
  @Option(help: "File of `novation export-state` that the genesis goes on from.", completion: .file())
  var state: String?
  @Flag(help: "With --state: the chain that goes on has made no block yet, so this node cannot have voted on it.")
  var newChain = false
  @Flag(help: "Take the state and the newest blocks alone: quicker, and possible when older files are lost.")
  var withoutHistory = false
  @OptionGroup var json: JSONFlag

  private struct Result: Encodable {
    var restored: BackupManifest
    var kept: String?
  }

  private struct Emptied: Encodable {
    var kept: String
  }

  private struct Resumed: Encodable {
    var height: UInt64
    var stateRoot: String
    var kept: String?
    var mayHaveVoted: Bool
  }

  func validate() throws {
    if [source != nil, state != nil, fromPeers].count(where: { $0 }) != 1 {
      throw ValidationError("give one of --from, --from-peers and --state.")
    }
    if state == nil, newChain { throw ValidationError("--new-chain goes with --state.") }
    if source == nil, withoutHistory { throw ValidationError("--without-history goes with --from.") }
  }

  func run() throws {
    let progress = Progress("restore")
    if fromPeers {
      let kept = try cared(progress) { try Backup.restoreFromPeers(configurationPath: config) }
      if json.json { return Terminal.output.line(JSONText.render(Emptied(kept: kept))) }
      return Terminal.output.line(
        "start the node: it fetches the chain from its peers. The old ledger is kept at \(printable(kept))")
    }
    if let state {
      let (height, root, kept, mayHaveVoted) = try cared(progress) {
        try StateFile.restore(configurationPath: config, from: state, isNew: newChain)
      }
      if json.json {
        return Terminal.output.line(
          JSONText.render(Resumed(height: height, stateRoot: root.hex, kept: kept, mayHaveVoted: mayHaveVoted)))
      }
      Terminal.output.line("goes on at height \(height), state root \(root.hex)")
      if let kept { Terminal.output.line("what was there is kept at \(printable(kept))") }
      if mayHaveVoted {
        Terminal.output.line(
          "nothing here shows that this node has not voted on this chain: a validator votes again when its peers prove that this is safe. Has the chain made no block yet, then begin again with --new-chain"
        )
      }
      return
    }
    let (manifest, kept) = try cared(progress) {
      try Backup.restore(configurationPath: config, from: source ?? "", history: !withoutHistory) {
        progress.update($0)
      }
    }
    if json.json { return Terminal.output.line(JSONText.render(Result(restored: manifest, kept: kept))) }
    Terminal.output.line("restored height \(manifest.height) of \(manifest.time), state root \(manifest.stateRoot)")
    if let kept {
      Terminal.output.line("the old ledger is kept at \(printable(kept)); remove it when the node is well")
    }
  }
}

struct PruneCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "prune", abstract: "Forget the old blocks of a stopped node's ledger.",
    discussion: """
      The state stays whole, and so do the newest blocks. The room goes to new blocks, or with --compact back to the disk: then \
      what stays is copied, verified, and put in the place of the file, for which there must be room beside it. A node that \
      runs forgets by itself, when its configuration says history = "pruned", without which this command refuses: others \
      catch up from the nodes that keep the full history.
      """)

  @Option(help: "Configuration file of the node.", completion: .file()) var config: String
  @Option(help: "Blocks to keep, at least 100. (default: by ledger.keep_blocks, keep_age and keep_size)")
  var keepBlocks: UInt64?
  @Flag(help: "Give the room back to the disk.") var compact = false
  @Flag(help: "Say what would be forgotten, and change nothing.") var dryRun = false
  @OptionGroup var json: JSONFlag

  func validate() throws {
    if let keepBlocks, !(100...1 << 40).contains(keepBlocks) {
      throw ValidationError("--keep-blocks: 100 to \(1 << 40).")
    }
  }

  func run() throws {
    let progress = Progress("prune")
    let report = try cared(progress) {
      try Prune.run(configurationPath: config, keep: keepBlocks, isCompact: compact, isTrial: dryRun) {
        progress.update($0)
      }
    }
    if json.json { return Terminal.output.line(JSONText.render(report)) }
    func count(_ value: UInt64) -> String { HumanText.count(Int64(clamping: value)) }
    func size(_ bytes: Int64) -> String { "\(HumanText.count(bytes >> 20)) MiB" }
    Terminal.output.line(
      "\(dryRun ? "would forget" : "forgot") \(count(report.forgotten)) blocks; \(count(report.kept)) stay, from height "
        + "\(report.firstHeight) on")
    Terminal.output.line(
      compact
        ? "ledger's file: \(size(report.bytesBefore)), \(dryRun ? "then about" : "now") \(size(report.bytesAfter))"
        : "ledger's file: \(size(report.bytesBefore)) as before; new blocks use the room, or --compact gives it back")
  }
}

private func cared<R>(_ progress: Progress, _ body: () throws -> R) throws -> R {
  defer { progress.finish() }
  do {
    return try body()
  } catch {
    throw CommandFailure(.failed, "\(error)")
  }
}
