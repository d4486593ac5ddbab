// Rule 9: why a command was refused, by a stable code for programs and a sentence for people.

public import Primitives
public import Wire

public enum RejectionCode: UInt8, Sendable, CaseIterable, WireByte {
  case malformed = 0
  case badSignature = 1
  case wrongChain = 2
  case notAuthorized = 3
  case expired = 4
  case nonceOutOfWindow = 5
  case nonceUsed = 6
  case duplicateClientId = 7
  case unknownAccount = 8
  case unknownInstrument = 9
  case unknownOrder = 10
  case instrumentNotOpen = 11
  case stalePrice = 12
  case noMark = 13
  case badPrice = 14
  case badQuantity = 15
  case tooLarge = 16
  case limitReached = 17
  case wouldCross = 18
  case cannotFill = 19
  case insufficientMargin = 20
  case notReducing = 21
  case badAmount = 22
  case duplicateReference = 23
  case alreadyListed = 24
  case badTerms = 25
  case badRound = 26
  case badObservation = 27
  case mixedActions = 28
  case allOrNothing = 29
  case marginCall = 30
  case selfTrade = 31
  case unknownWithdrawal = 32
  case badTime = 33
  case notInLiquidation = 34
  case fundLocked = 35
  case protected = 36
  case outsideBand = 37
  case unknownKey = 38
  case unknownValidator = 39
  case validatorConflict = 40
  case tooFewValidators = 41
  case unknownChange = 42
  case changeClosed = 43
  case fixedValidators = 44
  case badUpgrade = 45
  case unknownStandby = 80
  case standbyRests = 81
  case standbyDecided = 82
  case badReport = 83
  case badTrigger = 50
  case wouldTrigger = 51
  case linkedOrder = 52
  case badDisplay = 53
  case badEvidence = 70
  case lateEvidence = 71
  case punishedBefore = 72
  case jailed = 73
  case bondLocked = 74
  case notAccepted = 60
  case alreadyOpen = 61
  case notFlat = 90
  case noCombos = 91
  case degradedSurface = 100
  case unknownSource = 110
  case outOfTurn = 111
  case dailyLimit = 112
  case notDue = 113
  case bookFull = 120
  case tooSmall = 121
  case sameAccount = 122
  case notHeld = 123
  case badSeal = 130
  case sealKeyChanged = 131
  case sealQueueFull = 132
  case sealingUnavailable = 133
  case badProof = 140
  case wrongPeer = 141
  case alreadyRelayed = 142
  case outOfSequence = 143
  case alreadyExists = 144
  case alreadyVoted = 145
  case alreadyDecided = 146
  case tooEarly = 147
  case overAllowance = 148
  case unknownLock = 149
  case badPreimage = 150
  case unknownLink = 151
  case linkNotReady = 152
  case linkStopped = 153
  case linkFull = 154
  case unknownPacket = 155
  case packetExpired = 156
  case stalePin = 157
  case badSuccession = 158
  case unknownShard = 159
  case shardClosed = 160
  case shardFull = 161
  case notOnShard = 162
  case notBonded = 163
  case unknownCheckpoint = 164
  case badCheckpoint = 165
  case nothingToClaim = 166
  case unknownBook = 170
  case bookClosed = 171
  case bookOpen = 172
  case unknownSeat = 173
  case batchPending = 174
  case noSheet = 175
  case sheetTooOld = 176
  case batchTooLarge = 177
  case malformedBatch = 178
  case batchVoided = 179
  case wrongTerm = 180
  case staleSeatState = 181
  case seatStateExpired = 182
  case withdrawalReduced = 183
  case badSeatSignature = 184
  case wrongTotals = 185
  case badRangeProof = 186
  case forwardMoved = 187
  case foreignSeries = 188
  case shareUncovered = 189
  case badOpening = 190
  // Codes that no release has follow here, whatever their numbers.
  case noPerpetuals = 92

  /// The stable name in receipts and API answers.
  public var name: String { String(describing: self) }

