// Reads a transaction from the product's encoding, but without those of the decoder's limits that random markets exceed.
//
// The generators hand their transactions straight to the engine, and make some too large or empty to see that it refuses them too.

import Clearing
import Primitives
import Wire

extension WireReader {
  mutating func readUncheckedTransaction() throws(WireError) -> Transaction {
    guard try read(UInt8.self) == 1 else { throw invalid("transaction version") }
    var transaction = try Transaction(
      chain: readBytes32(), signer: readBytes32(), account: readBytes32() as AccountID, nonce: read(), expiry: read(),
      clientID: readBool() ? read(UInt64.self) : nil, mode: TransactionMode(from: &self), actions: [])
    for _ in 0..<(try readCount(limit: remaining)) { transaction.actions.append(try readUncheckedAction()) }
    transaction.signature = try readSignature()
    return transaction
  }

  private mutating func readUncheckedAction() throws(WireError) -> Action {
    let start = self
    switch ActionTag(rawValue: try read()) {
    case .withdraw: return try .withdraw(amount: read(), destination: readBytes(limit: remaining))
    case .withdrawFromSource:
      return try .withdraw(amount: read(), destination: readBytes(limit: remaining), source: read())
    case .observe:
      return try .observe(
        Observation(round: read(), prices: readArray(limit: remaining), surfaces: readArray(limit: remaining)))
    case .negotiate: return try .negotiate(readArray(limit: remaining))
    case .linked:
      return try .linked(
        LinkedOrders(kind: LinkKind(from: &self), order: readOptional(), triggers: readArray(limit: remaining)))
    default:
      self = start
      return try Action(from: &self)
    }
  }
}
