// The real coin of a simulated host. Verifying and combining shares gives the same result everywhere, so it is done once for all
// hosts of a run.

import Consensus
import Primitives
import Synchronization

/// The results of one run's coins.
final class CoinMemory: Sendable {
  fileprivate struct Toss: Hashable {
    let key: PublicKey
    let view: View
  }

  fileprivate struct Results {
    var validShares: [ValidatorIndex: [UInt8]] = [:]
    /// With the number of shares that it took.
    var leader: (index: ValidatorIndex, shares: Int)?
  }

  private static let tossesMax: Int = 256

  private let tosses: Mutex<[Toss: Results]> = Mutex([:])

  fileprivate subscript(toss: Toss) -> Results {
    get { tosses.withLock { $0[toss] } ?? Results() }
    set {
      tosses.withLock { tosses in
        if tosses.count > Self.tossesMax { tosses.removeAll(keepingCapacity: true) }
        tosses[toss] = newValue
      }
    }
  }
}

/// Where a replica leaves its latest coin for the simulator.
final class CoinSlot: Sendable {
  private let latest: Mutex<(any LeaderCoin)?> = Mutex(nil)

  var coin: (any LeaderCoin)? { latest.withLock { $0 } }

  /// Returns the coin that the replica is to use. Without `memory`, it does all its arithmetic itself.
  func take(_ coin: any LeaderCoin, memory: CoinMemory?) -> any LeaderCoin {
    let used: any LeaderCoin = memory.map { SharedCoin(coin: coin, memory: $0) } ?? coin
    latest.withLock { $0 = used }
    return used
  }
}

private struct SharedCoin: LeaderCoin {
  let coin: any LeaderCoin
  let memory: CoinMemory

  var key: PublicKey { coin.key }
  var hasShare: Bool { coin.hasShare }

  func share(for view: View) -> [UInt8]? { coin.share(for: view) }

  func isValid(_ share: [UInt8], from validator: ValidatorIndex, in view: View) -> Bool {
    let toss: CoinMemory.Toss = CoinMemory.Toss(key: key, view: view)
    if memory[toss].validShares[validator] == share { return true }
    guard coin.isValid(share, from: validator, in: view) else { return false }
    memory[toss].validShares[validator] = share
    return true
  }

  /// Only enough verified shares of distinct validators get the remembered leader.
  func leader(from shares: [(validator: ValidatorIndex, share: [UInt8])], in view: View) -> ValidatorIndex? {
    guard Set(shares.map(\.validator)).count == shares.count,
      shares.allSatisfy({ isValid($0.share, from: $0.validator, in: view) })
    else { return coin.leader(from: shares, in: view) }
    let toss: CoinMemory.Toss = CoinMemory.Toss(key: key, view: view)
    if let known = memory[toss].leader, known.shares == shares.count { return known.index }
    guard let leader: ValidatorIndex = coin.leader(from: shares, in: view) else { return nil }
    memory[toss].leader = (leader, shares.count)
    return leader
  }
}
