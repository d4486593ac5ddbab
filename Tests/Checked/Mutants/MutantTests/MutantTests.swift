// Every mutant dies, and by its seed: what the simulator checks while a bug is there breaks, and holds without it.
//
// A change of the program shifts what a seed brings about, so that a mutant may survive the one that is written here: then
// it has to die within `patience` seeds after it. So that it does, a mutant that few storms show gets storms that are apt
// to. The campaign gives no such help.

import LargeHouses
import Scenarios
import RandomMarkets
import Primitives
import Simulator
import Synchronization
import Testing

@testable import LinksFixtures
@testable import ReplicaFixtures
@testable import SegmentsFixtures

#if canImport(Glibc)
  import Glibc
#endif

/// What makes a storm show a certain kind of bug sooner.
enum Help: Sendable {
  case none
  case adversary(AdversaryKind)
  /// Journals are lost, rewritten all the time, or there are many reads.
  case lostJournals, smallJournals, reads
  /// Honest validators without a group key prune their ledgers.
  case prunedWithoutKey
  /// A lane full of probes, with the reference model as judge.
  case probeFlood

  func apply(to options: inout SimulationOptions) {
    switch self {
    case .none: break
    case .adversary(let kind): options.adversaries = [AdversaryAssignment(validator: 1, kind: kind)]
    case .probeFlood:
      options.adversaries = [AdversaryAssignment(validator: 1, kind: .probeFlooder)]
      (options.epochBlocks, options.hasOracle) = (0, true)
    case .lostJournals:
      options.adversaries = []
      options.faults = [.lostJournal, .crash, .halves, .clog]
    case .smallJournals:
      options.adversaries = []
      options.journalBytesMax = 1 << 10
      options.faults = [.crashAll, .stall]
      options.faultEvery = 300 * Duration64.millisecond
    case .prunedWithoutKey:
      (options.epochBlocks, options.joiners, options.changeEvery) = (0, 0, 0)
      (options.adversaries, options.hasOracle, options.stateSync) = ([], false, StateSyncOptions())
      options.faultPhase = 12 * Duration64.second
    case .reads:
      options.load.reads = 20_000
      options.adversaries = []
    }
  }
}

/// Where a bug shows: in a network under faults, or in the engine beside its model.
enum Arena: Sendable {
  case network(Help)
  /// With the adversaries that storms do not draw, and with a group key.
  case strained(Help), resharing
  /// A network that is upgraded.
  case upgrade(Help)
  case stateSync(Help)
  /// A network that loses its group key.
  case rekey
  /// A validator that loses its shares, and a helper that lies.
  case lostShares
  case liveness(LivenessScenario)
  case tuning(TuningScenario)
  case bundleWait(BundleWaitScenario)
  /// Validators that lie about round trips.
  case linkLiars
  case outage(OutageScenario)
  case sealing(SealingScenario)
  case change(ChangeScenario)
  case misfit(MisfitScenario)
  /// With four validators.
  case election(ElectionScenario)
  /// Feeders that report smiles with arbitrage.
  case surfaces
  case market
  /// The same, while quorums change the market.
  case governedMarket
  /// The optimiser that looks for losses beyond the margin.
  case margin(MarginSearch.Subject)
  /// A fixed script for the engine alone; the seed is not used.
  case scripted(ClearingScenario)
  case interchain(InterchainScenario)
  /// A fixed forgery; the seed is not used.
  case rangeProof(RangeForgery)
  /// A false statement about a private book; the seed is not used.
  case statement(StatementScenario)
  case book(BookScenario)
  case excuse(ExcuseScenario)
  case profit(ProfitScenario)
  /// Any other fixed script; the seed is not used.
  case script(@Sendable () -> String?)

  var unhelped: Arena {
    switch self {
    case .network: .network(.none)
    case .strained: .strained(.none)
    case .upgrade: .upgrade(.none)
    case .election, .governedMarket, .script, .liveness, .linkLiars, .outage, .sealing, .surfaces, .tuning, .bundleWait:
      self
    case .stateSync: .stateSync(.none)
    case .change, .misfit: self
    case .excuse, .profit: self
    case .resharing, .rekey, .lostShares, .market, .margin, .scripted, .statement, .rangeProof, .interchain, .book: self
    }
  }

