// The inputs that the engine gives to governance.

public import Primitives

/// What governance needs to know about the open block and the network.
public struct GovernanceContext: Sendable {
  let height: Height
  /// The block's own time, which also advances in a waiting block (SEAL-8).
  let time: Timestamp
  /// PERIOD-2: since the last block that did not wait.
  let outage: Timestamp
  /// V8: false on a network without a group key.
  let canChangeValidators: Bool
  private let custodian: PublicKey
  private let listingAuthority: PublicKey
  private let riskManager: PublicKey?
  /// The counter is part of one of the engine's records, so the engine stores it after each call that may advance it.
  public private(set) var nextChange: ChangeID

  public init(
    height: Height, time: Timestamp, outage: Timestamp, canChangeValidators: Bool, custodian: PublicKey,
    listingAuthority: PublicKey, riskManager: PublicKey?,
    nextChange: ChangeID
  ) {
    self.height = height
    self.time = time
    self.outage = outage
    self.canChangeValidators = canChangeValidators
    self.custodian = custodian
    self.listingAuthority = listingAuthority
    self.riskManager = riskManager
    self.nextChange = nextChange
  }

  /// Whether the key has another role and so cannot become a validator's.
  func isReserved(_ key: PublicKey) -> Bool {
    key == custodian || key == listingAuthority || key == riskManager || AccountID(key).isReserved
  }

  mutating func takeChangeID() -> ChangeID {
    defer { nextChange &+= 1 }
    return nextChange
  }
}

/// The signer of an action and the account that it acts for.
public struct ActionSender: Sendable {
  let key: PublicKey
  let account: AccountID

  public init(key: PublicKey, account: AccountID) {
    self.key = key
    self.account = account
  }

  /// False for a delegate and for a sub-account.
  public var isOwner: Bool { account == AccountID(key) }
}
