// What the replica's host needs to know about the messages and inputs that pass through it.

import Gossip
import Replica

extension PeerMessage {
  /// The sequence number of the batch that this message publishes.
  var batchSequence: UInt64? {
    switch self {
    case .lane(.batch(let batch)): batch.sequence
    case .bound(_, let message): message.batchSequence
    default: nil
    }
  }
}

extension Input {
  /// Whether it says a peer's number, which another committee gives to somebody else.
  var namesPeer: Bool {
    switch self {
    case .connected, .disconnected, .message, .loaded, .checked, .stateLoaded, .overlay(.connected): true
    case .start, .tick, .submit, .read, .proofWanted, .verified, .committed, .seed, .stateKept, .overlay: false
    }
  }
}
