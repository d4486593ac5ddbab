// OBS-7: who may begin a handshake.

import Channel
import Primitives
import Sodium
import Testing

@Suite struct HandshakeGateTests {
  private static let second = Duration64.second

  private func key(_ number: UInt64) -> AgreementPublicKey { AgreementPublicKey(words: (number, 0, 0, 0)) }

  /// How many of `count` handshakes from one address may begin.
  private func enter(_ gate: inout HandshakeGate, _ count: Int, from origin: UInt64, at now: Instant = 0) -> Int {
    (0..<count).count { _ in gate.enter(from: origin, at: now) != nil }
  }

  @Test func o7_oneAddressHasABudget() {
    var gate = HandshakeGate(at: 0)
    gate.welcome(1, as: key(1))
    let granted = [
      enter(&gate, 1000, from: 1), enter(&gate, 1, from: 2), enter(&gate, 100, from: 1, at: Self.second / 4),
    ]
    #expect(granted == [256, 1, 16])
  }

  /// A thousand addresses leave those a place that had a session before.
  @Test func o7_whoHasProvenAKeyIsNotAmongTheStrangers() {
    var gate = HandshakeGate(at: 0)
    gate.welcome(7, as: key(7))
    let strangers = (100..<5000).reduce(0) { $0 + enter(&gate, 1, from: $1) }
    let granted = [strangers, enter(&gate, 1, from: 7), enter(&gate, 1, from: 8)]
    #expect(granted == [256, 1, 0])
  }

  /// Anybody can prove a key of his own, from as many addresses as he has.
  @Test func o7_noStrangerMakesAValidatorAStranger() {
    var gate = HandshakeGate(at: 0)
    gate.expect([key(1), key(2)])
    gate.welcome(7, as: key(1))
    for stranger in 100..<5000 as Range<UInt64> { gate.welcome(stranger, as: key(stranger)) }
    _ = (10_000..<15_000).reduce(0) { $0 + enter(&gate, 1, from: $1) }
    #expect(enter(&gate, 25, from: 7) == 25)
    // One that moves about has one address.
    for place in 20_000..<20_100 as Range<UInt64> { gate.welcome(place, as: key(2)) }
    let moved = [enter(&gate, 1, from: 20_000), enter(&gate, 1, from: 20_099), enter(&gate, 1, from: 7)]
    #expect(moved == [0, 1, 1])
  }

  @Test func o7_whoHoldsMostPlacesLosesTheOldest() {
    var gate = HandshakeGate(at: 0)
    let honest = gate.enter(from: 1, at: 0)
    let held = (1..<HandshakeGate.places).compactMap { _ in gate.enter(from: 2, at: 0) }
    #expect(Set(held).count == HandshakeGate.places - 1 && !held.contains(honest ?? held[0]))
    let newcomers = [gate.enter(from: 3, at: 0), gate.enter(from: 2, at: 0)]
    #expect(newcomers == [held[0], held[1]])
    gate.leave(honest ?? 0)
    let free = gate.enter(from: 2, at: 0)
    #expect(free == honest, "a free place is nobody's loss")
  }
}
