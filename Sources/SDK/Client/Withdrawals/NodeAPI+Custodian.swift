// The key to which a withdrawal's destination is encrypted. A node that could name its own would read the bank account.

import APIModel
import ChainModel
import ClearingModel
import Ledger
public import Platform
public import Primitives

extension NodeAPI {
  /// An older proof could name a custodian that a quorum has replaced since, perhaps because its key was stolen.
  public static let custodianAgeMax: Int64 = Duration64.minute

  /// The present custodian's key. With a pinned or remembered group key it is proven.
  public func custodian(timeout: Duration) async throws(CommandFailure) -> PublicKey {
    guard let pin = try await trustedPin(timeout: timeout), let groupKey = pin.key else {
      let document = try await read(GenesisDocument.self, at: RequestPath("genesis"), timeout: timeout)
      guard let key = PublicKey(hex: document.custodian) else {
        throw Self.failure(.malformed("/v1/genesis lacks custodian"))
      }
      return key
    }
    let (genesis, _) = try await terms(under: pin, timeout: timeout)
    let name = RecordName(ClearingTable.amendments, SingletonKey())
    let height = try await head(timeout: timeout).height
    let records = try await provenRecords(
      [name, .totals], under: groupKey, chain: genesis.chain, atLeast: height, timeout: timeout)
    // A network that has never been amended has no such record, and the proof shows that too.
    let amendments = records?[name]?.value == nil ? MarketAmendments() : records?[name]?.decode(MarketAmendments.self)
    guard let time = records?.time, time >= Clock.wall - Self.custodianAgeMax,
      let terms = amendments?.terms(over: genesis.market)
    else {
      throw CommandFailure(
        .failed, "nothing was signed: the node has no valid proof of the custodian's key from the last minute",
        hint: "check the pinned group key and this machine's clock, or use another node")
    }
    return terms.custodian
  }
}
