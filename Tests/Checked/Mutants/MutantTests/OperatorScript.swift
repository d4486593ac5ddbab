// A thief with the key from a validator's server. Returns what went wrong.

import Clearing
import Governance
import Primitives

func stolenIdentityKey() -> String? {
  let market = ScriptedMarket()
  let identity = market.house.validators[0].key
  market.submit(identity, [.proposeChange(.operatorKey(ScriptedMarket.alice, of: identity))])
  market.submit(identity, [.proposeChange(.operatorKey(ScriptedMarket.bob, of: identity))])
  guard market.house.operatorKey(of: identity) == ScriptedMarket.alice else {
    return "OPERATOR-3: the identity key replaced the operator key"
  }
  return market.house.changes.isEmpty ? nil : "OPERATOR-1: the identity key made a proposal"
}
