// How the engine calls the systems outside it.

public import Primitives

/// Whose transaction carries a request.
public struct PortSender: Hashable, Sendable {
  /// A main account, or a sub-account of `key`.
  public var account: AccountID
  public var key: PublicKey
  public var transaction: Digest

  public init(account: AccountID, key: PublicKey, transaction: Digest) {
    self.account = account
    self.key = key
    self.transaction = transaction
  }
}

/// When the engine calls out. A block that waits for a sealed batch (SEAL-8) has none of these steps.
public enum PortStep: Sendable {
  /// Before any transaction.
  case begin
  /// If this throws, the engine undoes everything that was done through the port.
  case request(PortRequest, from: PortSender)
  /// After the block's prices and transactions.
  case end
}

public typealias PortHandler = (PortStep, inout HousePort) throws(Rejection) -> Void
