// ZK-14: how a closed book's money is divided. One formula serves the first payment, late claims and later income.

public import Primitives

/// Raises all claims to the highest common proportion that the money allows, counting what they have already received. Nothing
/// is taken back from a claim that has received more than that.
public struct Payout: Hashable, Sendable {
  public struct Claim: Hashable, Sendable {
    public var owed: Int128
    public var paid: Int128

    /// Neither amount may be negative.
    public init(owed: Int128, paid: Int128) {
      self.owed = owed
      self.paid = paid
    }

    var equity: Int128 { owed + paid }
  }

  private let claims: [Claim]
  private let unopened: Int128?

  /// `unopened` is the net equity of the seats that are not open yet, whose proportion stays in the pool. It is nil if all
  /// seats are open.
  public init(claims: [Claim], unopened: Int128?) {
    self.claims = claims
    self.unopened = unopened
  }

  /// One payment for each claim, none above what it is owed, and together at most `cash`. They use up all of it if every seat is
  /// open and the money is short. Each pass but the last drops a claim, so the cost is at most quadratic.
  public func payments(from cash: Amount) -> [Amount] {
    var payments: [Amount] = Array(repeating: 0, count: claims.count)
    guard cash > 0 else { return payments }
    var sharing: [Int] = claims.indices.filter { claims[$0].owed > 0 }
    var dues: [Int128] = dues(of: sharing, from: cash)
    while dues.contains(where: { $0 < 0 }) {
      sharing = zip(sharing, dues).filter { $0.1 >= 0 }.map(\.0)
      dues = self.dues(of: sharing, from: cash)
    }
    // Rounding down leaves less than a unit for each claim. While seats are unopened, that stays with their reserve.
    var residue: Int128 = unopened == nil ? dues.reduce(Int128(cash), -) : 0
    for (place, due) in zip(sharing, dues) {
      let extra: Int128 = residue > 0 && due < claims[place].owed ? 1 : 0
      residue -= extra
      payments[place] = Amount(due + extra)
    }
    return payments
  }

  /// What brings each of these claims to their common proportion, rounded down. It is negative for one that is ahead.
  private func dues(of sharing: [Int], from cash: Amount) -> [Int128] {
    let pot: Int128 = sharing.reduce(Int128(cash)) { $0 + claims[$1].paid }
    let total: Int128 = sharing.reduce(unopened ?? 0) { $0 + claims[$1].equity }
    guard pot < total else { return sharing.map { claims[$0].owed } }
    return sharing.map { place in
      // An equity can reach 2^81, so the product needs more than 128 bits.
      let product: (high: UInt128, low: UInt128) = claims[place].equity.magnitude.multipliedFullWidth(by: pot.magnitude)
      return Int128(total.magnitude.dividingFullWidth(product).quotient) - claims[place].paid
    }
  }
}
