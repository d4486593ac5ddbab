// Users who lock, claim and refund on one network, and SWAP-1 restated. The foreign chain is not simulated.

import Clearing
import Interchain
import Primitives
import Sodium

final class SwapTraffic {
  private struct Lock {
    let payer: Signer
    let recipient: AccountID
    let secret: Digest
    let hash: Digest
    let amount: Amount
    let duration: Timestamp
    /// In running time; nil unless the lock is open.
    var lockedAt: Timestamp?
  }

  private let site: Site
  private let run: Run
  private var locks: [Lock] = []

  init(on site: Site, run: Run) { (self.site, self.run) = (site, run) }

  var unsettled: InterchainFault? { locks.contains { $0.lockedAt != nil } ? ("SWAP-1", "a lock is still open") : nil }

  func act() {
    if run.sometimes(15) { lock() }
    // Closed locks are tried again too, but rarely.
    for lock in locks where lock.lockedAt == nil ? run.sometimes(1) : run.isCalm || run.dice.chance(20) {
      let owner: AccountID = lock.payer.account
      switch run.dice.number(in: 0...4) {
      case 0:
        site.send(SwapAction.claim(owner: owner, hash: lock.hash, preimage: lock.secret).request, by: site.stranger)
      case 1: site.send(SwapAction.claim(owner: owner, hash: lock.hash, preimage: lock.hash).request, by: site.stranger)
      default: site.send(SwapAction.refund(owner: owner, hash: lock.hash).request, by: lock.payer)
      }
    }
  }

  private func lock() {
    let secret: Digest = Digest(words: (1, 2, 3, UInt64(locks.count)))
    let lock: Lock = Lock(
      payer: run.dice.pick(site.users), recipient: run.dice.pick(site.users).account, secret: secret,
      hash: SHA256.hash(secret.bytes), amount: run.dice.number(in: 1...dollars(5_000)),
      duration: run.dice.number(in: 1...10) * Duration64.second)
    locks.append(lock)
    site.send(
      SwapAction.lock(recipient: lock.recipient, hash: lock.hash, amount: lock.amount, duration: lock.duration).request,
      by: lock.payer)
  }

  func observe(_ event: InterchainEvent, on site: Site) {
    guard site === self.site, let place = locks.firstIndex(where: { $0.hash == event.subject }) else { return }
    let lock: Lock = locks[place]
    if event.kind == .swapLocked {
      locks[place].lockedAt = site.runningTime
      return site.books.move(lock.amount, from: lock.payer.account, to: .escrow)
    }
    guard let lockedAt = lock.lockedAt else { return run.violate("SWAP-1", "a lock was paid twice") }
    locks[place].lockedAt = nil
    if event.kind == .swapClaimed {
      run.require(event.detail == lock.secret, "SWAP-1", "a lock was claimed without its secret")
      site.books.move(lock.amount, from: .escrow, to: lock.recipient)
      run.count(.swapsClaimed)
    } else {
      run.require(site.runningTime - lockedAt >= lock.duration, "SWAP-1", "a lock was refunded before its time")
      site.books.move(lock.amount, from: .escrow, to: lock.payer.account)
      run.count(.swapsRefunded)
    }
  }
}
