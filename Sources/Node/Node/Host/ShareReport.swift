// What operators are told about shares of the group key and about stopping this node (SHARE-6 to SHARE-8).

public import APIModel
import Clearing
import Consensus
import Governance
import Platform
import Primitives
public import Replica
public import ServiceKit

/// Taken on the host's loop in one moment.
public struct ShareReport: Sendable {
  /// An idle network certifies a block at every heartbeat.
  public static let staleAfter: Int64 = 10 * Duration64.second
  public static let missingShare: String =
    "this validator has no usable share of the group key: it cannot sign certificates"
  /// How the warning about a group key with too few shares begins.
  public static let lostKeyPrefix: String = "the group key is lost"
  /// How the warning about cut links begins.
  public static let cutLinksPrefix: String = "some validators cannot reach each other"
  /// A message names at most this many links.
  private static let linksNamedMax: Int = 8

  public let readiness: CommitteeReadiness
  public let sharesRepaired: UInt64
  public let repairsAnswered: UInt64
  private let names: [String]
  private let cutLinks: [ValidatorLink]
  /// Holders beyond the threshold between whom no link is cut.
  private let spareHolders: Int?
  private let duties: DutyBoard
  private let certificateAge: Int64?
  private let areCertificatesStale: Bool
  /// What becomes of a group key with too few shares.
  private let prospect: String
  /// A fork also breaks the links between its sides, but they are not to blame.
  private let isForked: Bool
  /// Nothing is repaired then, so no warning promises that.
  public let hasChainEnded: Bool

  public init(_ replica: Replica, _ host: ReplicaHost) {
    readiness = replica.readiness(at: Clock.monotonic)
    cutLinks = readiness.cutLinks
    spareHolders = readiness.connectedSpareHolders
    names = replica.members.map(\.name)
    duties = host.duties
    sharesRepaired = replica.counters.sharesRepaired
    repairsAnswered = replica.counters.repairsAnswered
    let age: Int64? = replica.groupKey == nil ? nil : host.sinceLastCertificate
    certificateAge = age
    isForked = host.health.forkWarning != nil
    hasChainEnded = host.health.hasChainEnded
    if replica.clearing.rules.replacesLostGroupKey {
      prospect =
        "keep all validators running, and they replace it after about \(replica.clearing.parameter(.rekeySeconds)) s; "
        + "clients must then confirm the new key"
    } else {
      prospect = "protocol version 1 cannot replace it, so \(ChainEnd.remedy)"
    }
    // Blocks come without certificates: a stall and a node that is behind have warnings of their own.
    let limit: Int64 = max(Self.staleAfter, 4 * replica.settings.consensus.heartbeat)
    areCertificatesStale = readiness.isInSync && (age ?? 0) - host.sinceLastBlock >= limit
  }

  /// A node that is behind cannot tell: its keys may be outdated.
  private var isShareMissing: Bool { readiness.isInSync && readiness.ownShare == .missing }

  /// With up to three validators all are needed anyway.
  private var hasNoSpare: Bool {
    guard let spare = spareHolders, let active = readiness.active else { return false }
    return spare < 0 || (spare == 0 && active.states.count > active.threshold)
  }

  public var document: SharesDocument {
    SharesDocument(
      own: readiness.ownShare?.rawValue, holders: readiness.spareHolders == nil ? nil : readiness.active?.count,
      threshold: readiness.active?.threshold, noSpare: hasNoSpare,
      certificateAgeSeconds: certificateAge.map { $0 / Duration64.second }, certificatesStale: areCertificatesStale)
  }

  private var isKeyLost: Bool { readiness.isKeyBeyondRepair }

  public var missingShareWarning: String? {
    guard isShareMissing else { return nil }
    return Self.missingShare + (isKeyLost || hasChainEnded ? "" : ", and is asking the others to repair the share")
  }

  public var noSpareWarning: String? {
    guard hasNoSpare, !hasChainEnded, let active = readiness.active else { return nil }
    guard !isKeyLost else {
      let lost = active.states.indices.filter { active.states[$0] == .missing }
      return "\(Self.lostKeyPrefix): \(active.threshold) holders must sign or repair a share, and too few remain "
        + "(without a share: \(list(lost))); \(prospect)"
    }
    guard active.count <= active.threshold else {
      return "no spare share holder: \(active.threshold) must sign, and cut links leave no more that reach each other; "
        + "stop no validator unless `novation validator safe-to-stop` allows it"
    }
    let lacking: [Int] = active.states.indices.filter { active.states[$0] != .held }
    return "no spare share holder: \(active.count) validators are known to hold a share and \(active.threshold) must "
      + "sign; stop no validator until there is one more (without a known share: \(list(lacking)))"
  }

