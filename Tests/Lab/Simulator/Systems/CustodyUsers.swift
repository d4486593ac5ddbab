// Validators attest deposits and payouts; traders withdraw, and cancel some withdrawals during their delay.

import Clearing
import Primitives
import Sodium

enum CustodyUsers: SystemUsers {
  /// Most withdrawals are large, and wait three seconds.
  static var terms: CustodyTerms {
    var terms = CustodyTerms(sources: ["bank"])
    terms.largeFrom = 500 * SystemsWorkload.dollar
    terms.delay = 3 * Duration64.second
    return terms
  }

  static func next(in view: SystemsView, _ random: inout SeededRandom) -> [SystemsRequest] {
    guard let trader = random.element(of: view.traders) else { return [] }
    let open = view.clearing.withdrawals(from: 0, limit: .max)
    switch random.below(6) {
    case 0:
      let source = view.clearing.source(0)
      let number = (1...).first { !source.hasExecuted($0) } ?? 1
      return attest(.deposit(source: 0, number: number, account: trader.account, amount: random.payment()), in: view)
    case 1:
      let payable = open.first { $0.record.isAuthorised(at: view.wall) }
      return payable.map { attest(.payment(withdrawal: $0.number, paid: true), in: view) } ?? []
    case 2, 3:
      // Some come too late.
      guard let last = open.last, let owner = view.traders.first(where: { $0.account == last.record.account }) else {
        return []
      }
      return [SystemsRequest(owner, .cancelWithdrawal(number: last.number))]
    default: return [SystemsRequest(trader, .withdraw(amount: random.payment(), destination: [4, 5, 6]))]
    }
  }

  private static func attest(_ attestation: Attestation, in view: SystemsView) -> [SystemsRequest] {
    view.validators.map { SystemsRequest($0, .attest(attestation)) }
  }
}
