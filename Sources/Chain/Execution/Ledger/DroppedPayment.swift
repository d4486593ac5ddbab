// CLOCK-4: what a dropped block did that somebody outside the chain may have acted on.

public import Clearing
public import Primitives

public struct DroppedPayment: Hashable, Sendable {
  public let height: Height
  /// `deposit`, `depositReversed`, `depositWaiting`, `depositStopped`, `withdrawalRequested`, `withdrawalPayable`,
  /// `withdrawalPaid`, `withdrawalReturned`, or the name of an event of swaps, links or shards.
  public let kind: String
  /// A deposit's reference, a withdrawal's number, or the event's subject and number.
  public let subject: String
  public let account: AccountID
  public let amount: Amount
}

extension DroppedPayment {
  /// Nil for an event that concerns this chain alone.
  public init?(_ event: EventKind, at height: Height) {
    self.height = height
    switch event {
    case .deposit(let id, let sum, let reference):
      (kind, subject, account, amount) = (
        sum < 0 ? "depositReversed" : "deposit", reference.hex, id, Amount(clamping: sum.magnitude)
      )
    case .depositWaiting(let id, let sum, let reference, _):
      (kind, subject, account, amount) = (
        sum < 0 ? "depositStopped" : "depositWaiting", reference.hex, id, Amount(clamping: sum.magnitude)
      )
    case .withdrawalRequested(let number, let id, let sum):
      (kind, subject, account, amount) = ("withdrawalRequested", "\(number)", id, sum)
    case .withdrawalClosed(let number, let id, let sum, let isPaid):
      (kind, subject, account, amount) = (isPaid ? "withdrawalPaid" : "withdrawalReturned", "\(number)", id, sum)
    case .interchain(let event) where event.amount != 0:
      (kind, subject) = ("\(event.kind)", "\(event.subject.hex)/\(event.number)")
      (account, amount) = (event.account, event.amount)
    default: return nil
    }
  }
}
