// The wallet's files under crashes, damage and concurrent commands.

import BlockSimulator
import BookWallet
import Books
import Client
import Foundation
import Platform
import Primitives
import Sodium
import Testing
import ZeroKnowledge

@Suite struct WalletFileTests {
  @Test func `ZK-3 A client stores a state before it signs, and signs it again from the wallet`() async throws {
    let desk = try Desk()
    let offer = try desk.offer(desk.buying(1_000))
    // The signature leaves the process, and nothing is written after it.
    let stored = try desk.client.accept(offer, client: desk.keys[0].publicKey, state: desk.state())
    let file = try FileAccess.read(desk.path("seat-0.client"), limit: 1 << 20)
    let signed = try stored.signed(by: desk.keys[0])
    #expect(try FileAccess.read(desk.path("seat-0.client"), limit: 1 << 20) == file)
    #expect(try desk.client.review(offer, client: desk.keys[0].publicKey, state: desk.state()) == .repeats)
    #expect(try desk.sign(offer) == signed)

    try desk.member.record(signed, state: desk.state())
    try await desk.commit()
    #expect(try desk.check().position == offer.position)
  }

  @Test func `ZK-3 A client that cannot store does not sign`() throws {
    let desk = try Desk()
    let offer = try desk.offer(desk.buying(1_000))
    // A directory in the place of the temporary file stops even root.
    let obstacle = desk.path("seat-0.client.\(getpid()).tmp")
    try FileAccess.makeDirectory(obstacle, mode: 0o700)
    #expect(failure { try desk.sign(offer) }.contains("cannot create"))
    try FileManager.default.removeItem(atPath: obstacle)
    #expect(try desk.check().uncommitted.isEmpty)
  }

  @Test func aDamagedFileIsRefusedAndLeftAsItIs() throws {
    let desk = try Desk(clients: 2)
    try desk.trade(desk.buying(1_000))
    try desk.trade(desk.buying(1_000), seat: 1)
    let (path, next, state) = (desk.path("seat-0.client"), try desk.offer(desk.buying(1)), try desk.state())
    #expect(FileAccess.mode(of: path) == 0o600 && FileAccess.mode(of: FilePaths.directory(of: path)) == 0o700)
    let good = try FileAccess.read(path, limit: 1 << 20)
    var later = Array(good.dropLast(32))
    later[8] = 2
    var cases = [(later + Blake2b.hash(later).bytes, "has version 2"), (good + [0], "is damaged")]
    for other in ["seat-1.client", "seat-0.member"] {
      cases.append((try FileAccess.read(desk.path(other), limit: 1 << 20), "another network, book or seat"))
    }
    for place in stride(from: 0, to: good.count, by: 13) {
      var flipped = good
      flipped[place] ^= 1
      cases += [(flipped, "is damaged"), (Array(good.prefix(place)), "is damaged")]
    }
    for (bytes, reason) in cases {
      try Data(bytes).write(to: URL(fileURLWithPath: path))
      let message = failure { try desk.client.sign(next, key: desk.keys[0], state: state) }
      #expect(message.contains(reason) && message.contains(path), "\(message)")
      #expect(try FileAccess.read(path, limit: 1 << 20) == bytes)
    }
  }

  @Test func concurrentCommandsLoseNoOffer() async throws {
    let desk = try Desk()
    let (member, key, state, trade) = (desk.member, desk.memberKey, try desk.state(), desk.buying(1))
    let sequences = try await withThrowingTaskGroup(of: UInt64.self) { group in
      for _ in 0..<24 { group.addTask { try member.offer(trade, seat: 0, key: key, state: state).sequence } }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    #expect(sequences.sorted() == Array(1...24))

    let lock = try member.lockForProving()
    #expect(failure { try desk.member.lockForProving().release() }.contains("another command holds"))
    lock.release()
    try member.lockForProving().release()
  }

  @Test func `ZK-3 Openings stay until a trusted record shows a later state`() async throws {
    let desk = try Desk()
    let (first, second) = (try desk.trade(desk.buying(1_000)), try desk.trade(desk.buying(1_000)))
    func state(committing offer: Offer, isProven: Bool = false) throws -> BookState {
      var state = try desk.state()
      (state.seats[0].sequence, state.seats[0].commitments) = (offer.sequence, offer.state().commitments)
      state.isProven = isProven
      return state
    }
    let wary = ClientWallet(directory: desk.directory, chain: desk.network.chain, book: 0, trustsNode: false)
    let key = desk.keys[0].publicKey
    // The member's node may claim the later state, and then commit the earlier one.
    #expect(try wary.check(client: key, state: state(committing: second)).position == second.position)
    #expect(try wary.check(client: key, state: state(committing: first)).position == first.position)
    #expect(try wary.check(client: key, state: state(committing: first, isProven: true)).uncommitted.count == 1)

    // Nor can it pass off a state that the client never signed.
    let unsigned = try desk.offer(desk.buying(1_000))
    #expect(
      failure { try wary.sign(unsigned, key: desk.keys[0], state: state(committing: unsigned)) }.contains("not proven"))
    #expect(failure { try wary.check(client: key, state: state(committing: unsigned)) }.contains("has no openings"))

    _ = try wary.check(client: key, state: state(committing: second, isProven: true))
    #expect(failure { try wary.check(client: key, state: state(committing: first)) }.contains("has no openings"))
  }

