// What can be told of an encoded message without decoding it.

extension PeerMessage {
  /// Whether the bytes can only decode as `.consensus` or `.lane`, alone or bound to a committee.
  static func isOfOrdering(_ bytes: [UInt8]) -> Bool {
    let (bound, boundBytes): (UInt8, Int) = (12, 9)
    let kind: UInt8? = bytes.first == bound && bytes.count > boundBytes ? bytes[boundBytes] : bytes.first
    return kind == 1 || kind == 2
  }
}