  public var staleCertificatesWarning: String? {
    guard areCertificatesStale, let certificateAge else { return nil }
    return
      "no certificate for \(certificateAge / Duration64.second) s: proofs and withdrawals are delayed; see the SHARE "
      + "column of `novation validator status`"
  }

  public var cutLinksWarning: String? {
    guard !cutLinks.isEmpty, !isForked else { return nil }
    return
      "\(Self.cutLinksPrefix), so the network tolerates fewer failures (cut links: \(list(cutLinks))); "
      + "`novation status` on them names the cause"
  }

  public var warnings: [String] {
    [missingShareWarning, noSpareWarning, staleCertificatesWarning, cutLinksWarning].compactMap { $0 }
  }

  /// SHARE-7, SERVICE-2: the part of `SafetyCheck` that is about this validator's votes, its share and its services.
  var obstacleToStopping: SafetyConcern? {
    if hasChainEnded { return SafetyConcern(.blocks, "\(ChainEnd.prefix) in any case; \(ChainEnd.remedy)") }
    guard let obstacle = readiness.obstacleToStopping else {
      return duties.obstacleToStopping(readiness, names: names).map { SafetyConcern(.services, $0) }
    }
    switch obstacle {
    case .notInSync, .tooFewVoters, .linksUnknown, .brokenLinks: return SafetyConcern(.blocks, describe(obstacle))
    case .firstKeyPending, .committeeChanging, .tooFewHolders: return SafetyConcern(.proofs, describe(obstacle))
    }
  }

  private func describe(_ obstacle: CommitteeReadiness.Obstacle) -> String {
    let others: Int = names.count - 1
    switch obstacle {
    case .notInSync: return "this node is not in sync, so it cannot tell whether stopping is safe"
    case .tooFewVoters(let needed, _) where needed > others:
      return "with fewer than four validators every one is needed for each block"
    case .tooFewVoters(let needed, let lacking):
      return "only \(others - lacking.count) other validators vote, and the quorum is \(needed) "
        + "(down, behind, withholding votes or without their files: \(list(lacking)))"
    case .firstKeyPending: return "the first group key is still being generated"
    case .committeeChanging: return "the committee is changing, and may need this validator to complete that"
    case .tooFewHolders(let needed, let lacking, let ofNextEpoch):
      return "only \(others - lacking.count) other validators vote and hold a share"
        + (ofNextEpoch ? " for the next epoch" : "") + ", and \(needed) must sign (missing: \(list(lacking)))"
    case .linksUnknown(let lacking):
      return "it is not known yet whether the other validators reach each other (no report from: \(list(lacking)))"
    case .brokenLinks(let links):
      return "too few of the other validators reach each other to go on without this one (broken links: \(list(links)))"
    }
  }

  private func list(_ indices: [Int]) -> String { indices.map { names[$0] }.joined(separator: ", ") }

  private func list(_ links: [ValidatorLink]) -> String {
    let named: [String] = links.prefix(Self.linksNamedMax).map { "\(names[$0.lower]) to \(names[$0.higher])" }
    let rest: Int = links.count - named.count
    return named.joined(separator: ", ") + (rest > 0 ? ", and \(rest) more" : "")
  }

  public func render(into text: inout PrometheusText) {
    text.add(.gauge("novation_share_missing", "1 while this validator has no usable share."), isShareMissing ? 1 : 0)
    text.add(
      .gauge("novation_share_holders", "Validators known to hold a share; 0 if unknown."),
      Double(document.holders ?? 0))
    text.add(
      .gauge("novation_share_no_spare", "1 while losing one more share holder would stop certificates."),
      hasNoSpare ? 1 : 0)
    text.add(
      .gauge("novation_certificate_age_seconds", "Time since the latest certificate arrived; 0 without a group key."),
      Double(certificateAge ?? 0) / 1e9)
    text.add(
      .counter("novation_shares_repaired_total", "Repairs of this validator's share since start."),
      Double(sharesRepaired))
    text.add(
      .counter(
        "novation_share_repairs_answered_total", "Share repair requests from other validators answered since start."),
      Double(repairsAnswered))
  }
}
