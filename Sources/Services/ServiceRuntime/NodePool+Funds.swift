// The warning that a service's key cannot pay for its next duty.

import APIModel
import Client
import Platform
public import Primitives

extension NodePool {
  /// Reports the subject `funds` while the account's free cash is below `needed`, which pays for `purpose`.
  public func watchFunds(of account: AccountID, needed: Amount, for purpose: String, _ health: ServiceHealth)
    async throws
  {
    let path = RequestPath("accounts", account.hex).with("consistency", "local")
    let reply = try await api.sendPatiently(.get(path.description), .seconds(5))
    guard [200, 404].contains(reply.status) else { throw NodeAPI.refusal(reply).failure }
    let document = JSONText.parse(AccountDocument.self, reply.body)
    let limits = [document?.balances["USD"], document?.margin.excess].compactMap { $0 }
    let free = limits.compactMap { Decimal.parse($0, scale: Decimal.moneyScale) }.min() ?? 0
    guard free < needed || reply.status == 404 else { return health.clear("funds") }
    let amounts = [free, needed].map { Decimal.format($0, scale: Decimal.moneyScale) }
    health.report(
      "funds", .funds, "this key cannot pay \(purpose)",
      detail: "account \(account.hex) has \(amounts[0]) USD free and needs \(amounts[1])")
  }
}
