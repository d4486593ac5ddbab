// What can be told of an encoded message without decoding all of it.

import Primitives
import Wire

extension PeerMessage {
  /// A bound message begins with this kind and the committee's number, which take `boundBytes` together.
  private static let bound: UInt8 = 12
  private static let boundBytes: Int = 9

  /// The committee that a bound message names; nil for any other message.
  static func boundEpoch(of bytes: [UInt8]) -> Epoch? {
    guard bytes.first == bound, bytes.count > boundBytes else { return nil }
    var reader: WireReader = WireReader(Array(bytes[1..<boundBytes]))
    return try? reader.readOrdinal()
  }

  /// The height in a `.tip`; nil for any other message.
  static func claimedTip(of bytes: [UInt8]) -> Height? {
    guard bytes.first == 5, case .tip(let height)? = try? WireReader.decode(PeerMessage.self, from: bytes) else {
      return nil
    }
    return height
  }

  /// Whether the bytes can only decode as `.consensus` or `.lane`, alone or bound to a committee.
  static func isOfOrdering(_ bytes: [UInt8]) -> Bool {
    let kind: UInt8? = bytes.first == bound && bytes.count > boundBytes ? bytes[boundBytes] : bytes.first
    return kind == 1 || kind == 2
  }
}
