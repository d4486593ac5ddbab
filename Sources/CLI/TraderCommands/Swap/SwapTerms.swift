// SWAP-2: what a lock must offer before its recipient locks coins, or publishes the secret, in return.

import APIModel
import Clearing
import Client
import Interchain
import Ledger
import Platform
import Primitives
import Wire

struct SwapTerms {
  /// A lock, and the block time of the state that has it.
  struct Proven {
    let lock: SwapLock
    let time: Timestamp
  }

  /// An old proof could show a lock that has been claimed since, or whose secret is public.
  private static let proofAgeMax: Timestamp = Duration64.minute

  let recipient: AccountID
  let amount: Amount
  /// The time that must be left, as it was typed.
  let atLeast: String
  /// What a refusal advises.
  let hint: String

  /// The owner's lock with this hash, under a recent proof. `api` must have a pin.
  func prove(_ hash: Digest, of owner: AccountID, api: NodeAPI, timeout: Duration) async throws -> Proven {
    let chain = try await NetworkTerms.load(from: api, timeout: timeout).chain
    let name = RecordName.swapLocks(of: owner)
    guard let key = api.pin?.key,
      let records = try await api.provenRecords([name, .totals], under: key, chain: chain, timeout: timeout),
      let entry = records[name], let time = records.time
    else { throw refusal("the node's proof is invalid under this group key") }
    guard time >= Clock.wall - Self.proofAgeMax else {
      throw refusal("the node's proof dates from \(ISO8601.format(time))")
    }
    guard let lock = entry.decode(SwapLocksRecord.self)?.locks.first(where: { $0.hash == hash }) else {
      throw refusal("the payer has no open lock with this hash")
    }
    return Proven(lock: lock, time: time)
  }

  /// Throws unless the lock meets the terms at `now`. The proof's time counts if it is later, so that a slow clock
  /// adds no time.
  func check(_ proven: Proven, at now: Timestamp) throws {
    let lock = proven.lock
    guard lock.recipient == recipient else { throw refusal("the lock pays \(lock.recipient.hex)") }
    guard lock.amount >= amount else { throw refusal("the lock holds only \(lock.dollars) USD") }
    let left = lock.earliestRefund - max(now, proven.time)
    guard left > 0, let needed = TimeSpan.parse(atLeast), left >= needed else {
      throw refusal("the lock can be refunded from \(ISO8601.format(lock.earliestRefund)), in less than \(atLeast)")
    }
  }

  func refusal(_ reason: String) -> CommandFailure { CommandFailure(.failed, reason, hint: hint) }
}
