// What a receipt repeats of an action that moves money, so that its sender sees a typing error at once. No proof covers it.

public struct PaymentDocument: Codable, Sendable {
  public enum Kind: String, Codable, Sendable {
    case deposit, reversal, correction, withdrawal, cancelledWithdrawal, payout, refusedPayout
    case transfer, positionTransfer, fundContribution, fundWithdrawal, bond, bondRelease
    case swapLock, swapClaim, swapRefund
    case linkFee, linkTransfer, linkConcession, parcelCollection
    case shardBond, shardBondRelease, shardDeposit, shardWithdrawal, shardPayment, challengeStake
    case seatDeposit, poolFunding, poolHedge, seatClaim
  }

  /// The index of the action in its transaction.
  public var action: Int
  /// Such as deposit, withdrawal or transfer. Later versions may add kinds.
  public var kind: String
  /// In USD, without fees. The kind gives its direction, and it is negative only where an action can go both ways.
  public var amount: DecimalText
  /// The account that is credited or debited. If there is a recipient, it is the one that pays.
  public var account: HashText
  public var recipient: HashText?

  public init(action: Int, kind: Kind, amount: String, account: String, recipient: String?) {
    self.action = action
    self.kind = kind.rawValue
    self.amount = amount
    self.account = account
    self.recipient = recipient
  }
}
