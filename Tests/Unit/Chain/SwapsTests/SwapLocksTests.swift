// SWAP-1 on the real engine.

import BlockSimulator
import Clearing
import Execution
import Interchain
import Primitives
import Sodium
import Testing
import Wire

@Suite struct SwapLocksTests {
  private let network = SimulatedNetwork("a", clock: VirtualClock())
  private let secret = Digest(words: (1, 2, 3, 4))
  private var hash: Digest { SHA256.hash(secret.bytes) }
  private var alice: Signer { network.traders[0] }
  private var bob: Signer { network.traders[1] }
  private let start = dollars(1_000_000)

  private func lock(
    _ amount: Amount = dollars(500), to recipient: AccountID? = nil, hash: Digest? = nil,
    for duration: Timestamp = 10 * Duration64.second, from account: AccountID? = nil
  ) -> RejectionCode? {
    let action = SwapAction.lock(
      recipient: recipient ?? bob.account, hash: hash ?? self.hash, amount: amount, duration: duration)
    return network.send(action.request, by: alice, account: account)
  }

  private func claim(_ preimage: Digest? = nil) -> RejectionCode? {
    network.send(
      SwapAction.claim(owner: alice.account, hash: hash, preimage: preimage ?? secret).request, by: network.traders[2])
  }

  private func refund() -> RejectionCode? {
    network.send(SwapAction.refund(owner: alice.account, hash: hash).request, by: alice)
  }

  @Test func `SWAP-1 Anybody with the secret pays the recipient, once`() {
    #expect(lock() == nil)
    #expect(network.cash(.escrow) == dollars(500))
    #expect(claim(hash) == .badPreimage)
    network.restart()
    #expect(claim() == nil)
    #expect(network.lastBlock.interchainEvents.map(\.detail) == [secret])
    #expect(claim() == .unknownLock)
    network.advance(by: 12 * Duration64.second)
    #expect(refund() == .unknownLock)
    #expect([alice, bob].map { network.cash($0.account) - start } == [-dollars(500), dollars(500)])
    #expect(network.violations() == [])
  }

  @Test(arguments: [true, false]) func `SWAP-1 After the deadline, the first of claim and refund wins`(
    isClaimFirst: Bool
  ) {
    #expect(lock() == nil)
    network.advance(by: 8 * Duration64.second)
    #expect(refund() == .tooEarly)
    network.advance(by: 2 * Duration64.second)
    #expect((isClaimFirst ? [claim(), refund()] : [refund(), claim()]) == [nil, .unknownLock])
    #expect(network.cash(alice.account) == start - (isClaimFirst ? dollars(500) : 0))
    #expect(network.cash(.escrow) == 0)
  }

  @Test(arguments: [true, false]) func `SWAP-1 A halt uses up no deadline`(resumes: Bool) {
    #expect(lock() == nil)
    network.clock.now += Duration64.hour
    if resumes { network.resume() }
    #expect(refund() == .tooEarly)
    #expect(claim() == nil)
    #expect(network.cash(bob.account) == start + dollars(500))
    #expect(network.violations() == [])
  }

  @Test func `SWAP-1 A bad lock is refused and moves nothing`() {
    #expect(lock(0) == .badAmount)
    #expect(lock(-1) == .badAmount)
    #expect(lock(start + 1) == .badAmount)
    #expect(lock(for: 0) == .badTime)
    #expect(lock(for: .max) == .badTime)
    #expect(lock(to: SimulatedNetwork.signer("nobody").account) == .unknownAccount)
    #expect(lock(to: SystemAccount.insurance.id) == .unknownAccount)
    #expect(lock(to: alice.account) == .sameAccount)
    #expect(network.cash(alice.account) == start)
    #expect(!network.interchain.isInUse)
  }

  @Test func `SWAP-1 Cash that backs margin cannot be locked`() {
    #expect(network.trade(network.market.future, lots: 10_000, buyer: alice, seller: bob) == nil)
    #expect(lock(network.cash(alice.account)) == .insufficientMargin)
  }

  @Test func `SWAP-1 An owner has 16 locks over all accounts, each with its own hash`() {
    let sub = AccountID(subAccount: 1, of: alice.account)
    #expect(network.send(.openSubAccount(1), by: alice) == nil)
    network.fund(sub, dollars(500))
    #expect(lock(from: sub) == nil)
    #expect(lock() == .alreadyExists)
    for number in 1..<UInt64(16) { #expect(lock(hash: Digest(words: (number, 0, 0, 0))) == nil) }
    #expect(lock(hash: .zero) == .limitReached)
    network.advance(by: 10 * Duration64.second)
    #expect(refund() == nil)
    #expect(network.cash(sub) == dollars(500))
  }

  @Test(arguments: [0, 31, 33, 64]) func `SWAP-1 A secret of another length is malformed`(length: Int) {
    let preimage = [UInt8](repeating: 7, count: length)
    let hash = SHA256.hash(preimage)
    #expect(lock(hash: hash) == nil)
    let body = SwapAction.claim(owner: alice.account, hash: hash, preimage: .zero).wireBytes.dropLast(32) + preimage
    #expect(network.send(PortRequest(.swap, body: Array(body)), by: bob) == .malformed)
  }

  @Test func `A request stands alone, needs the owner's key, and does not run on a shard`() {
    let request = SwapAction.lock(recipient: bob.account, hash: hash, amount: 1, duration: Duration64.hour).request
    let mixed = network.submit([.cancel(.all), .port(request)], by: alice)
    #expect(network.makeBlock().rejection(of: mixed) == .mixedActions)
    let everything = Delegation(key: bob.publicKey, scope: [.trade, .transfer, .withdraw], until: 1_000)
    #expect(network.send(.delegate(everything), by: alice) == nil)
    #expect(network.send(request, by: bob, account: alice.account) == .notAuthorized)
    let shard = SimulatedNetwork("s", shardOf: network)
    #expect(shard.send(request, by: shard.validators[0]) == .notOnShard)
  }
}
