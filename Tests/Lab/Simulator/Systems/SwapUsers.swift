// Traders lock cash for each other for a few seconds, and then claim it or take it back, in time or not.

import Clearing
import Execution
import Interchain
import Primitives
import Sodium

enum SwapUsers: SystemUsers {
  static func next(in view: SystemsView, _ random: inout SeededRandom) -> [SystemsRequest] {
    guard let payer = random.element(of: Array(view.traders.prefix(2))), let other = view.traders.last else {
      return []
    }
    let action: SwapAction
    if let lock = view.interchain.swaps.locks(of: payer.account).first {
      action =
        random.below(3) == 0
        ? .claim(owner: payer.account, hash: lock.hash, preimage: preimage(for: lock.amount))
        : .refund(owner: payer.account, hash: lock.hash)
    } else {
      let amount = random.payment()
      action = .lock(
        recipient: other.account, hash: SHA256.hash(preimage(for: amount).bytes), amount: amount,
        duration: random.between(1, 3) * Duration64.second)
    }
    return [SystemsRequest(payer, .port(action.request))]
  }

  private static func preimage(for amount: Amount) -> Digest { Digest(words: (0, 0, 0, UInt64(amount))) }
}
