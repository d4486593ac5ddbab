// How a key generation message is told apart from a transaction.

import Gossip
public import Threshold
import Wire

/// Key generation messages among the transactions of a lane.
public enum KeyMessageEnvelope {
  /// No transaction begins with it.
  static let tag: UInt8 = 0xf0
  /// In one batch at most: complaints about everybody, what else there is to say, and what others say through this lane.
  /// `SystemState` bounds those of a block.
  static func perBatchMax(validators: Int) -> Int { 2 * validators + 8 }

  public static func encode(_ message: KeyGenerationMessage) -> [UInt8] { [tag] + message.wireBytes }

  public static func decode(_ bytes: [UInt8]) -> KeyGenerationMessage? {
    isOne(bytes) ? try? WireReader.decode(KeyGenerationMessage.self, from: Array(bytes.dropFirst())) : nil
  }

  /// Whether the engine never sees this entry of a lane.
  public static func isOne(_ bytes: [UInt8]) -> Bool { bytes.first == tag }

  /// The messages of a batch, in order: what the owner of the lane says, and what it passes on.
  static func messages(in batch: LaneBatch, validators: Int) -> [LaneKeyMessage] {
    var found: [LaneKeyMessage] = []
    for bytes in batch.transactions where isOne(bytes) && found.count < perBatchMax(validators: validators) {
      guard let message = decode(bytes) else { continue }
      found.append(LaneKeyMessage(lane: batch.lane, message: message))
    }
    return found
  }
}
