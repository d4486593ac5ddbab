// What a run found, and how much it covered.

public import Primitives

public struct WorldViolation: Hashable, Sendable, CustomStringConvertible {
  /// The number of a rule in docs/spec, or "conservation", "engine", or "model" for a difference from the model of private
  /// books.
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
  case keysFollowed, keysNotFollowed, linksConflicted, handOvers, attacksWithRetiredKeys
  case shardDeposits, forcedActions, shardTrades, claimsPaid, shardCommitteeChanges
  case checkpointsAccepted, falseChallenges, liesByAttesters, replaysCrashed, validatorChangesInDisputes
  case mintingReverted, skippedOrdersReverted, forgedSignaturesReverted, forgedPricesReverted, skippedDepositsReverted
  case doubleSignersSlashed, closedUndecided, closedWithholding, closedCensoring, closedHalted, closedByResumption
  case exitsPaid, exitsWithPositions, exitsWithShortfall, exitsWithFundLosses
}

/// The same for what only a run with all systems has.
public enum WorldMark: String, Sendable, CaseIterable {
  case batchesOpened, batchesAbandoned, waitingBlocks, upgradesWhileWaiting, resumptionsWhileLocked
  case withdrawalsPaid, withdrawalsCancelled, withdrawalsLapsed, withdrawalsDueWhileWaiting
  case feedOutages, priceDisputes, forcedActionsInDoubt, challengesWithoutPrices, commitsWithoutMemberPrices
  case shardMarksInSettlementWindow, committeesMissed, committeesProven, stepsWithHeldExpiries
  case defaults, charges, refusalsBeyondAllowance, parameterChanges, worldsEmptied
  case noticesEnded, noticesEndedOnShards, underlyingsAdded, rolesReplaced, feesPaidOut, payoutsRefused
}

/// The same for what only a run has whose validators lose their surfaces.
public enum CarryMark: String, Sendable, CaseIterable {
  case surfacesCarried, carriedMarksOnShards
}

/// Losses and delays that a checker has held to their bounds. Some are too rare for a campaign to require them.
public enum Excuse: String, Sendable {
  case clientShortfall, bookClosedByGap, shareTakenByHaircut, debtBeyondWaterfall, parcelLeftToExpiry, shardCutOff
  case parcelLeftInDebt, rangeParametersDiffering
}

public struct WorldReport: Hashable, Sendable {
  public let seed: UInt64
  /// Those of the first step that had any. The run ends there.
  public let violations: [WorldViolation]
  /// By the names of `InterchainMark`, `WorldMark`, `CarryMark`, `Excuse` and `BookMark.names`, and by those of a book's other
  /// refusals.
  public let counts: [String: Int]
  /// For each system, the others that were at work on the same network at the same time.
  public let meetings: [WorldSystem: Set<WorldSystem>]
  /// The final state root of every network and shard.
  public let roots: [Digest]

  public subscript(mark: InterchainMark) -> Int { counts[mark.rawValue] ?? 0 }
}
