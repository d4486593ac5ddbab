// LINK-3: the price of a place in a bounded queue, which makes filling the queue expensive.

public import Primitives

public struct CongestionFee: Hashable, Sendable {
  /// One cent, doubling with every 1,024 unsettled packets or messages.
  public static let packet: CongestionFee = CongestionFee(base: 10_000, step: 1_024)

  public let base: Amount
  /// The fee doubles with every so many places taken.
  public let step: UInt64

  public init(base: Amount, step: UInt64) {
    precondition(base > 0 && step > 0, "a congestion fee needs a positive base and step")
    self.base = base
    self.step = step
  }

  /// The fee for one more place. Saturates at `Amount.max`.
  public func amount(taken: UInt64) -> Amount { base.multiplied(by: 1 << Amount(min(62, taken / step))) ?? .max }
}
