// Whether the vault covers what the house holds (VAULT-9). Pure.
//
// The two are never read at the same instant, and money is under way between them for a quarter of an hour. For example, the
// vault has 1,500 USDC. Of that, 500 are a deposit that is not yet credited. It has also paid 300 for a withdrawal that the
// books still show as open. That leaves 1,500 - 500 + 300 = 1,300 for the books, and if they hold more, there is a shortfall.
//
// Payments are counted at a block from before the books were read, so the books know every honest one among them. Deposits are
// counted at a block from after that, so the vault knows every honest one that the books have credited. However long the reads
// take, they can therefore not show a shortfall that is not there.

public import ClearingModel
public import Client
public import Ethereum
public import Primitives

/// What the books say, in one state.
public struct Holdings: Sendable {
  /// All deposits less all payouts.
  public let held: Int128
  /// Which of the vault's deposits are credited.
  public let deposits: SourceRecord
  /// Whether the house can open no more accounts.
  public let isFull: Bool
  public let time: Timestamp

  public init(held: Int128, deposits: SourceRecord, isFull: Bool, time: Timestamp) {
    self.held = held
    self.deposits = deposits
    self.isFull = isFull
    self.time = time
  }

  /// The highest deposit number that is credited or closed, or 0.
  var lastDeposit: UInt64 { deposits.next &- 1 &+ UInt64(UInt64.bitWidth - deposits.executed.leadingZeroBitCount) }

  /// Those that are not credited, among the deposits of a report that begins at the lowest open number.
  public func openDeposits(in report: VaultReport) -> [(number: UInt64, deposit: VaultReport.Deposit)] {
    report.deposits.enumerated().map { (number: deposits.next &+ UInt64($0), deposit: $1) }
      .filter { !deposits.hasExecuted($0.number) }
  }
}

public struct Reserves: Equatable, Sendable {
  /// A credited deposit has been finalized, which takes more than twelve minutes. A block that is this recent therefore has it.
  public static let lagMax: Timestamp = 5 * Duration64.minute

  public let balance: Int128
  /// In the vault, but not yet credited.
  public let depositsUnderWay: Int128
  /// Paid by the vault, but not yet booked.
  public let payoutsUnderWay: Int128
  public let held: Int128
  /// How far the books' deposit numbers are ahead of the vault's. Only false attestations can do that. A real deposit that
  /// gets such a number is never credited, and with the amount 0 they show as no shortfall.
  public let numbersAhead: UInt64

  /// Negative for a shortfall.
  public var surplus: Int128 { balance - depositsUnderWay + payoutsUnderWay - held }

  /// Nil if there can be no verdict, because the Ethereum node is behind or the funds have moved to a successor.
  /// - Parameters:
  ///   - paidBefore: The vault's total of payments at the earlier block.
  ///   - paidOpen: The part of that total whose withdrawals were still open afterwards.
  ///   - report: The vault at the later block, from the books' lowest open deposit on.
  public init?(paidBefore: Amount, paidOpen: Int128, holdings: Holdings, report: VaultReport, block: EthereumBlock) {
    let age = Int128(holdings.time) - Int128(block.seconds) * Int128(Duration64.second)
    guard age <= Self.lagMax, report.successor == nil else { return nil }
    let listed = report.deposits.reduce(Int128(0)) { $0 + Int128($1.amount) }
    let listedOpen = holdings.openDeposits(in: report).reduce(Int128(0)) { $0 + Int128($1.deposit.amount) }
    balance = Int128(report.balance)
    depositsUnderWay = Int128(report.depositedSince) - listed + listedOpen
    payoutsUnderWay = paidOpen + Int128(report.paidTotal) - Int128(paidBefore)
    held = holdings.held
    numbersAhead = holdings.lastDeposit - min(report.depositCount, holdings.lastDeposit)
  }
}
