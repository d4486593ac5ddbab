// The part of a shard's terms that follows from its genesis (SHARD-1).

public import Execution
import Shards

extension ShardTerms {
  /// With the default periods and amounts. The shard has its genesis's name.
  public init(genesis: Genesis) throws(SegmentFault) {
    self.init(
      name: genesis.name, chain: genesis.chain, genesisRoot: try ShardRecords(genesis: genesis).root,
      committee: genesis.validators.map(\.key))
  }
}
