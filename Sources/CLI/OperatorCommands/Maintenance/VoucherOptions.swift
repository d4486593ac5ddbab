// The options that name what vouches for a backup, where the host's own key and ledger do not.

import ArgumentParser
import CommandKit
import Maintenance
import Node
import Platform
import Primitives

struct VoucherOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Public identity key of a host whose signature you trust.", valueName: "key"))
  private var signer: String?
  @Option(
    help: ArgumentHelp("File from `novation invite` on a node that you trust.", valueName: "file"), completion: .file())
  private var invitation: String?
  @OptionGroup private var named: NamedStateOptions

  var isEmpty: Bool { signer == nil && invitation == nil && named.value == nil }

  func vouchers() throws -> BackupVouchers {
    let key = try signer.map { text in
      guard let key = PublicKey(hex: try PublicKey.spelledOut(text)) else {
        throw CommandFailure(.usage, "--signer must be a public key, as `novation backup` prints it")
      }
      return key
    }
    return BackupVouchers(
      signer: key, named: named.value,
      invitation: try explained { try invitation.map { try InvitationFile(reading: $0) } })
  }
}
