// A devnet of one validator that goes on under a new genesis, at the same socket.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

/// The node is killed when the last reference goes.
final class ResumedDevnet {
  /// What `genesis resume` told the operator.
  let advice: String
  private let node: Process

  /// `validator`: the key file of a new validator, which replaces the former one.
  init(_ devnet: Devnet, validator: String? = nil) throws {
    let height = devnet.api(0).height
    try #require(Moment.wait { devnet.api(0).status["storedHeight"].integer > height + 2 })
    try #require(devnet.signal(SIGTERM, 0))
    let script = #"""
      set -e; cd "$1"; node=$2; identity=${3:-$2/identity.key}
      "$0" export-state --config "$node/novation.toml" --out state >/dev/null
      "$0" genesis resume resumed.json --from state --former genesis.json --config "$node/novation.toml"
      address=$(sed -n 's/^listen = "\(127.0.0.1:[0-9]*\)"/\1/p' "$node/novation.toml" | head -n 1)
      "$0" genesis add resumed.json --validator a --key "$(sed -n 's/^public = //p' "$identity")" --address "$address"
      sed -i "s|$1/genesis.json|$1/resumed.json|; s|$node/identity.key|$identity|" "$node/novation.toml"
      "$0" restore --config "$node/novation.toml" --state state --new-chain
      """#
    let made = Program.runTool([
      "sh", "-c", script, Program.path ?? "", devnet.directory, devnet.home(0), validator ?? "",
    ])
    try #require(made.code == 0, made.summary)
    advice = made.error
    node = try Program.process(["start", "--config", devnet.home(0) + "/novation.toml"])
    node.standardError = FileHandle.nullDevice
    try node.run()
    try #require(Moment.wait { devnet.groupKey.count == 64 })
  }

  deinit { stop() }

  func stop() {
    if node.isRunning { kill(node.processIdentifier, SIGKILL) }
    _ = Moment.wait { !node.isRunning }
  }
}