  @Test func theCommittedOfferRestoresALostWallet() async throws {
    let desk = try Desk()
    let signed = try desk.trade(desk.buying(1_000))
    try await desk.commit()
    try FileManager.default.removeItem(atPath: desk.directory)
    #expect(failure { try desk.check() }.contains("no openings for the committed state 1"))
    #expect(failure { try desk.offer(desk.buying(1)) }.contains("no openings for the committed state 1"))
    #expect(try desk.sign(signed).clientSignature == nil)
    try desk.member.record(signed, state: desk.state())
    #expect(try desk.trade(desk.buying(1)).position.net.max() == 1_001)
  }

  @Test func `ZK-3 Nothing is signed, recorded or published on a remote node's word`() throws {
    let desk = try Desk()
    let client = ClientWallet(directory: desk.directory, chain: desk.network.chain, book: 0, trustsNode: false)
    let member = MemberWallet(directory: desk.directory, chain: desk.network.chain, book: 0, trustsNode: false)
    let (offer, key) = (try desk.offer(desk.buying(1_000)), desk.keys[0])
    try desk.takeSheet()
    var state = try desk.state()
    for isProven in [false, true] {
      state.isProven = isProven
      let messages = [
        failure { try client.sign(offer, key: key, state: state) },
        failure { try member.record(offer.signed(as: .client, by: key), state: state) },
        failure { try client.requestWithdrawal(1, key: key, state: state) },
        failure { try member.offer(desk.buying(1), seat: 0, key: desk.memberKey, state: state) },
        failure { try member.draft(state: state, pool: nil) },
        failure { try member.openings(of: 0, state: state) },
        failure { try client.openings(of: 0, state: state) },
      ]
      #expect(messages.allSatisfy { $0.contains(isProven ? "no failure" : "not proven") }, "\(messages)")
      #expect(try desk.check().uncommitted.count == (isProven ? 2 : 0))
    }
  }

  @Test func walletsOpenTheirSeatsOnAResumedChain() async throws {
    let desk = try Desk(clients: 2)
    try desk.trade(desk.buying(1_000))
    var idle = try desk.trade(desk.buying(-300), seat: 1)
    try await desk.commit()
    // Signed for the old chain, so it lapses.
    try desk.trade(desk.buying(500))
    desk.network.resume()
    desk.network.advance(by: 2 * Duration64.second)
    #expect(try desk.trade(desk.buying(1)).position.net.max() == 1_001)
    try await desk.commit()
    #expect(try desk.check().position.net.max() == 1_001 && desk.check(1).position == idle.position)

    try FileManager.default.removeItem(atPath: desk.directory)
    idle.chain = desk.network.chain
    _ = try desk.sign(idle)
    try desk.send(.open(0, seat: 1, desk.client.openings(of: 1, state: desk.state()).published(), .none))
  }

  @Test func `RESUME-9 Wallets open a state that a dropped batch had replaced`() async throws {
    let desk = try Desk()
    let first = try desk.trade(desk.buying(1_000))
    try await desk.commit()
    let height = desk.network.height
    try desk.trade(desk.buying(500))
    try await desk.commit()
    // Both parties write their files, without the first state.
    try desk.trade(desk.buying(1))
    desk.network.resume(after: height)
    #expect(try desk.check().position == first.position)
    #expect(try desk.trade(desk.buying(1)).position.net.max() == 1_001)
  }

  /// Wallets and offers store seeds, so a change in the derivation of blindings would make their openings useless.
  @Test func aSeedAlwaysGivesTheSameCommitments() throws {
    let desk = try Desk()
    var offer = try desk.offer(desk.buying(1_000))
    (offer.seed, offer.position) = (Bytes32(words: (1, 2, 3, 4)), SeatPosition(cash: -5, net: [7, -9]))
    #expect(offer.state().commitments.cash.hex == "4419c48f0ec3d18f8b24e2a7e0cf838639678a78cc2e3fbbf615ef06b9d7ea0e")
  }
}
