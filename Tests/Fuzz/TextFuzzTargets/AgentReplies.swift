// What ssh-agent answers, and the line of an SSH public key.

import Client
import FuzzTargets

extension FuzzTarget {
  private static func field(_ bytes: [UInt8]) -> [UInt8] { [0, 0, 0, UInt8(bytes.count)] + bytes }

  private static func ed25519(bytes count: Int) -> [UInt8] {
    field(field(Array("ssh-ed25519".utf8)) + field(Array(repeating: 7, count: count)))
  }

  private static func examine(_ key: SSHKey) {
    precondition(key.fingerprint.count == 50, "a fingerprint of another length")
    precondition(
      (try? key.publicKey()) == nil || key.algorithm == "ssh-ed25519", "a key of another algorithm was taken")
  }

  static let agentReplies: FuzzTarget = FuzzTarget(
    "ssh-agent",
    seeds: {
      let list: [UInt8] = [12, 0, 0, 0, 1] + ed25519(bytes: 32) + field(Array("desk".utf8))
      let replies: [[UInt8]] = [[5], list, [14] + ed25519(bytes: 64)]
      let line = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + String(repeating: "A", count: 43) + " desk"
      precondition(replies.allSatisfy { AgentReply($0) != nil } && SSHKey(line: line) != nil, "a sample is not valid")
      return replies + [Array(line.utf8)]
    },
    run: { bytes in
      if let key = SSHKey(line: String(decoding: bytes, as: UTF8.self)) { examine(key) }
      guard let reply = AgentReply(bytes) else { return }
      precondition(AgentReply(bytes + [0]) == nil && AgentReply(bytes.dropLast()) == nil, "a reply has two lengths")
      if case .keys(let keys) = reply { keys.forEach(examine) }
    })
}