  private func violation(_ options: SimulationOptions, _ help: Help) -> String? {
    var options = options
    // Some storms draw an earlier version, and a bug has to show under the newest.
    if options.upgrade == nil { options.version = newestProtocolVersion }
    help.apply(to: &options)
    return Simulation(options).run().violations.first?.description
  }

  /// The first rule that the seed breaks.
  func violation(seed: UInt64, with mutant: Mutant?) -> String? {
    Mutant.active = mutant
    defer { Mutant.active = nil }
    switch self {
    case .network(let help): return violation(.storm(seed: seed), help)
    case .strained(let help): return violation(.strained(seed: seed, duration: Duration64.minute), help)
    case .resharing: return violation(.resharing(seed: seed, duration: Duration64.minute), .none)
    case .stateSync(let help): return violation(.stateSync(seed: seed, duration: Duration64.minute), help)
    case .upgrade(let help): return violation(.upgrade(seed: seed), help)
    case .rekey: return violation(.rekey(seed: seed, duration: Duration64.minute), .none)
    case .lostShares: return violation(.lostShares(seed: seed), .none)
    case .liveness(let scenario): return scenario.run(seed: seed).violations.first?.description
    case .linkLiars: return LinkAttack.run(seed: seed).violations.first?.description
    case .outage(let scenario): return scenario.run(seed: seed).report.violations.first?.description
    case .sealing(let scenario): return scenario.run(seed: seed).violations.first?.description
    case .change(let scenario): return scenario.run(seed: seed).violations.first?.description
    case .misfit(let scenario): return scenario.run(seed: seed).violations.first?.description
    case .election(let scenario): return violation(.elections(seed: scenario.seed(run: seed), validators: 4), .none)
    case .bundleWait(let scenario): return scenario.run(seed: seed).violations.first?.description
    case .tuning(let scenario): return scenario.run(seed: seed).violations.first?.description
    case .scripted(let scenario): return scenario.violation()
    case .script(let violation): return violation()
    case .rangeProof(let forgery): return forgery.violation()
    case .interchain(let scenario): return scenario.violation(seed: seed, isMutated: mutant != nil)
    case .statement(let scenario): return scenario.violation()
    case .book(let scenario): return scenario.violation(seed: seed, isMutated: mutant != nil)
    case .excuse(let scenario): return scenario.violation(seed: seed, isMutated: mutant != nil)
    case .profit(let scenario): return scenario.violation(seed: seed, with: mutant)
    case .surfaces:
      var scenario = SurfaceScenario(seed: seed)
      return scenario.run().violations.first?.description
    case .margin(let subject):
      var search = MarginSearch(seed: seed)
      let finding = search.search(subject, portfolios: 1_000)
      return finding.ratio > 1 / 0.99 ? finding.description : nil
    case .market:
      var run = Differential(seed: seed)
      return run.run(commands: 2_000)
    case .governedMarket:
      var run = Differential(seed: seed, isGoverned: true)
      return run.run(commands: 2_500)
    }
  }
}

