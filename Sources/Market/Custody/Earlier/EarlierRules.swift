// How cash entered and left the house under earlier protocol versions.
//
// Nothing here is needed to understand today's rules, and nothing here may change: old blocks replay through it. Most
// differences are features that did not exist yet, whose functions return at once from their opening guards.
//
// - Version 1 delays a withdrawal only by its owner's total. It has no instant allowance and a fixed minimum, and every
//   withdrawal that has waited must fit into half of the network's daily limit (OUTFLOW-1).
// - Before version 3 withdrawals do not follow the header's time (CUSTODY-9), and the house's funds take no transfers.
// - Before version 4 no deposit can be reversed (CUSTODY-11), and a debit that an account cannot pay is forgiven (RESUME-7).
// - Before version 5 attested deposits leave no record, so they cannot be corrected (CORRECT-1). A debtor's withdrawals are
//   authorised like any other, so a hold that ended under version 4 can have left a debtor with a waiting one (RESUME-10).
// - Before version 7 a correction takes no cash from an account whose prices are old, in doubt or in a grace (CORRECT-3).
// - Before version 7 a lone custodian credits any amount at once (CUSTODY-13).

import Defaults
import MarketState
import Primitives

enum EarlierRules {
  /// In version 1 what others withdraw never makes a withdrawal wait. One that does not fit into the network's day is refused.
  static func waitsForNetwork(networkTotal: Amount, under terms: CustodyTerms) throws(Rejection) -> Bool {
    guard networkTotal <= terms.networkDaily else { throw Rejection(.dailyLimit) }
    return false
  }

  /// What an account cannot pay of a correction. Without good prices it could spare nothing.
  static func shortfall(
    of account: AccountIndex, paying amount: Amount, defaults: DefaultManagement, in market: inout MarketState
  ) -> Amount {
    guard market.pricesPermit(.irreversible, account: account) else { return amount }
    return amount - Custody.payablePart(of: amount, by: account, defaults: defaults, in: &market)
  }
}
