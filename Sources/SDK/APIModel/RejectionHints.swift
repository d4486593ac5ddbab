// What a trader can do about a refusal, where that is not plain from its reason.

public import ClearingModel

extension RejectionCode {
  /// ANSWER-3: how a block rejects a copy of a transaction that has executed.
  public static let ofCopies: [RejectionCode] = [.nonceUsed, .nonceOutOfWindow, .expired]

  /// Empty where nothing helps but another command.
  public var hint: String {
    switch self {
    case .insufficientMargin, .marginCall:
      "Deposit funds, cancel orders or reduce positions; `novation query margin NAME` shows the requirement. Beyond the gap allowance (`novation risk stress`), equity must cover a move of a third."
    case .badPrice, .badQuantity: "`novation query instrument NAME` shows the tick size, lot size and state."
    case .instrumentNotOpen:
      "Orders can always be cancelled. `novation query instrument NAME` shows the state, and any measure with its reason and end."
    case .unknownInstrument: "`novation query instrument` lists the instruments."
    case .alreadyListed: "Use the existing one; `novation query instrument` and `novation combo list` show the names."
    case .outsideBand:
      "Move the price closer to the mark (`novation query instrument NAME`), or wait for the next price update."
    case .unknownOrder:
      "`novation order list NAME` shows the open orders. A filled order appears in its transaction's receipt."
    case .stalePrice:
      "Orders can always be cancelled, but reducing orders also stop after 10 s without a price. `novation status` shows whether the market is halted, and why."
    case .noMark: "Wait for the instrument's first price; `novation status` shows whether the validators are fed."
    case .degradedSurface: "Wait for the next price update; orders that reduce a position are still accepted."
    case .tooLarge: "Reduce the size. For a delegated key, the delegation's notional limit also applies."
    case .notAuthorized:
      "Sign with the account's own key or a delegated key. Open a sub-account with `novation account sub open` before using it."
    case .duplicateClientId: "Nothing was executed twice. Use a new client ID for a new request."
    case .nonceUsed, .expired, .nonceOutOfWindow:
      "Check this machine's clock and sign again. A firm quote can be used once, before it expires."
    case .notReducing:
      "`novation query position NAME` shows the position; open orders that would close it also count. `novation status` shows whether the underlying is reduce-only."
    case .wouldCross: "Use a price that does not cross the book, or omit --post-only."
    case .cannotFill: "Reduce the quantity or change the price; `novation book NAME` shows the liquidity."
    case .protected: "`novation query account NAME` shows the limits, their usage and when the freeze ends."
    case .limitReached: "See 'Limits' in docs/spec/market/clearing/parameters.md."
    case .dailyLimit: "Withdraw the remainder after midnight UTC; `novation query parameters` shows the limits."
    case .badTime: "Give a future time or height within the allowed range; `novation status` shows the current ones."
    case .badAmount: "`novation query account NAME` shows the balance, which excludes bonds and pending withdrawals."
    case .unknownAccount: "Deposit to the account first, or open a sub-account with `novation account sub open`."
    case .wouldTrigger:
      "A sell stop must be below the current price and a sell take-profit above it; for a buy, the reverse."
    case .wrongChain: "Sign it again for the chain that `novation status` shows."
    case .unknownKey:
      "`novation query account NAME` lists the delegated keys, and `novation order cancel --all` cancels all orders."
    case .unknownWithdrawal, .notDue: "`novation query withdrawal` lists the open withdrawals and their payout windows."
    case .notInLiquidation: "`novation query liquidations` lists the accounts in liquidation and their stages."
    case .notAccepted: "The recipient must run `novation account accept` with the same positions and amount."
    case .notFlat: "Cancel the orders and close the positions first, or use a new sub-account."
    case .noCombos: "Use `novation rfq`, or trade from an account with portfolio margin."
    case .noPerpetuals: "Use a dated future, or hold the perpetual in an account with portfolio margin."
    case .selfTrade: "Cancel the resting order first, or choose another --self-trade mode."
    case .bookFull: "Improve the price or increase the size."
    case .unknownSource, .tooSmall:
      "`novation query parameters` or the genesis file has the sources and the withdrawal limits."
    case .unknownValidator, .validatorConflict, .unknownChange, .changeClosed, .unknownStandby, .standbyRests,
      .standbyDecided:
      "`novation validator status` lists the validators, standbys and pending changes."
    case .tooFewValidators: "Add a validator before removing this one."
    case .badSeal: "Seal it with `--sealed`, or compare the envelope with docs/spec/protocol/sealing.md."
    case .sealKeyChanged: "Seal it again with the same client ID; `novation query sealing` shows the present key."
    case .sealQueueFull: "Seal it again after the next batch, or put several orders into one envelope."
    case .sealingUnavailable: "`novation query sealing` shows whether sealing is enabled and has a key."
    case .badProof, .wrongPeer: "Fetch the records again from a node of the network that the link or shard names."
    case .alreadyRelayed: "Nothing is lost: another relayer was first."
    case .outOfSequence: "Deliver the earlier ones first; `novation link relay` keeps the order."
    case .tooEarly:
      "Try again later. A resumed chain opens with `novation reconcile finish`, but an account that it left in debt can only deposit, or close with --reduce-only --time-in-force ioc within 1 % of the mark; see `novation status`."
    case .overAllowance: "Send less, or wait: the allowance refills evenly over a day."
    case .unknownLock: "The lock may have been claimed or refunded; `novation export interchain` shows which."
    case .badPreimage: "Give the 32-byte secret, not its hash."
    case .unknownLink, .unknownPacket, .linkStopped: "`novation link list` shows the links, their states and packets."
    case .linkNotReady, .stalePin: "Run `novation link relay` between the two networks, then try again."
    case .linkFull: "Wait until a relayer has settled earlier packets, which also lowers the fee."
    case .badSuccession: "Relay the peer's replacements of its key in order, oldest first."
    case .unknownShard, .unknownCheckpoint, .notBonded, .badCheckpoint, .nothingToClaim:
      "`novation shard status` shows the shards, their bonds and their checkpoints."
    case .shardClosed: "Once its accounts are valued, `novation shard exit` pays each owner."
    case .shardFull: "Try again after the shard's next accepted checkpoint, or cancel orders that are not needed."
    case .notOnShard: "Send it to the anchor; `novation shard` moves money between the two."
    case .unknownBook: "`novation query private-book` lists the books."
    case .unknownSeat, .bookOpen: "`novation query private-book BOOK` shows the book's state and its seats."
    case .bookClosed: "Each client gets its money with `novation private claim`."
    case .batchPending: "Wait until the batch is due; `novation query private-book BOOK` shows when."
    case .noSheet, .sheetTooOld, .batchVoided, .forwardMoved:
      "Run `novation private prove` again, which takes a new sheet. The signed trades are kept."
    case .wrongTerm, .staleSeatState, .seatStateExpired, .withdrawalReduced, .badSeatSignature:
      "The client must sign a new offer; `novation private prove --without SEAT` leaves its last one out."
    case .wrongTotals, .badRangeProof, .malformedBatch, .batchTooLarge:
      "Check that the member's wallet has the latest openings of every seat, and prove the batch again."
    case .foreignSeries: "`novation query private-book BOOK` lists the series of the term."
    case .shareUncovered:
      "Add the member's cash with `novation private fund`, or reduce its risk with `novation private hedge`."
    case .badOpening: "Use the wallet that holds the seat's committed state; `novation private check` compares the two."
    default: ""
    }
  }
}