  public var message: String {
    switch self {
    case .malformed: "The transaction is malformed."
    case .badSignature: "The signature is invalid."
    case .wrongChain: "The transaction was signed for another chain."
    case .notAuthorized: "The signer is not authorised to perform this action."
    case .expired: "The transaction has expired."
    case .nonceOutOfWindow: "The nonce's timestamp is more than 180 seconds before or 30 seconds after the block time."
    case .nonceUsed: "The nonce has already been used by this or another transaction."
    case .duplicateClientId: "The client ID has already been used."
    case .unknownAccount: "The account does not exist; its first deposit creates it."
    case .unknownInstrument: "The instrument does not exist."
    case .unknownOrder: "The account has no such open order."
    case .instrumentNotOpen: "The instrument does not accept this action in its current state."
    case .stalePrice: "The latest oracle price is too old or too uncertain for actions that increase risk."
    case .noMark: "There is no mark price yet."
    case .badPrice: "The price must be a positive multiple of the tick size, at most 1,000,000 USD."
    case .badQuantity: "The quantity must be a positive multiple of the lot size, at most 100,000 contracts."
    case .tooLarge: "A size limit would be exceeded, such as 1,000,000 contracts of positions and orders per account."
    case .limitReached: "A capacity limit has been reached, such as the number of open orders or withdrawals."
    case .wouldCross: "The post-only order would have taken liquidity."
    case .cannotFill: "There is not enough liquidity at the order's price."
    case .insufficientMargin: "Equity would be below the initial margin."
    case .notReducing: "The order must only reduce a position, but would open or increase one."
    case .badAmount: "The amount is not positive, or exceeds the available balance or the limit."
    case .duplicateReference: "A deposit with this reference has already been credited."
    case .alreadyListed: "The instrument is already listed."
    case .badTerms: "The action's parameters are invalid or out of range."
    case .badRound: "The oracle round is not newer than the last one, or is too far from the current round."
    case .badObservation: "The observation contains an invalid price, volatility or expiry."
    case .mixedActions:
      "Observations, measures, sealed envelopes, and swap, link, shard and book actions cannot share a transaction with others."
    case .allOrNothing: "This action was rolled back because another action in the transaction was rejected."
    case .marginCall: "The account is in a margin call: only reducing orders are accepted."
    case .selfTrade: "Self-trade prevention: the order would have matched another order of the same account."
    case .unknownWithdrawal: "There is no such open withdrawal."
    case .badTime: "The expiry time or height has passed or is out of range."
    case .notInLiquidation: "The account is not in a liquidation auction."
    case .protected: "Market-maker protection has frozen the account's quotes; set the limits again or wait."
    case .outsideBand: "The price is outside the price band around the mark."
    case .unknownKey: "The account has not delegated to this key."
    case .unknownValidator: "The validator does not exist, or a pending change removes it."
    case .validatorConflict:
      "A validator or pending change already has this key, name or address, or affects the same validator."
    case .tooFewValidators: "A network needs at least four validators."
    case .unknownChange: "There is no such pending validator change."
    case .changeClosed: "You have already approved the change, or key resharing for it has started."
    case .fixedValidators: "The validator set of a network without a group key cannot change."
    case .badUpgrade: "An upgrade must name the next protocol version and a future block height."
    case .badTrigger: "The trigger price or order is invalid, or the linked orders are incompatible."
    case .wouldTrigger: "The order would trigger immediately."
    case .linkedOrder: "An order with linked triggers can only be reduced, or cancelled and placed again."
    case .badDisplay:
      "An iceberg must be a resting non-combo order that displays whole lots and at least 1 % of its size."
    case .badEvidence:
      "The evidence proves no offence by this committee's keys, or shares a transaction with other actions."
    case .lateEvidence: "The evidence window for this committee has ended."
    case .punishedBefore: "This offence has already been slashed."
    case .jailed: "The key is jailed for misbehaviour and cannot be a validator."
    case .bondLocked: "The bond is locked while its key is a current, incoming or recent validator's."
    case .fundLocked: "The default fund contribution cannot be withdrawn yet."
    case .unknownStandby: "No standby validator has this key."
    case .standbyRests: "The validator's standby cooldown has not ended."
    case .standbyDecided: "You have already submitted this standby action, or it has been decided."
    case .badReport: "The health report is for another committee, or does not list other validators in order."
    case .notAccepted: "The recipient has not authorised exactly this transfer, or the authorisation has expired."
    case .alreadyOpen: "The sub-account is already open."
    case .notFlat: "The account has positions, open orders or debts."
    case .noCombos: "A fully collateralised account can trade combos only through RFQ."
    case .noPerpetuals: "Fully collateralised accounts, links, shards and private books cannot hold a perpetual."
    case .degradedSurface:
      "The volatility surface of this expiry is degraded: equity must exceed the initial margin by 25 %."
    case .unknownSource: "The funding source does not exist, or the deposit number is invalid."
    case .outOfTurn: "Earlier deposits from this source must be attested first."
    case .dailyLimit: "The withdrawal exceeds the owner's or the network's daily limit."
    case .bookFull: "The order book is full of better-priced or larger orders."
    case .tooSmall: "The amount is below the network's minimum withdrawal."
    case .sameAccount: "The sender and the recipient are the same account."
    case .notHeld: "The clearing house cannot pay this amount until other accounts' debts are settled."
    case .notDue: "The withdrawal's state does not allow this: it is not yet authorised, or it can still be paid."
    case .badSeal: "The sealed envelope has an invalid size or proof, or its body is not a list of orders and cancels."
    case .sealKeyChanged: "The envelope was sealed to a key that is no longer in use; seal it again."
    case .sealQueueFull: "The queue of sealed orders is full, or the owner already has 16 envelopes in it."
    case .sealingUnavailable: "Sealed orders are turned off, or the validators have no usable sealing key."
    case .badProof: "The certificate or a path to its state root is invalid, or a needed record is missing."
    case .wrongPeer: "The proof or request belongs to another network, key, link or shard."
    case .alreadyRelayed: "Everything in this delivery has been relayed already."
    case .outOfSequence: "An earlier packet, message or checkpoint must come first."
    case .alreadyExists: "This lock, link, shard, private book, seat or notice already exists."
    case .alreadyVoted: "This key has already signed, attested or approved the same thing."
    case .alreadyDecided: "The outcome has already been decided."
    case .tooEarly: "The time for this action has not come yet."
    case .overAllowance: "The amount exceeds what is left of the daily allowance."
    case .unknownLock: "There is no such open swap lock."
    case .badPreimage: "The secret's SHA-256 hash is not the lock's."
    case .unknownLink: "The link does not exist."
    case .linkNotReady: "The peer's side of the link has not been proven yet, or its answers are overdue."
    case .linkStopped: "The link has stopped, and carries no more packets."
    case .linkFull: "The link has too many unsettled packets, or its fee exceeds the limit that was signed."
    case .unknownPacket: "There is no such unsettled packet or uncollected parcel."
    case .packetExpired: "The packet arrived after its deadline."
    case .stalePin: "The last proof of the peer's validators is more than a day old."
    case .badSuccession: "The peer's pinned validators did not sign this replacement of its key."
    case .unknownShard: "The shard does not exist."
    case .shardClosed: "The shard has closed."
    case .shardFull: "The shard or its message queue is at its size limit."
    case .notOnShard: "This action is not available on a shard, which gets its prices and money from its anchor."
    case .notBonded: "The key is not a bonded member of the shard's committee."
    case .unknownCheckpoint: "There is no such checkpoint in the state that this action needs."
    case .badCheckpoint: "The checkpoint does not follow its predecessor, or a field is out of range."
    case .nothingToClaim: "The owner has already been paid everything that this claim proves."
    case .unknownBook: "The private book does not exist."
    case .bookClosed: "The private book has closed; only claims remain."
    case .bookOpen: "The private book has not closed, so its seats cannot be claimed."
    case .unknownSeat: "The private book has no such seat, or the seat has already been opened."
    case .batchPending: "The private book has a batch in the queue; wait until it falls due."
    case .noSheet: "The private book has no sheet with this number."
    case .sheetTooOld: "The sheet is older than the private book's terms allow."
    case .batchTooLarge: "The batch is larger than any valid batch of this private book."
    case .malformedBatch: "The batch does not decode, or does not fit the private book's seats and series."
    case .batchVoided: "An opened seat, an expiry, a closure or a resumed chain voided the batch."
    case .wrongTerm: "A seat's state was signed for another term or other series."
    case .staleSeatState: "A seat's state does not have a higher sequence number than the committed one."
    case .seatStateExpired: "The deadline of a seat's state passed before the batch was queued."
    case .withdrawalReduced: "A seat's cumulative withdrawals have fallen, or exceed the limit."
    case .badSeatSignature: "A changed seat lacks its client's signature."
    case .wrongTotals: "The batch's totals are not the sums of the seats' commitments."
    case .badRangeProof: "The range proofs do not show that every seat covers its margin."
    case .forwardMoved: "The forward has moved by more than a quarter of the price range since the sheet."
    case .foreignSeries: "A pool holds only the series of its private book's term."
    case .shareUncovered: "The member's share of the pool would not cover its margin."
    case .badOpening: "The opening does not match the seat's commitments."
    }
  }
}

/// A refusal, as the inner functions throw it.
public struct Rejection: Error, Hashable, Sendable {
  public var code: RejectionCode
  public let note: RuleNote

  /// Name the rule where several rules have the code.
  @inlinable public init(_ code: RejectionCode, by rule: BindingRule? = nil, deposit: Amount? = nil) {
    self.code = code
    note = RuleNote(rule, deposit: deposit)
  }

  public var rule: BindingRule? { note.rule }
  public var deposit: Amount? { note.deposit }
}
