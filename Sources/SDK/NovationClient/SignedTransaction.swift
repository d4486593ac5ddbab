import ChainModel
import ClearingModel
import Primitives
import Wire

/// A transaction that is ready to send. However often and wherever it is sent, it executes at most once.
public struct SignedTransaction: Sendable, Hashable {
  /// The canonical bytes. Store them before sending to be able to resolve the outcome after a crash.
  public let bytes: [UInt8]
  let digest: Digest

  /// A transaction from stored `bytes`, or from another signer.
  public init(bytes: [UInt8]) throws(NovationError) {
    guard bytes.count <= TransactionCheck.bytesMax else {
      throw .invalid("the transaction has \(bytes.count) bytes; the limit is \(TransactionCheck.bytesMax)")
    }
    do throws(WireError) {
      _ = try WireReader.decode(Transaction.self, from: bytes)
    } catch {
      throw .invalid("the bytes are not a transaction: \(error)")
    }
    self.bytes = bytes
    digest = TransactionCheck.hash(of: bytes)
  }

  /// The hash that names it in receipts, in hexadecimal.
  public var hash: String { digest.hex }
}
