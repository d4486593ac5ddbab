// Links, shards and disputes in a node's status.

public import ChainModel
import ClearingModel
public import Primitives

/// All links together. Anybody can open one, so none is singled out.
public struct LinkTotals: Codable, Sendable {
  public var opening: Int = 0
  public var open: Int = 0
  public var stopped: Int = 0
  public var sent: UInt64 = 0
  public var unsettled: UInt64 = 0
  public var returned: UInt64 = 0
  public var received: UInt64 = 0
  public var refused: UInt64 = 0
  public var escrow: DecimalText
  /// The longest that a packet has been unsettled beyond its deadline, on a link whose answers are still believed.
  public var overdueSeconds: Int64 = 0

  public var count: Int { opening + open + stopped }

  init(_ registry: some LinkReader, at time: Timestamp) {
    escrow = money(Amount(clamping: registry.escrowed))
    for id in registry.linkIDs {
      guard let link: Link = registry.link(id) else { continue }
      switch link.state {
      case .opening: opening += 1
      case .open: open += 1
      case .resumed, .conflicted: stopped += 1
      }
      sent &+= link.sent
      unsettled &+= link.unsettled
      returned &+= link.returned
      received &+= link.received
      refused &+= link.refused
      guard link.state != .conflicted, let oldest = registry.packet(link.settled, of: id), !oldest.isConceded else {
        continue
      }
      overdueSeconds = max(overdueSeconds, (time.subtracting(oldest.packet.deadline) ?? 0) / Duration64.second)
    }
  }
}

/// The network's links and shards.
public struct InterchainStatus: Codable, Sendable {
  public var links: LinkTotals
  public var shards: [ShardSummary]
  /// Registrations of shards that wait for approval.
  public var proposals: Int
  /// Null unless this network is a shard.
  @Nullable public var home: HomeDocument?

  /// `time` is that of the last executed block, and `runningTime` what the running clock shows then.
  public init(
    links: some LinkReader, shards: some ShardReader, home: HomeDocument?, at time: Timestamp, runningTime: Timestamp
  ) {
    self.links = LinkTotals(links, at: time)
    self.shards = shards.listed.map { ShardSummary($0, in: shards, runningTime: runningTime) }
    proposals = shards.directory.proposals.count
    self.home = home
  }

  public var isEmpty: Bool { links.count == 0 && shards.isEmpty && proposals == 0 && home == nil }

  /// What the operators of an anchor may have to act on.
  public var warnings: [String] { shards.compactMap(\.warning) }
}

extension ShardSummary {
  /// Such as "open" or "closed (invalid checkpoint)".
  public var condition: String {
    let reasons: [String: String] = [
      "invalid": "invalid checkpoint", "undecided": "no verdict in time", "anchorResumed": "the anchor resumed",
      "unbonded": "never bonded",
    ]
    return state + (closure.map { " (\(reasons[$0] ?? $0))" } ?? "")
  }

  fileprivate var warning: String? {
    if let first: UInt64 = disputes.first {
      return "checkpoint \(first) of shard \(name) is challenged: a quorum must replay it with `novation shard attest`"
    }
    if state == "valuing" {
      return "shard \(name) has closed: its owners are paid once a quorum has valued it with `novation shard attest`"
    }
    guard let left: Int64 = haltsInMilliseconds else { return nil }
    return nearHalt ? "shard \(name) closes in \(left / 1_000) s unless it answers its messages in a checkpoint" : nil
  }
}
