// The answer of the vault's function `report`: all that it says about itself at one block. Sources/SDK/Contract/Vault.vy
// defines the fields and their order.

public import Ethereum
public import Primitives

public struct VaultReport: Equatable, Sendable {
  /// The network whose proofs a vault accepts.
  public struct Network: Equatable, Sendable {
    public var chain: Digest
    public var groupKey: PublicKey
  }

  /// What the guardian has announced.
  public struct Announcement: Equatable, Sendable {
    public var network: Network
    public var dailyLimit: Amount
    public var successor: EthereumAddress?
    /// From when it may be enacted.
    public var due: Timestamp
  }

  public struct Deposit: Equatable, Sendable {
    public var account: AccountID
    public var amount: Amount
  }

  /// How far a withdrawal has got at the vault.
  public enum Progress: Equatable, Sendable {
    /// Its proof was never sent, or a freeze has voided the request.
    case unrequested
    /// It can be paid from that time, which is a dispute period after its turn under the daily limit.
    case requested(ready: Timestamp)
    case paid
  }

  /// One call lists at most so many deposits, and the progress of so many withdrawals.
  public static let depositsMax: Int = 64
  public static let withdrawalsMax: Int = 1_000

  public var ethereumChain: UInt64
  public var network: Network
  /// The vault's index among the network's sources.
  public var source: UInt8
  public var token: EthereumAddress
  public var guardian: EthereumAddress
  /// Gets the deposits for which the house cannot open an account (VAULT-8).
  public var overflowAccount: AccountID
  public var disputePeriod: Timestamp
  public var noticePeriod: Timestamp
  public var isFrozen: Bool
  /// Where the funds have gone, if the vault has been replaced.
  public var successor: EthereumAddress?
  public var announcement: Announcement?
  public var dailyLimit: Amount
  /// What the daily limit permits now.
  public var allowance: Amount
  public var balance: Amount
  /// The sum of all payments so far.
  public var paidTotal: Amount
  public var depositCount: UInt64
  /// The sum of all deposits from the first that was asked for, also those beyond `deposits`.
  public var depositedSince: Amount
  /// Consecutive deposits, from the first that was asked for.
  public var deposits: [Deposit]
  /// For each withdrawal that was asked for.
  public var progress: [Progress]

  /// The data of the call.
  public static func call(firstDeposit: UInt64, withdrawals: [EthereumHash]) -> [UInt8] {
    ABIValue.call("report(uint256,bytes32[])", [.number(firstDeposit), .array(withdrawals.map { .bytes32($0) })])
  }

  /// Reads the answer to a call with `firstDeposit` and so many withdrawals. An answer that does not fit the call, or
  /// contradicts itself, is refused as a whole.
  public init(_ bytes: [UInt8], firstDeposit: UInt64, withdrawalCount: Int) throws(ABIReader.Fault) {
    var reader = ABIReader(bytes)
    ethereumChain = try reader.number()
    network = try reader.network()
    source = try reader.number()
    token = try reader.requiredAddress()
    guardian = try reader.requiredAddress()
    overflowAccount = try reader.bytes32()
    disputePeriod = try reader.seconds()
    noticePeriod = try reader.seconds()
    isFrozen = try reader.bool()
    successor = try reader.address()
    let announced = Announcement(
      network: try reader.network(), dailyLimit: try reader.number(), successor: try reader.address(),
      due: try reader.seconds())
    announcement = announced.due == 0 ? nil : announced
    dailyLimit = try reader.number()
    allowance = try reader.number()
    balance = try reader.number()
    paidTotal = try reader.number()
    depositCount = try reader.number()
    depositedSince = try reader.number()

    let depositsOffset: Int = try reader.number()
    let progressOffset: Int = try reader.number()
    deposits = try reader.array(at: depositsOffset, countMax: Self.depositsMax) { reader throws(ABIReader.Fault) in
      Deposit(account: try reader.bytes32(), amount: try reader.number())
    }
    progress = try reader.array(at: progressOffset, countMax: withdrawalCount) { reader throws(ABIReader.Fault) in
      try reader.progress()
    }
    try reader.requireEnd()
    guard progress.count == withdrawalCount else { throw ABIReader.Fault("it leaves out a withdrawal") }
    try requireSoundDeposits(from: firstDeposit)
  }

  /// An attestation of the amount 0 would close a deposit's number for good, and a negative one is refused above.
  private func requireSoundDeposits(from first: UInt64) throws(ABIReader.Fault) {
    let remaining = max(0, Int128(depositCount) - Int128(first) + 1)
    let listed = deposits.reduce(Int128(0)) { $0 + Int128($1.amount) }
    let isWhole = remaining <= Self.depositsMax
    guard deposits.count == min(remaining, Int128(Self.depositsMax)),
      isWhole ? listed == depositedSince : listed < depositedSince,
      deposits.allSatisfy({ $0.amount > 0 && !$0.account.isReserved })
    else { throw ABIReader.Fault("its deposits do not add up") }
  }
}

extension ABIReader {
  fileprivate mutating func network() throws(Fault) -> VaultReport.Network {
    VaultReport.Network(chain: try bytes32(), groupKey: try bytes32())
  }

  fileprivate mutating func requiredAddress() throws(Fault) -> EthereumAddress {
    guard let address = try address() else { throw Fault("an address is missing") }
    return address
  }

  /// In nanoseconds.
  fileprivate mutating func seconds() throws(Fault) -> Timestamp { try Self.time(seconds: try bytes32()) }

  fileprivate mutating func progress() throws(Fault) -> VaultReport.Progress {
    let word: Bytes32<Never> = try bytes32()
    if word == Bytes32(words: (.max, .max, .max, .max)) { return .paid }
    return word == .zero ? .unrequested : .requested(ready: try Self.time(seconds: word))
  }

  private static func time(seconds word: Bytes32<Never>) throws(Fault) -> Timestamp {
    guard let seconds: Int64 = number(in: word), let time = seconds.multiplied(by: Duration64.second) else {
      throw Fault("a time is too late")
    }
    return time
  }
}
