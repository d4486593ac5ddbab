// When a node changes between the two keys of a rotation in place, and what follows its seat.

import APIModel
import Governance
import Node
import Primitives
import Testing
import Transport

@Suite struct RotationRuleTests {
  private func key(_ number: UInt64) -> PublicKey { PublicKey(words: (0, 0, 0, number)) }

  private func validator(_ place: UInt16, key number: UInt64) -> Validator {
    Validator(name: "node\(place)", key: key(number), host: "192.0.2.1", port: 7000 + place, data: OperatorData())
  }

  private func step(
    from stage: RotationProgress.Stage?, _ change: RotationSighting.Change, height: Height = 100, canSpare: Bool = true,
    isStalled: Bool = false
  ) -> RotationProgress.Stage? {
    RotationSighting(change, height: height, canSpareFormerKey: canSpare, isStalled: isStalled)
      .step(after: stage.map { RotationProgress($0, at: 100) })?.stage
  }

  @Test(arguments: [nil, RotationProgress.Stage.returned])
  func `ROTATE-1 The next key is taken up only while its resharing runs and the others suffice`(
    stage: RotationProgress.Stage?
  ) {
    #expect(step(from: stage, .running) == .handingOver)
    #expect(step(from: stage, .idle) == nil && step(from: stage, .imminent) == nil)
    #expect(step(from: stage, .running, canSpare: false) == nil)
    #expect(step(from: stage, .running, isStalled: true) == nil)
  }

  @Test func `ROTATE-2 The former key comes back when the change has failed or the chain stalls`() {
    #expect(step(from: .handingOver, .running) == nil && step(from: .handingOver, .imminent) == nil)
    #expect(step(from: .handingOver, .idle) == .returned)
    #expect(step(from: .handingOver, .running, isStalled: true) == .returned)
    #expect(step(from: .handingOver, .idle, height: 99) == nil, "a ledger that lost blocks in a crash is no news")
    #expect(RotationSighting.unconfirmed.step(after: RotationProgress(.handingOver, at: 100))?.stage == .returned)
    #expect(RotationSighting.unconfirmed.step(after: RotationProgress(.inForce, at: 100)) == nil)
  }

  @Test func `ROTATE-3 A key that has the seat is kept, but only by the node that has run with it`() {
    #expect(step(from: .handingOver, .inForce, isStalled: true) == .inForce)
    #expect(step(from: .returned, .inForce) == .inForce)
    #expect(step(from: nil, .inForce) == nil)
    #expect(step(from: .inForce, .idle, isStalled: true) == nil)
  }

  @Test func `ROTATE-1 A rotation in place needs a quorum of the others, with shares and prices`() {
    func obstacles(down: UInt64? = nil, unfed: UInt64? = nil, withoutShare: [UInt64] = [], count: UInt64 = 4)
      -> [String]
    {
      let seats = (0..<count).map {
        Seat(
          name: "node\($0)", key: key($0), presence: $0 == down ? .notVoting : .working,
          prices: $0 == unfed ? [] : [PriceNeed(0)], gateways: [:])
      }
      return SafetyCheck(seats: seats, needs: [PriceNeed(0)], symbols: ["BTC"], carriesSurfaces: true)
        .verdict(onRotatingInPlace: key(0), withoutShare: Set(withoutShare.map(key))).obstacles.map(\.reason)
    }
    #expect(obstacles().isEmpty && obstacles(withoutShare: [0]).isEmpty && obstacles(down: 3, count: 7).isEmpty)
    #expect(obstacles(down: 3).first?.contains("needs 3 (missing: node3)") == true)
    #expect(obstacles(withoutShare: [2]).first?.contains("(missing: node2)") == true)
    #expect(obstacles(unfed: 1).first?.contains("check the feeder of node1") == true)
    #expect(obstacles(down: 0).first?.contains("node0 is not voting") == true)
    #expect(!obstacles(count: 1).isEmpty)
  }

  @Test func `only a new key at the very same address is a rotation in place`() {
    let set = [validator(0, key: 1)]
    #expect(
      ValidatorChange.replaceKeyAndAddress(key(1), by: key(2), host: "192.0.2.1", port: 7000).rotatesInPlace(among: set)
    )
    #expect(
      !ValidatorChange.replaceKeyAndAddress(key(1), by: key(2), host: "192.0.2.1", port: 7001).rotatesInPlace(
        among: set))
    #expect(!ValidatorChange.replaceKey(key(1), by: key(2)).rotatesInPlace(among: set))
  }

  @Test func `ROTATE-5 An entry of the peers follows its seat through rotations, and no further`() {
    var before = [validator(0, key: 1), validator(1, key: 2), validator(2, key: 3)]
    var peers = ChosenPeers(addresses: [key(1): ("10.0.0.1", 1), key(2): ("10.0.0.2", 1)], fed: [key(1), key(2)])
    for number in [11, 21] as [UInt64] {
      let after = [validator(0, key: number)] + before.dropFirst()
      peers.follow(from: before, to: after)
      #expect(peers.address(of: after[0]).host == "10.0.0.1")
      #expect(after.map { peers.feeds(from: $0, among: after) } == [true, true, false])
      before = after
    }
    let replaced = [validator(5, key: 31)] + before.dropFirst()
    peers.follow(from: before, to: replaced)
    #expect(peers.address(of: replaced[0]).host == "192.0.2.1" && !peers.feeds(from: replaced[0], among: replaced))

    // After a restart nothing tells whose key an entry named, but its address does.
    var restarted = ChosenPeers(
      addresses: [key(9): ("192.0.2.1", 7000), key(2): ("10.0.0.2", 1)], fed: [key(9), key(2)])
    restarted.follow(from: [], to: before)
    #expect(before.map { restarted.feeds(from: $0, among: before) } == [true, true, false])
  }
}
