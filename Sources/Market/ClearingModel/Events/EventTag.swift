// The registry of events: the first byte of each, and the protocol version that introduced it.
//
// `tag` and encoding switch over `EventKind`, and `since` and decoding over `EventTag`. None has a default, so an event that
// lacks any of them does not compile.

public import Primitives

/// A raw value is never changed, and never used for another event.
public enum EventTag: UInt8, CaseIterable, Sendable {
  case accountOpened = 0
  case deposit = 1
  case withdrawalRequested = 2
  case withdrawalClosed = 3
  case transfer = 4
  case listed = 5
  case stateChanged = 6
  case trade = 7
  case book = 8
  case orderCancelled = 9
  case price = 10
  case expirySettled = 11
  case settled = 12
  case marginCall = 13
  case marginRestored = 14
  case liquidation = 15
  case liquidationEnded = 16
  case positionMoved = 17
  case waterfall = 18
  case fundShare = 19
  case claimPaid = 20
  case quotesProtected = 21
  case leaseEnded = 22
  case auctionCalled = 23
  case auctionEnded = 24
  case comboCreated = 25
  case comboRetired = 26
  case comboTrade = 27
  case negotiatedTrade = 28
  case triggerFired = 30
  case triggerRejected = 31
  case triggerCancelled = 32
  case triggerRetrying = 61
  case triggerChanged = 70
  case subAccountOpened = 37
  case positionsTransferred = 38
  case gainPaid = 39
  case bond = 44
  case offence = 45
  case outageAddOn = 46
  case sealQueued = 47
  case sealClosed = 48
  case sealOpened = 49
  case sealAbandoned = 50
  case sealResolved = 51
  case interchain = 52
  case privateBook = 53
  case marketChange = 54
  case settlementSpread = 55
  case validatorChange = 56
  case measure = 60
  case depositWaiting = 73
  case funding = 74

  /// The engine must not emit the event under an earlier version: events are hashed into the state root.
  public var since: ProtocolVersion {
    switch self {
    case .accountOpened, .deposit, .withdrawalRequested, .withdrawalClosed, .transfer, .listed, .stateChanged, .trade,
      .book, .orderCancelled, .price, .expirySettled, .settled, .marginCall, .marginRestored, .liquidation,
      .liquidationEnded, .positionMoved, .waterfall, .fundShare, .claimPaid, .quotesProtected, .leaseEnded,
      .auctionCalled, .auctionEnded, .comboCreated, .comboRetired, .comboTrade, .negotiatedTrade, .triggerFired,
      .triggerRejected, .triggerCancelled, .subAccountOpened, .positionsTransferred, .gainPaid, .bond, .offence:
      1
    case .outageAddOn, .sealQueued, .sealClosed, .sealOpened, .sealAbandoned, .sealResolved, .interchain, .privateBook:
      2
    case .marketChange: 3
    case .settlementSpread, .measure: 4
    case .validatorChange: 5
    case .triggerRetrying: 6
    case .triggerChanged: 7
    case .depositWaiting, .funding: 7
    }
  }
}

extension EventKind {
  public var tag: EventTag {
    switch self {
    case .accountOpened: .accountOpened
    case .deposit: .deposit
    case .depositWaiting: .depositWaiting
    case .withdrawalRequested: .withdrawalRequested
    case .withdrawalClosed: .withdrawalClosed
    case .transfer: .transfer
    case .listed: .listed
    case .stateChanged: .stateChanged
    case .trade: .trade
    case .book: .book
    case .orderCancelled: .orderCancelled
    case .price: .price
    case .funding: .funding
    case .expirySettled: .expirySettled
    case .settled: .settled
    case .marginCall: .marginCall
    case .marginRestored: .marginRestored
    case .liquidation: .liquidation
    case .liquidationEnded: .liquidationEnded
    case .positionMoved: .positionMoved
    case .waterfall: .waterfall
    case .fundShare: .fundShare
    case .claimPaid: .claimPaid
    case .quotesProtected: .quotesProtected
    case .leaseEnded: .leaseEnded
    case .auctionCalled: .auctionCalled
    case .auctionEnded: .auctionEnded
    case .comboCreated: .comboCreated
    case .comboRetired: .comboRetired
    case .comboTrade: .comboTrade
    case .negotiatedTrade: .negotiatedTrade
    case .triggerFired: .triggerFired
    case .triggerRejected: .triggerRejected
    case .triggerCancelled: .triggerCancelled
    case .triggerRetrying: .triggerRetrying
    case .triggerChanged: .triggerChanged
    case .subAccountOpened: .subAccountOpened
    case .positionsTransferred: .positionsTransferred
    case .gainPaid: .gainPaid
    case .bond: .bond
    case .offence: .offence
    case .outageAddOn: .outageAddOn
    case .sealQueued: .sealQueued
    case .sealClosed: .sealClosed
    case .sealOpened: .sealOpened
    case .sealAbandoned: .sealAbandoned
    case .sealResolved: .sealResolved
    case .interchain: .interchain
    case .privateBook: .privateBook
    case .marketChange: .marketChange
    case .measure: .measure
    case .validatorChange: .validatorChange
    case .settlementSpread: .settlementSpread
    }
  }
}