extension Mutant {
  var arena: Arena {
    switch self {
    case .tradeAtTakerPrice, .feeRoundedDown, .futureGainUnpaid, .openInterestOneSided, .marginUnchecked,
      .marginCallTooEarly, .settlementUnrounded, .medianTooHigh, .lastComeFirstServed, .withdrawalNotSetAside,
      .settlementMeanIgnored, .auctionHeldForFree, .outflowCountedPerAccount:
      .market
    case .noticeSkipped, .formerRoleKeyAccepted, .payoutIgnoresCover, .keyOutlivesExpiry: .governedMarket
    case .shardKeepsOwnTerms: .script { PriceScenario.amendedAnchor.violation() }
    case .shardIgnoresHalt: .script { PriceScenario.haltedAnchor.violation() }
    case .doubtMeasureIgnored: .script(cureOnDoubtedPrice)
    case .doubtOutlastsLimit: .script(endlessDoubt)
    case .measureRenewed: .script(renewedHalt)
    case .auctionEndsInHalt: .script(auctionInHalt)
    case .takeoverInHalt: .script(rewardInHalt)
    case .confidenceAfterRounding: .script(doubtFromRounding)
    case .doubtedSurfaceCarried: .script(carriedJump)
    case .basisUnbounded: .script(forwardJumpsAlone)
    case .fundingIgnoresOutage: .script(fundingInOutage)
    case .premiumCountsWithdrawnOrder: .script(premiumOfWithdrawnBid)
    case .premiumCountsUncoveredOrder: .script(premiumOfUncoveredBid)
    case .premiumIgnoresGapAllowance: .script(premiumOfBidWithGapDebt)
    case .premiumIgnoresOwnersActions: .script(premiumOfBidWhoseMoneyLeaves)
    case .premiumPassesBlockedBook: .script(premiumOfBlockedBid)
    case .premiumUnlimited: .script(premiumBeyondLimit)
    case .watchIgnoresFunding: .script(breachByFundingAlone)
    case .settlementForgetsFunding: .script(endingWithoutFunding)
    case .fullCollateralHoldsPerpetual: .script(perpetualOnFullCollateral)
    case .stepForgetsTrades: .script(gainOfTradeLeavesStep)
    case .carriedSurfaceNeverOverdue: .script(riskOnOverdueSurface)
    case .periodsRunInOutage: .script(noticeInOutage)
    case .identityKeyKeepsVote, .identityKeyReplacesOperator: .script(stolenIdentityKey)
    case .upgradeIgnoresTime: .script(floodBeforeUpgradeTime)
    case .upgradeIgnoresReadiness: .script(floodBeforeQuorumIsReady)
    case .keyGenerationCountsBlocksOnly: .script(floodDuringKeyGeneration)
    case .openVoteNeverLapses: .script(approvalAfterAWeek)
    case .withdrawnApprovalCounts: .script(approvalAfterWithdrawal)
    case .unsafeTermsAccepted: .script(unsafeMaintenance)
    case .smileShapesIgnored: .script(butterflyWithoutMargin)
    case .smileNoticeSkipped: .script(smileShapesWithoutNotice)
    case .floorIgnoresBasis: .scripted(.hiddenBasis)
    case .marginNoticeSkipped: .scripted(.marginNotice)
    case .stopNoticeSkipped: .script(stopLevelWithoutNotice)
    case .floorIgnoresDecay, .floorIgnoresOrders: .margin(.initial)
    case .longOptionsUncapped: .margin(.longOptions)
    case .sheetIgnoresStrikes: .margin(.seat)
    case .raiseAwaitsNotice: .script { CrisisScenario.announcedRange.violation() }
    case .raiseCreditsOrderPrice: .script { CrisisScenario.bargainOrder.violation() }
    case .raiseHindersLiquidation: .script { CrisisScenario.liquidation.violation() }
    case .optionBandReachesZero: .script { CrisisScenario.optionBands.violation() }
    case .restingOrdersBlockExit: .script { ExitScenario.stopBesideOffer.violation() }
    case .unfilledStopVanishes: .script { ExitScenario.gap.violation(version: 6) }
    case .exitOutlivesPosition: .script { ExitScenario.nextPosition.violation() }
    case .targetChasesMark: .script { ExitScenario.fallingTarget.violation() }
    case .attemptCancelsPartner: .script { ExitScenario.untradedTarget.violation() }
    case .triggeredOrderRestsThroughMark: .script { ExitScenario.entryBeyondMark.violation() }
    case .anyKeyRenewsLease: .script { ExitScenario.deadQuoter.violation() }
    case .leaseTakesStop: .script { ExitScenario.absentOwner.violation() }
    case .reducingComboIgnoresLegs: .script { ExitScenario.takenCombo.violation() }
    case .bandNarrowerThanTick: .scripted(.narrowBand)
    case .settlementReachesBack: .scripted(.fastSettlement)
    case .auctionOrdersUncounted: .scripted(.largeAuction)
    case .auctionPricedOnceMore: .scripted(.repricedAuction)
    case .firmQuoteReserveUnchecked: .scripted(.firmQuoteOnDegradedSurface)
    case .decrementIgnoresShare: .scripted(.proRataSelfTrade)
    case .amendedTotalIgnoresFills: .script(totalAfterFill)
    case .quoteMeetsOwnFormerSide: .scripted(.movedQuote)
    case .addOnInMaintenance, .addOnBlocksHedges, .addOnWithdrawable: .scripted(.addOnAdmission)
    case .addOnUnpaced, .addOnRisesUnderStress: .scripted(.addOnPace)
    case .gapSlackWithoutFee: .script { GapScript().paysOutInCrumbs() }
    case .feeCountsAsGapDebt: .script { GapScript().buysEarlierPut() }
    case .noRoomToCloseOneSide: .script { GapScript().closesOneSideOfStraddle() }
    case .lostHedgeUnrepaired: .script(unrepairedSpread)
    case .repairTradesDoubtedOptions: .script(repairOnCarriedSurface)
    case .repairedSurfaceUnchecked, .surfaceFrozenInCrash: .surfaces
    case .backdatedRoundSplitsGap: .outage(.splitOutage(validators: 4))
    case .voteUnverified, .certificateUnverified, .headerUnverified, .executedRootUnchecked, .timestampUnchecked:
      .network(.adversary(.fieldMutator))
    case .viewsBetweenUnchecked: .network(.adversary(.rewindingLeader))
    case .finalizeAfterFallback, .fallbackAfterFinalize: .network(.adversary(.lateLeader))
    case .amnesiaFloorForgotten: .network(.lostJournals)
    case .votesNotRewritten, .batchesNotRewritten: .network(.smallJournals)
    case .readBeforeExecution: .network(.reads)
    case .readViewUnproven: .strained(.adversary(.readLiar))
    case .blocksUnproven: .strained(.adversary(.chainForger))
    case .seedNotRenewed: .resharing
    case .failedRoundTrusted: .script(spoiledPlans)
    case .fasterLinkReportBelieved: .linkLiars
    case .repairedShareUnchecked: .lostShares
    case .renumberedCommitteeUnknown: .upgrade(.prunedWithoutKey)
    case .invitedBlockNotCompared, .unconfirmedLedgerUnmarked:
      .script { JoiningScenario(isPruned: false).run(seed: 1).first?.description }
    case .syncTrustsRetiredKey: .script { RetiredCheckpointScenario().run() }
    case .groupKeyVouchesAlone: .script { JoiningScenario(isPruned: true).run(seed: 1).first?.description }
    case .stalledChainNotCut: .stateSync(.prunedWithoutKey)
    case .successionWithoutQuorum, .epochIgnoresTime: .rekey
    case .prematureActionAccepted: .upgrade(.none)
    case .blockSizeUnchecked: .network(.adversary(.blockStuffer))
    case .probeReachesEngine: .network(.probeFlood)
    case .resealedTransactionRefused: .upgrade(.none)
    case .headerVersionUnchecked: .upgrade(.adversary(.versionForger))
    case .voidBlockNotFinalized: .liveness(.deadEnd)
    case .lateVotersCounted: .liveness(.lateVoters)
    case .backdatedFallbackAtOnce: .liveness(.backdating)
    case .pricesAwaitEveryValidator: .liveness(.withheldPrices)
    case .certificateNotRelayed: .liveness(.withheldVotes)
    case .unfinalBlockAwaitsHeartbeat: .liveness(.missedFinality)
    case .leaderWaitsOutInterval: .tuning(.mixedIntervals)
    case .minorityPassesOverLeader: .tuning(.falseNames)
    case .leaderIgnoresBundles: .bundleWait(.steadyFlow)
    case .leaderAwaitsBundles: .bundleWait(.lostBundles)
    case .bundleReleasedOnNotarization: .sealing(.undoneClose)
    case .sealLabelUnbound: .sealing(.forgedEnvelopes)
    case .pricesBeforeBatch, .batchAtOpeningTime, .abandonedWithoutDenials: .sealing(.withheldBundles)
    case .bundleUnchecked: .sealing(.forgedBundles)
    case .sealFeeNotRefunded: .sealing(.lostShares)
    case .queuedCopyAnswered: .sealing(.duplicates)
    case .committeeKeyOutlivesMembers, .handoverDuringLock: .sealing(.handOver)
    case .newcomerNotAwaited: .change(.absentNewcomer)
    case .unfitMemberProves: .misfit(MisfitScenario(.replace, .observerRole, .newcomer, isNeeded: false))
    case .refusalUnsigned: .change(.saboteur(.refusalForger))
    case .stayerLeftOutAtOnce: .change(.slowStayer)
    case .restartCountsAsDeath: .change(.heldApproval)
    case .leaverKeepsGroupKey: .change(.copiedDisks)
    case .exposedKeyKept: .change(.exposedKey(isUnderWay: false))
    case .successionEntryUnchecked: .change(.lostKey)
    case .handoverAwaitsNoCertificate: .change(.saboteur(.successionForger))
    case .replayedKeyEndsDoubt: .change(.wipedAfterVoting)
    case .successorsUnrepaired: .change(.lostSuccessorShares)
    case .hastyResharingCounts: .change(.slowAndBadDealer)
    case .failingChangeGoesFirst: .change(.soundBehindBad)
    case .changeSilencesValidators: .change(.quietNewcomer)
    case .healingIgnoresOperators: .script(standbyOfAnotherOperator)
    case .healingIgnoresLikeness: .script(standbyInSharedNetwork)
    case .attestationKeyCountsTwice: .script(depositAttestedWithBothKeys)
    case .attestationKeyReverses: .script(reversalByAttestationKeys)
    case .coinShareBeforeReady, .electionNeverPreferred, .noReservedViews: .election(.falseShares)
    case .nullifyOnFewMissing: .election(.missingCandidates)
    case .losingCandidatesCounted, .candidateVoteAfterBlockVote: .election(.sharelessMinority)
    case .electionAwaitedAlone: .election(.lostShares)
    case .backdatedCandidateAccepted: .election(.backdatedCandidates)
    case .coinShareUnchecked: .election(.falseShares)
    case .candidateForgottenOnRestart: .election(.crashAtEachStep)
    case .rangeCommitmentsUnbound: .rangeProof(.commitmentsChosenLast)
    case .rangePolynomialUnchecked: .rangeProof(.valueOutOfRange)
    case .rangeInnerProductUnchecked: .rangeProof(.falseInnerProduct)
    case .rangeWeightsEqual: .rangeProof(.cancellingErrors)
    case .rangeScalarNoncanonical: .rangeProof(.secondEncoding)
    case .rangeIdentityAccepted: .rangeProof(.noMasks)
    case .bookLotsUnproven: .statement(.negativeLots)
    case .bookScenarioSkipped: .statement(.shortInLastScenario)
    case .bookLastSeatSkipped: .statement(.lastSeatInDebt)
    case .bookCashTotalUnchecked: .statement(.falseCash)
    case .bookLotTotalUnchecked: .statement(.falseLots)
    case .bookStatementUnbound: .statement(.replayOnAnotherChain)
    case .withdrawalIgnoresHeaderTime: .script { CustodyScenario.withdrawalInWaitingBlock.violation() }
    case .resumedPayoutNotHeld, .lostPayoutRepeatable: .script { CustodyScenario.resumption.violation() }
    case .resumedNumbersRepeat, .holdLetsCashMove, .holdLetsHouseLiquidate: .script { resumptionAmongThieves() }
    case .unpaidDebitForgiven: .script { resumptionWithDebtor() }
    case .heldWithdrawalPaysDebtor: .script { resumptionWithHeldWithdrawal() }
    case .backupVouchesForItself, .backupSignerUnchecked:
      .script { SnapshotAttack.run(seed: 1).violations.first?.description }
    case .repairTrustsOnePeer: .script { repairAmongLiars() }
    case .delayedWithdrawalPaid: .script { CorrectionScenario.lateLimits.violation() }
    case .signedAccountReversed: .script { CorrectionScenario.claimedAccounts.violation() }
    case .correctionRepeatable, .correctionTakesMargin: .script { spendingOfMistypedDeposit() }
    case .largeDepositCreditedAtOnce: .script { StolenCustodianKey.violation() }
    case .revokedKeyKeepsStops: .script { CorrectionScenario.revocation.violation() }
    case .periodCountsBlocksOnly: .script { CustodyScenario.evidenceAfterFastBlocks.violation() }
    case .doubtCountsAsAge: .script { PriceScenario.forcedInDoubt.violation() }
    case .outageGraceIgnored: .script { PriceScenario.withdrawalInGrace.violation() }
    case .shardKeepsOwnHistory: .script { PriceScenario.pausedRelayer.violation() }
    case .expiryInGapSettlesAtOnce: .script { PriceScenario.expiryInGap.violation() }
    case .dutyNeedsPrices: .script { PortScenario.dutyWithoutPrices.violation() }
    case .missedCommitteeRefused: .script { PortScenario.missedCommittee.violation() }
    case .portWorkUncharged: .script { PortScenario.refusedRequests.violation() }
    case .blockedBookClockRuns: .script { PortScenario.settledBookWithoutPrices.violation() }
    case .watchIgnoresTrades, .watchIgnoresOptions: .script { CreepingMarket(seed: 1).fault }
    case .sweepSkipsAccount, .touchLeavesPayoff: .script { crowdedExpiry(gap: false) }
    case .watchKeepsCallOpen, .reviewsIgnoreCover, .reviewsStarve, .reviewsIgnoreChanges, .stopAwaitsReview,
      .lateWarningCountsAtOnce, .fundIgnoresWaitingReviews, .senderCalledAtOnce, .waitingAccountIsVictim:
      .script { CrowdedCrash.fault() }
    case .turnWithoutSaleIsFree: .script(crowdedRebound)
    case .tradersStarvePools: .script(crowdedPool)
    case .gatewayAllowanceIgnored: .script { rogueGateway(.greedyGateway) }
    case .gatewaySignatureTrusted: .script { rogueGateway(.forgingGateway) }
    case .runMisplacesHash, .runPrunedEarly: .script(storedRuns)
    case .unprovenLinkTakesNewKey:
      .script { LinkedPair().sendOverStrayLink() == nil ? "LINK-16: a link that the peer lacks took a packet" : nil }
    case .historyRootUnchecked: .script(rewrittenPast)
    case .clockJumpFollowed: .script(sharedClockJump)
    default:
      InterchainScenario.killers[self].map(Arena.interchain) ?? BookScenario.killers[self].map(Arena.book)
        ?? ExcuseScenario.killers[self].map(Arena.excuse) ?? ProfitScenario.killers[self].map(Arena.profit)
        ?? .network(.none)
    }
  }

