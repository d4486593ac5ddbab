// `novation backup verify`: checks stored backups without restoring them.

import ArgumentParser
import CommandKit
import Maintenance
import Platform

struct BackupVerifyCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify", abstract: "Check a stored backup, or a folder of them, without restoring it.",
    discussion: """
      Reads every file that a restore would read, and writes nothing. It needs no node, so it also runs on the machine \
      that keeps the copies. There, give --signer with the key that `novation backup` prints: anybody can sign a backup, \
      so the key must come from elsewhere.

      Exits with 0 if every backup is complete, intact and vouched for, with 1 if one is damaged, incomplete or forged, \
      and with 4 if all are intact but nothing vouches for one.
      """)

  @Argument(help: "A backup, or a folder of backups.", completion: .directory) var path: String
  @Option(
    help: "Configuration of the node whose key and ledger vouch. (default: that of the installed service)",
    completion: .file())
  var config: String?
  @OptionGroup var trust: VoucherOptions
  @OptionGroup var json: JSONFlag

  func run() throws {
    let progress = Progress("verify")
    let vouchers = try trust.vouchers()
    let configuration = config ?? (trust.isEmpty ? try? InstalledNode.configuration(socket: SocketOption.named) : nil)
    let checks = try cared(progress) {
      try BackupCheck.run(at: path, configurationPath: configuration, vouchers: vouchers) { progress.update($0) }
    }
    if json.json { Terminal.output.line(JSONText.render(["backups": checks])) }
    for check in checks where !json.json {
      let block = check.height.map { ", height \($0) of \(check.time ?? "")" } ?? ""
      Terminal.output.line(printable("\(check.path): \(check.state.rawValue)\(block): \(check.detail)"))
    }
    let bad = checks.count { $0.state == .bad }
    guard bad == 0 else { throw CommandFailure(.failed, "\(bad) of \(checks.count) backups failed the check") }
    let unvouched = checks.count { $0.state == .unvouched }
    guard unvouched == 0 else {
      throw CommandFailure(
        .unknown, "no damage was found, but nothing vouches for \(unvouched) of \(checks.count) backups")
    }
  }
}
