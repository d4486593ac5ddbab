// One-line bugs by name, to show that the checkers bite: a mutant that no simulated run notices is a hole in the checks.
//
// They exist only in the checked build, which is in no package. In every other build
// `has` is the constant `false`, and the compiler drops the mutated branch.

public enum Mutant: UInt16, CaseIterable, Sendable {
  // Agreement.
  case quorumOneSmaller, fastQuorumOneSmaller
  case fallbackToNullifyTooSoon, fallbackToBlockTooSoon, fallbackAfterFinalize, finalizeAfterFallback
  case nullifyAfterNotarize
  case voteUnverified, certificateUnverified, headerUnverified
  case viewsBetweenUnchecked, executedRootUnchecked, timestampUnchecked
  case votesForgottenOnRestart, amnesiacVotes, amnesiaFloorForgotten
  // Journal and what waits for it.
  case voteBeforeSync, votesNotRewritten, batchesNotRewritten, journalChecksumIgnored, journalEndMarkIgnored
  // Lanes, execution, ledger, reads.
  case laneForgottenOnRestart, lanesOrderedByHolder
  case rollbackKeepsTree, undoForgetsChange, commitsLastBlockOnly
  case receiptOfNeighbour, readAsksOnlyItself, readBeforeExecution, readViewUnproven
  // Catch-up and certificates of the group.
  case blocksUnproven, seedNotRenewed, failedRoundTrusted
  // Clearing.
  case nonceReusable, tradeAtTakerPrice, feeRoundedDown, futureGainUnpaid, openInterestOneSided
  case marginUnchecked, marginCallTooEarly, settlementUnrounded, medianTooHigh, lastComeFirstServed
  case withdrawalNotSetAside
  case settlementMeanIgnored, auctionHeldForFree, outflowCountedPerAccount, settlementReachesBack
  case bandNarrowerThanTick, auctionOrdersUncounted, auctionPricedOnceMore, firmQuoteReserveUnchecked
  case decrementIgnoresShare, quoteMeetsOwnFormerSide
  // Solvency, the stop level, the charge and the gap allowance.
  case takerFillUnchecked, makerFillUnchecked, negotiationUnchecked, positionTransferUnchecked, payoutUnchecked
  case bidderUnchecked, stopLevelIgnored, tornHolderUncured, tearUpBeforeBook, salePriceUnlimited
  case chargeIgnoresUnderlying, chargeIgnoresGain, stepForgetsTrades, hiddenDebtForgotten, gapAllowanceIgnored
  case stopNoticeSkipped, confidenceAfterRounding, unsafeTermsAccepted, periodsRunInOutage
  // The promises to bystanders.
  case equityCountsForEachCoin, matchingLegsLeftOpen, fundsKeepRecoveries
  case waitingWithdrawalEscapes, graceDelaysCure, raiseLimitsOffer, pendingSmileTraded, withdrawableIgnoresAllowance
  // The outcomes of whole runs.
  case smileShapesIgnored, smileNoticeSkipped, gapSlackWithoutFee, feeCountsAsGapDebt, noRoomToCloseOneSide
  case lostHedgeUnrepaired, repairTradesDoubtedOptions, basisUnbounded, closingOnUnusablePrice
  // Perpetuals.
  case fundingIgnoresOutage, premiumCountsWithdrawnOrder, premiumCountsUncoveredOrder, premiumUnlimited
  case premiumIgnoresGapAllowance, premiumIgnoresOwnersActions, premiumPassesBlockedBook
  case watchIgnoresFunding, settlementForgetsFunding, fullCollateralHoldsPerpetual
  // Exits and amendments.
  case restingOrdersBlockExit, unfilledStopVanishes, amendedTotalIgnoresFills
  case exitOutlivesPosition, targetChasesMark, attemptCancelsPartner, triggeredOrderRestsThroughMark
  case anyKeyRenewsLease, leaseTakesStop, reducingComboIgnoresLegs
  // Carried surfaces.
  case surfaceNotCarried, doubtedSurfaceCarried, carriedSurfaceNeedsNoReserve, carriedSurfaceNeverOverdue
  case carriedOptionTornUpEarly
  // Raised margin, and the bands of options.
  case raiseAwaitsNotice, raiseCreditsOrderPrice, raiseHindersLiquidation, optionBandReachesZero
  // A large house.
  case watchIgnoresTrades, watchIgnoresOptions, sweepSkipsAccount, touchLeavesPayoff
  case watchKeepsCallOpen, reviewsIgnoreCover, reviewsStarve, reviewsIgnoreChanges, stopAwaitsReview
  case lateWarningCountsAtOnce, fundIgnoresWaitingReviews, senderCalledAtOnce, waitingAccountIsVictim
  case turnWithoutSaleIsFree, tradersStarvePools
  // Gateways and stored runs.
  case gatewayAllowanceIgnored, gatewaySignatureTrusted, runMisplacesHash, runPrunedEarly
  // Surface repair.
  case repairedSurfaceUnchecked, surfaceFrozenInCrash
  // Outage add-on.
  case addOnInMaintenance, addOnUnpaced, addOnRisesUnderStress, addOnBlocksHedges, addOnWithdrawable
  case backdatedRoundSplitsGap
  // Protocol versions.
  case prematureActionAccepted, headerVersionUnchecked
  // Liveness and block time.
  case voidBlockNotFinalized, lateVotersCounted, backdatedFallbackAtOnce
  case pricesAwaitEveryValidator
  case attestBeforeSync, certificateNotRelayed, unfinalBlockAwaitsHeartbeat
  // Bounds and answers to clients.
  case blockSizeUnchecked, resealedTransactionRefused
  // Probes.
  case probeReachesEngine
  // State sync.
  case renumberedCommitteeUnknown, stalledChainNotCut
  // Joining.
  case invitedBlockNotCompared, unconfirmedLedgerUnmarked, groupKeyVouchesAlone, syncTrustsRetiredKey
  // Pacing, and passing over slow leaders.
  case leaderWaitsOutInterval, leaderIgnoresBundles, leaderAwaitsBundles
  case minorityPassesOverLeader
  // Link reports.
  case fasterLinkReportBelieved
  // Share repair.
  case repairedShareUnchecked
  // Epochs and key succession.
  case successionWithoutQuorum, epochIgnoresTime
  case leaverKeepsGroupKey, exposedKeyKept, successionEntryUnchecked, handoverAwaitsNoCertificate
  // Validator changes, healing and attestation keys.
  case newcomerNotAwaited, hastyResharingCounts, handoverDuringLock, failingChangeGoesFirst, changeSilencesValidators
  case unfitMemberProves, refusalUnsigned, stayerLeftOutAtOnce, replayedKeyEndsDoubt, successorsUnrepaired
  case restartCountsAsDeath
  case healingIgnoresOperators, healingIgnoresLikeness, attestationKeyCountsTwice, attestationKeyReverses
  // Sealed orders.
  case bundleReleasedOnNotarization, sealLabelUnbound, pricesBeforeBatch, batchAtOpeningTime
  case bundleUnchecked, abandonedWithoutDenials, sealFeeNotRefunded, queuedCopyAnswered
  // Committee keys.
  case committeeKeyOutlivesMembers
  // Elections.
  case coinShareBeforeReady, nullifyOnFewMissing, losingCandidatesCounted
  case electionNeverPreferred, electionAwaitedAlone, backdatedCandidateAccepted, coinShareUnchecked
  case candidateVoteAfterBlockVote, noReservedViews, candidateForgottenOnRestart
  // Margin between scenarios.
  case floorIgnoresDecay, floorIgnoresOrders, floorIgnoresBasis, longOptionsUncapped, marginNoticeSkipped
  case sheetIgnoresStrikes
  // Swaps.
  case swapRefundedEarly, swapPreimageUnchecked
  // Links.
  case peerCertificateUnchecked, peerPathUnchecked, peerSuccessionUnchecked, peerConflictIgnored
  case packetRepeatable, packetLinkUnchecked, packetDeadlineIgnored, arrivalUnaccepted
  case answerNumberUnchecked, linkAllowanceIgnored
  // Shards.
  case shardAcceptsObservations, homeMessageRepeatable, claimUnderPostedRoot, claimRepeatable
  case checkpointWithoutQuorum, postedWithoutQuorum, acceptedBeforeWindow, acceptedWhileChallenged
  case verdictWithoutQuorum, signersNotSlashed, doubleCheckpointUnpunished, shardHaltIgnored
  case replaySkipsSignatures, replaySkipsRoot, exitIgnoresShortfall, exitFundRanksEqually
  // Range proofs.
  case rangeCommitmentsUnbound, rangePolynomialUnchecked, rangeInnerProductUnchecked, rangeWeightsEqual
  case rangeScalarNoncanonical, rangeIdentityAccepted
  // The statement of a private book.
  case bookLotsUnproven, bookScenarioSkipped, bookCashTotalUnchecked, bookLotTotalUnchecked, bookLastSeatSkipped
  case bookStatementUnbound
  // Private books.
  case seatSignatureUnchecked, seatTermUnchecked, seatSequenceUnchecked, seatDeadlineUnchecked, seatWithdrawalFalls
  case bookVerdictIgnored, bookSheetAgeUnchecked, bookForwardUnchecked, bookStalePricesAccepted
  case bookPoolMarginUnchecked, bookShareUncovered, bookQueueUnspaced, bookForeignSeriesAccepted, bookMemberUnchecked
  case seatOpeningUnchecked, openingLeavesShareUncovered, openingKeepsBatch, bookPayoffIgnored
  // Closure of a private book.
  case bookSilenceIgnored, bookNoticeIgnored, bookThinShareIgnored, bookLiquidationIgnored
  case claimPaidTwice, unopenedSeatsUnreserved, poolTornUpEarly, poolSaleUnbounded
  // Where systems meet.
  case withdrawalIgnoresHeaderTime, dutyNeedsPrices, doubtCountsAsAge, outageGraceIgnored, shardKeepsOwnHistory
  case missedCommitteeRefused, clockJumpFollowed, expiryInGapSettlesAtOnce, periodCountsBlocksOnly
  case portWorkUncharged, blockedBookClockRuns
  // Custody and delegated keys.
  case delayedWithdrawalPaid, signedAccountReversed, revokedKeyKeepsStops
  case correctionRepeatable, correctionTakesMargin, largeDepositCreditedAtOnce
  // Resumption.
  case resumedPayoutNotHeld, lostPayoutRepeatable, resumedNumbersRepeat, holdLetsCashMove, holdLetsHouseLiquidate
  case unpaidDebitForgiven, heldWithdrawalPaysDebtor
  // Proofs of the past.
  case historyRootUnchecked
  // Backups.
  case backupVouchesForItself, backupSignerUnchecked
  // Repair.
  case repairTrustsOnePeer
  // Risk controls.
  case measureRenewed, auctionEndsInHalt, takeoverInHalt, shardIgnoresHalt, doubtMeasureIgnored, doubtOutlastsLimit
  // Market governance.
  case noticeSkipped, formerRoleKeyAccepted, payoutIgnoresCover, shardKeepsOwnTerms, keyOutlivesExpiry
  case identityKeyKeepsVote, identityKeyReplacesOperator
  // Upgrades and open votes.
  case upgradeIgnoresTime, upgradeIgnoresReadiness, openVoteNeverLapses, withdrawnApprovalCounts
  case keyGenerationCountsBlocksOnly
  // A peer's retired keys and validators.
  case peerSuccessionUncertified, retiredPeerKeyTrusted, retiredPeerCommitteeKept, unprovenLinkTakesNewKey
  // Beyond the bounds of the checkers' excuses.
  case parcelNeedsMainAccount, haltPenaltyIgnoresRekey, haltTakesWholeBond, haltPeriodHalved, claimDrainsAllowance
  case doubtEntersSettlement, futureCandidateAccepted, callBackdated

  #if MUTANTS
    /// The one bug that is there; set while nothing runs, by the one test that runs.
    nonisolated(unsafe) public static var active: Mutant?

    @inlinable public static func has(_ mutant: Mutant) -> Bool { active == mutant }
  #else
    @inlinable @inline(__always) public static func has(_ mutant: Mutant) -> Bool { false }
  #endif
}
