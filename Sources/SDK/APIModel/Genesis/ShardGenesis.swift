// What a shard's genesis has in common with its anchor's (SHARD-1).

public import ChainModel
import ClearingModel
public import Primitives

extension GenesisFile {
  /// A genesis without validators for a shard of this network. It keeps the clock and the market's rules, and has neither
  /// money nor instruments. `version` is the one that this network runs now.
  public func shard(named name: String, groupKey: PublicKey, version: ProtocolVersion) throws(GenesisError)
    -> GenesisFile
  {
    var file: GenesisFile = self
    file.anchor = Anchor(chain: try genesis().chain.hex, groupKey: groupKey.hex)
    file.name = name
    (file.validators, file.accounts, file.instruments) = ([], [], [])
    (file.custody, file.resume, file.listingRules) = (nil, nil, nil)
    file.liquidation?.insurance = nil
    file.liquidation?.houseCapital = nil
    file.protocolVersion = version
    // The anchor's genesis does not show the limits that its validators have added since.
    if network != "test", trading == nil { file.protectTrading() }
    return file
  }
}

extension Genesis {
  /// Why this is not the genesis of a shard of `anchor`, as a phrase; nil if it is. `fault()` has already refused any money.
  public func fault(asShardOf anchor: Genesis, groupKey: PublicKey, version active: ProtocolVersion) -> String? {
    guard let named: AnchorTerms = market.anchor else { return "it names no anchor" }
    guard anchor.market.anchor == nil else { return "the network is itself a shard, and cannot be an anchor" }
    guard named.chain == anchor.chain else { return "it names the anchor \(named.chain.hex), not \(anchor.chain.hex)" }
    guard named.groupKey == groupKey else {
      return "it names the group key \(named.groupKey.hex), but the anchor's is \(groupKey.hex)"
    }
    guard version <= active else { return "it has protocol version \(version), but the anchor runs \(active)" }
    let (own, theirs): (MarketGenesis, MarketGenesis) = (market, anchor.market)
    guard own.network == theirs.network else { return "its network type is not the anchor's" }
    guard (own.time, own.clockStart, own.clockRate) == (theirs.time, theirs.clockStart, theirs.clockRate) else {
      return "its time, clockStart or clockRate is not the anchor's"
    }
    // SAFE-1: it may inherit an unsafe value, but not introduce one.
    let faults = [own, theirs].map { MarketTerms($0).unsafeValues(isTestNetwork: $0.network == "test") }
    if ProtocolRules(version: version).requiresSafeTerms, let new = faults[0].first(where: { !faults[1].contains($0) })
    {
      return "its " + new
    }
    return own.underlyings == theirs.underlyings ? nil : "its underlyings are not the anchor's, in the anchor's order"
  }
}
