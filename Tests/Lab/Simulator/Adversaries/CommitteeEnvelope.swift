// Messages of committees after the first travel inside `.bound` (RECONF-3). Adversaries see and forge the bare
// messages; this takes the envelope off what they hear and puts it on what they say.

import Primitives
import Replica
import Wire

struct CommitteeEnvelope {
  /// The bytes in front of a bound message; empty for committee 0.
  private let prefix: [UInt8]

  init(epoch: Epoch) {
    let content: PeerMessage = .tip(0)
    prefix = epoch == 0 ? [] : PeerMessage.bound(epoch, content).wireBytes.dropLast(content.wireBytes.count)
  }

  func open(_ message: PeerMessage) -> PeerMessage {
    if case .bound(_, let content) = message { content } else { message }
  }

  func open(_ bytes: [UInt8]) -> [UInt8] {
    !prefix.isEmpty && bytes.starts(with: prefix) ? Array(bytes.dropFirst(prefix.count)) : bytes
  }

  /// Kinds that no committee binds, and bytes that are no message, stay as they are.
  func seal(_ bytes: [UInt8]) -> [UInt8] {
    guard !prefix.isEmpty else { return bytes }
    let sealed: [UInt8] = prefix + bytes
    return (try? WireReader.decode(PeerMessage.self, from: sealed)) == nil ? bytes : sealed
  }
}
