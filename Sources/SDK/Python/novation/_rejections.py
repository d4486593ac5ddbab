"""The rejection codes of docs/spec/market/clearing/rejection-codes.md. A proof holds only their numbers."""

# Runs of consecutive numbers, by the first.
_RUNS: dict[int, str] = {
    0: "malformed badSignature wrongChain notAuthorized expired nonceOutOfWindow nonceUsed duplicateClientId "
    "unknownAccount unknownInstrument unknownOrder instrumentNotOpen stalePrice noMark badPrice badQuantity "
    "tooLarge limitReached wouldCross cannotFill insufficientMargin notReducing badAmount duplicateReference "
    "alreadyListed badTerms badRound badObservation mixedActions allOrNothing marginCall selfTrade "
    "unknownWithdrawal badTime notInLiquidation fundLocked protected outsideBand unknownKey unknownValidator "
    "validatorConflict tooFewValidators unknownChange changeClosed fixedValidators badUpgrade",
    50: "badTrigger wouldTrigger linkedOrder badDisplay",
    60: "notAccepted alreadyOpen",
    70: "badEvidence lateEvidence punishedBefore jailed bondLocked",
    80: "unknownStandby standbyRests standbyDecided badReport",
    90: "notFlat noCombos noPerpetuals",
    100: "degradedSurface",
    110: "unknownSource outOfTurn dailyLimit notDue",
    120: "bookFull tooSmall sameAccount notHeld",
    130: "badSeal sealKeyChanged sealQueueFull sealingUnavailable",
    140: "badProof wrongPeer alreadyRelayed outOfSequence alreadyExists alreadyVoted alreadyDecided tooEarly "
    "overAllowance unknownLock badPreimage unknownLink linkNotReady linkStopped linkFull unknownPacket "
    "packetExpired stalePin badSuccession unknownShard shardClosed shardFull notOnShard notBonded "
    "unknownCheckpoint badCheckpoint nothingToClaim",
    170: "unknownBook bookClosed bookOpen unknownSeat batchPending noSheet sheetTooOld batchTooLarge "
    "malformedBatch batchVoided wrongTerm staleSeatState seatStateExpired withdrawalReduced badSeatSignature "
    "wrongTotals badRangeProof forwardMoved foreignSeries shareUncovered badOpening",
}

REJECTION_CODES: dict[int, str] = {
    number: name for first, names in _RUNS.items() for number, name in enumerate(names.split(), first)
}
