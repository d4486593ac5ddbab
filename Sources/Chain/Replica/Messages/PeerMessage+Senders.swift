// Which kinds of peer may send, and are sent, each kind of message.

extension PeerMessage {
  /// OBS-1: whether an observer may send this kind to a validator.
  static func isForValidators(_ kind: UInt8) -> Bool { [3, 6, 11, 16, 18, 30, 31].contains(kind) }

  /// What observers say to each other. A probe of one that takes this node for a validator means no harm.
  static func isForNeighbours(_ kind: UInt8) -> Bool { [3, 5, 6, 7, 9, 11, 16, 18, 19, 24, 26, 27, 30].contains(kind) }

  /// RECONF-6: what a node reads of a later peer from which it catches up: its height, blocks and states.
  static func isOfSource(_ kind: UInt8) -> Bool { [5, 7, 19, 24, 26, 27].contains(kind) }

  /// JOIN-4: what an unconfirmed node reads: answers, certificates, the overlay, and a claim to be in a later committee.
  static func isForUnconfirmed(_ kind: UInt8) -> Bool { isOfSource(kind) || [9, 12, 16].contains(kind) }

  static let kindsOfBlocks: [UInt8] = [7, 26]

  /// What validators alone say to each other, or `bound`, and tell whoever is connected of their tips and certificates.
  static func isOfCommittee(_ kind: UInt8) -> Bool {
    [1, 2, 4, 5, 8, 9, 10, 12, 13, 17, 20, 28, 29, 31, 32].contains(kind)
  }

  /// OBS-2: what an observer listens to. It takes no part in agreement or lanes.
  var isForObservers: Bool {
    switch self {
    case .readAnswer, .tip, .blocks, .certificate, .overlay, .state, .ancestorBlocks, .splitCheckpoint, .successions:
      true
    case .allowance, .successorRepair, .getBlocks: true
    case .repair, .links, .slowLeaders, .wantCertificates: false
    case .consensus, .lane, .readProbe, .nonces, .share, .transaction, .bound, .echo, .echoed, .getState:
      false
    }
  }
}