  /// The seed that kills it. Where none is named it is 1, or 2 for the profit search.
  var seed: UInt64 { Self.seeds[self] ?? (ProfitScenario.killers[self] == nil ? 1 : 2) }

  private static let seeds: [Mutant: UInt64] = [
    .withdrawableIgnoresAllowance: 3, .fallbackToNullifyTooSoon: 2, .fallbackToBlockTooSoon: 21,
    .fallbackAfterFinalize: 30, .finalizeAfterFallback: 23, .voteUnverified: 5, .headerUnverified: 24,
    .viewsBetweenUnchecked: 17, .executedRootUnchecked: 18, .timestampUnchecked: 18, .amnesiacVotes: 34,
    .amnesiaFloorForgotten: 13, .votesNotRewritten: 42, .batchesNotRewritten: 1, .readAsksOnlyItself: 13,
    .readBeforeExecution: 118, .journalChecksumIgnored: 21, .journalEndMarkIgnored: 3, .rollbackKeepsTree: 89,
    .lastComeFirstServed: 7, .settlementUnrounded: 13, .auctionHeldForFree: 3, .outflowCountedPerAccount: 31,
    .seedNotRenewed: 6, .epochIgnoresTime: 2, .undoForgetsChange: 2, .stalledChainNotCut: 5, .seatWithdrawalFalls: 2,
    .bookSheetAgeUnchecked: 3, .bookForwardUnchecked: 3, .bookStalePricesAccepted: 6, .openingLeavesShareUncovered: 6,
    .bookLiquidationIgnored: 3, .formerRoleKeyAccepted: 6, .payoutIgnoresCover: 21, .doubtEntersSettlement: 3,
    .futureCandidateAccepted: 15, .poolTornUpEarly: 2, .poolSaleUnbounded: 3, .callBackdated: 2,
    .settlementMeanIgnored: 13, .resealedTransactionRefused: 2, .peerPathUnchecked: 2, .packetLinkUnchecked: 2,
    .linkAllowanceIgnored: 2, .bookMemberUnchecked: 2, .unopenedSeatsUnreserved: 3, .attestBeforeSync: 3,
    .noticeSkipped: 3, .repairedShareUnchecked: 2, .openInterestOneSided: 2, .futureGainUnpaid: 2,
  ]
}

