// Messages of an established session: chunking, limits, keys, interference.

import Channel
import Primitives
import Sodium
import Testing

@testable import ChannelFixtures

@Suite struct TransportTests {
  static func bytes(_ count: Int, _ random: inout SeededRandom) -> [UInt8] {
    (0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) }
  }

  /// Any messages, any cut of the stream: the same messages in the same order.
  @Test(arguments: UInt64(1)...20) func anyCutOfTheStreamGivesTheSameMessages(_ seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    var limits = ChannelLimits()
    limits.rekeyInterval = 1 + random.below(5)
    var session = try Session.established(limits)
    var sent: [[UInt8]] = []
    var received: [[UInt8]] = []
    for _ in 0..<10 {
      let batch = (0..<random.below(6)).map { _ in
        Self.bytes(Int(random.below(random.below(8) == 0 ? 200_000 : 300)), &random)
      }
      try session.initiator.send(contentsOf: batch, output: &session.toResponder)
      sent += batch
      var rest = session.toResponder[...]
      session.toResponder = []
      while !rest.isEmpty {
        let piece = rest.prefix(1 + Int(random.below(random.below(2) == 0 ? 10 : 100_000)))
        rest = rest.dropFirst(piece.count)
        try session.responder.receive(Array(piece), output: &session.toInitiator, messages: &received)
        #expect(session.responder.bufferedBytes <= 65_537 + 200_004)
      }
    }
    #expect(received == sent)
    #expect(session.toInitiator.isEmpty)
  }

  /// Random bytes instead of frames, at every stage: typed errors, no answers, nothing kept beyond a frame.
  @Test(arguments: UInt64(1)...50) func noiseIsRefused(_ seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    var dialling = Session()
    try dialling.initiator.start(into: &dialling.toResponder)
    let open = try Session.established()
    for end in [dialling.initiator, dialling.responder, open.initiator, open.responder] {
      let error = end.error(on: Self.bytes(65_600, &random))
      #expect(error != nil && error != .closed)
    }
  }
}
