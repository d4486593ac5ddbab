// What a multi-network run found, and how much it covered.

public import Primitives

public struct InterchainViolation: Hashable, Sendable, CustomStringConvertible {
  /// The number of a rule in docs/spec, or "conservation" or "engine".
  public let rule: String
  public let step: Int
  public let detail: String

  public var description: String { "\(rule) at step \(step): \(detail)" }
}

/// Things that a run counts, so that a campaign that never reaches one of them shows it.
public enum InterchainMark: String, Sendable, CaseIterable {
  case blocks, restarts, rollbacks, halts, outages, validatorChanges, resumptions, upgrades
  case messagesLost, messagesRepeated, messagesDelayed, relayersKilled, attacksRefused
  case swapsClaimed, swapsRefunded
  case cashPacketsAccepted, positionPacketsAccepted, packetsExpired, packetsOverAllowance, packetsUnaccepted
  case packetsReturned, packetsConceded, forgedPacketsAccepted, forgedAnswersSettled
  case parcelsLiquidated, parcelsExpired, settlementPricesDiffering
  case keysFollowed, keysNotFollowed, linksConflicted
  case shardDeposits, forcedActions, shardTrades, claimsPaid, shardCommitteeChanges
  case checkpointsAccepted, falseChallenges, liesByAttesters, replaysCrashed, validatorChangesInDisputes
  case mintingReverted, skippedOrdersReverted, forgedSignaturesReverted, forgedPricesReverted, skippedDepositsReverted
  case doubleSignersSlashed, closedUndecided, closedWithholding, closedCensoring, closedHalted, closedByResumption
  case exitsPaid, exitsWithPositions, exitsWithShortfall, exitsWithFundLosses

  /// "cash packets accepted"
  public var words: String { rawValue.map { $0.isUppercase ? " " + $0.lowercased() : String($0) }.joined() }
}

public struct InterchainReport: Hashable, Sendable {
  public let seed: UInt64
  /// Those of the first step that had any. The run ends there.
  public let violations: [InterchainViolation]
  public let counts: [InterchainMark: Int]
  /// The final state root of every network and shard.
  public let roots: [Digest]
}