@Suite(.serialized) struct MutantTests {
  private static let patience: UInt64 = 60
  private static let soundRuns = Mutex<Set<String>>([])
  private static let campaign = number("NOVATION_CAMPAIGN")

  private static func number(_ name: String) -> UInt64? { getenv(name).flatMap { UInt64(String(cString: $0)) } }

  /// `NOVATION_MUTANT=name,name` chooses some of them.
  private static var chosen: [Mutant] {
    guard let names = getenv("NOVATION_MUTANT").map({ String(cString: $0).split(separator: ",") }) else {
      return Mutant.allCases
    }
    return Mutant.allCases.filter { names.contains("\($0)"[...]) }
  }

  /// Seeds from `first` on until one breaks a rule.
  private func hunt(_ mutant: Mutant, in arena: Arena, from first: UInt64, patience: UInt64) -> (
    seed: UInt64, rule: String
  )? {
    for seed in first..<first + patience {
      if let rule = arena.violation(seed: seed, with: mutant) { return (seed, rule) }
    }
    return nil
  }

  @Test(.enabled(if: campaign == nil), arguments: chosen) func dies(mutant: Mutant) {
    guard let (seed, rule) = hunt(mutant, in: mutant.arena, from: mutant.seed, patience: Self.patience) else {
      Issue.record("\(mutant) survived \(Self.patience) seeds from \(mutant.seed) on")
      return
    }
    if seed != mutant.seed { print("\(mutant): the seed is now \(seed), no longer \(mutant.seed): \(rule)") }
    // Many mutants share a run. Closures have no description that tells them apart.
    let run = "\(mutant.arena) \(seed)"
    guard run.contains("(Function)") || Self.soundRuns.withLock({ $0.insert(run).inserted }) else { return }
    let sound = mutant.arena.violation(seed: seed, with: nil)
    #expect(sound == nil, "without a mutant, seed \(seed): \(sound ?? "")")
  }

