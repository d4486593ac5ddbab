// OBS-5: the checks that an observer made when transactions came in, until a block brings these back.

import Clearing
import Execution
import Primitives

/// Keyed by the hash of all of a transaction's bytes, which include its signature. Transactions that are never ordered leave
/// with the older of two generations. A lost entry costs only another verification.
struct CheckCache {
  /// Of one generation. An observer has no more of its clients' transactions in flight.
  private static let entriesMax: Int = 4096
  private static let bytesMax: Int = 4 << 20

  private var newer: [Digest: TransactionInput] = [:]
  private var older: [Digest: TransactionInput] = [:]
  private var bytesAdded: Int = 0

  var isEmpty: Bool { newer.isEmpty && older.isEmpty }

  mutating func add(_ input: TransactionInput, bytes: Int) {
    if newer.count >= Self.entriesMax || bytesAdded >= Self.bytesMax { (older, newer, bytesAdded) = (newer, [:], 0) }
    newer[input.hash] = input
    bytesAdded += bytes
  }

  /// VER-2: a check under other rules does not count.
  mutating func take(_ transaction: [UInt8], under rules: ProtocolRules) -> TransactionInput? {
    let hash = TransactionCheck.hash(of: transaction)
    let input = newer.removeValue(forKey: hash) ?? older.removeValue(forKey: hash)
    return input?.rules == rules ? input : nil
  }
}
