// A checked transaction on the direct path, from its admission to its receipt.

import Clearing
import Primitives

/// It is an object so that each step on the way holds one reference, and not a copy of the decoded transaction.
final class DirectSubmission: Sendable {
  let exchange: DirectExchange
  let bytes: [UInt8]
  let input: TransactionInput
  /// Nanoseconds that the client waits for the outcome.
  let timeout: Int64
  /// When the whole request had been read.
  let arrivedAt: Instant

  init(_ bytes: [UInt8], _ input: TransactionInput, timeout: Int64, arrivedAt: Instant, for exchange: DirectExchange) {
    self.exchange = exchange
    self.bytes = bytes
    self.input = input
    self.timeout = timeout
    self.arrivedAt = arrivedAt
  }
}