  @Test(arguments: chosen.filter { ExcuseScenario.further[$0] != nil })
  func `PROMISE-2, PROMISE-4, PROMISE-5, SHARD-12: an excuse hides no mutant`(mutant: Mutant) throws {
    let (first, scenario) = try #require(ExcuseScenario.further[mutant])
    let arena = Arena.excuse(scenario)
    let kill = hunt(mutant, in: arena, from: first, patience: Self.patience)
    let seed = try #require(kill?.seed)
    #expect(arena.violation(seed: seed, with: nil) == nil)
  }

  @Test(arguments: chosen.filter { $0 == .retiredPeerKeyTrusted }, WithheldSuccession.allCases)
  func `SHARD-13: attesters need their own check of retired keys`(mutant: Mutant, fraud: WithheldSuccession) throws {
    #expect(try fraud.violation() == nil)
    Mutant.active = mutant
    defer { Mutant.active = nil }
    #expect(try fraud.violation() != nil)
  }

  /// A mutant without an arena gets plain storms, which have no private books.
  @Test func everyMutantOfPrivateBooksHasAnArena() {
    for mutant in Mutant.allCases.drop(while: { $0 != .rangeCommitmentsUnbound }) {
      if case .network(.none) = mutant.arena { Issue.record("\(mutant) has no arena") }
    }
  }

  /// `NOVATION_CAMPAIGN=300` gives each mutant so many fresh seeds, from `NOVATION_SEED` on.
  @Test(.enabled(if: campaign != nil)) func allDieFromFreshSeeds() {
    let first = Self.number("NOVATION_SEED") ?? 1
    var counts: [UInt64] = []
    for mutant in Mutant.allCases {
      let arena = mutant.arena.unhelped
      guard let (seed, rule) = hunt(mutant, in: arena, from: first, patience: Self.campaign ?? 300) else {
        Issue.record("\(mutant) survived")
        counts.append(.max)
        continue
      }
      counts.append(seed - first + 1)
      print("\(mutant): \(seed - first + 1) seeds, \(seed): \(rule)")
      let sound = arena.violation(seed: seed, with: nil)
      #expect(sound == nil, "without a mutant, seed \(seed): \(sound ?? "")")
    }
    let median = counts.sorted()[counts.count / 2]
    print("\(counts.count) mutants, median \(median) seeds, most \(counts.max() ?? 0)")
    #expect(median < 100)
  }
}
