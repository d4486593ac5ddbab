// The proof of a committee that a pin has missed, and the other records that carry history between blocks or networks.

import BlockSimulator
import Clearing
import Consensus
import Execution
import Interchain
import Ledger
import Primitives
import Shards
import Sodium
import Threshold
import Wire

extension FuzzTarget {
  private static var delivered: CertifiedRecords? {
    guard case .records(let records) = try? InterchainStory.told["deliver"].request.decode(ShardDelivery.self) else {
      return nil
    }
    return records
  }

  /// Of the anchor's block that the shard was told of first.
  private static let committeeProofs: [CommitteeProof] = InterchainStory.told.anchor.blocks.compactMap { block in
    guard let certificate = delivered?.certificate, certificate.height == block.header.height else { return nil }
    return CommitteeProof(certificate: certificate, header: block.header)
  }

  /// The same replacement of a key, with a proof of its committee.
  static func catchingUp(_ request: PortRequest) -> [PortRequest] {
    if request.system == .link, case .rekey(let id, let succession) = try? request.decode(LinkAction.self) {
      return committeeProofs.map { LinkAction.catchUp(id, succession, $0).request }
    }
    if request.system == .delivery, case .succession(let succession) = try? request.decode(ShardDelivery.self) {
      return committeeProofs.map { ShardDelivery.catchUp(succession, $0).request }
    }
    return []
  }

  private static var recentRoots: [RecentRootsRecord] {
    (1...3).reduce(into: []) { (records: inout [RecentRootsRecord], height: Height) in
      let parent = BlockRecord(height: height, receipts: 1, receiptsRoot: .zero, events: .zero, underlyings: [])
      if let next = RecentRootsRecord(after: records.last, parent: parent, parentRoot: Market.chain, named: 0) {
        records.append(next)
      }
    }
  }

  static let missedCommittees: [FuzzTarget] = [
    decoder("committee-proof", { committeeProofs }) { proof in
      let story = InterchainStory.told
      guard case .succession(let succession) = try? story["succession"].request.decode(ShardDelivery.self) else {
        preconditionFailure("the story has no succession")
      }
      var pin = PeerPin(chain: story["deliver"].source.chain, groupKey: succession.oldKey)
      pin.catchUp(with: succession, by: proof, now: story["succession"].time)
      let isTrue = committeeProofs.contains { $0.header == proof.header }
      precondition(pin.committee.isEmpty || isTrue, "committee-proof: a forged header was believed")
    },
    decoder("price-history", { [delivered?[.priceHistory]?.decode(PriceHistory.self)].compactMap { $0 } }),
    decoder("recent-roots", { recentRoots }) { _ = $0.root(at: 2) },
  ]
}
