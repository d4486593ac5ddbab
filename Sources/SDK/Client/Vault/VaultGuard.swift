// Refuses to sign a withdrawal that the vault would not pay (VAULT-15).
//
// The network knows nothing of Ethereum, so it accepts 2,000 USD against a daily limit of 1,000. The money would leave the account
// at once, and return only after the payment period of a week.

public import ClearingModel
public import Ethereum
public import Platform
public import Primitives
import Synchronization

/// Any number of tasks can share it.
public final class VaultGuard: Sendable {
  /// A withdrawal from a source that is a vault.
  public struct Withdrawal: Equatable, Sendable {
    public let amount: Amount
    /// Nil for the zero address, and for a destination that is no address.
    public let payee: EthereumAddress?
    public let source: SourceID
  }

  /// For how long `checkFromMemory` relies on what `check` has read.
  private static let memoryAgeMax: Instant = 2 * Duration64.minute

  private let vault: VaultContract
  private let latest: Mutex<(report: VaultReport, time: Instant)?> = Mutex(nil)

  public init(_ vault: VaultContract) { self.vault = vault }

  /// Those of the actions that need a guard.
  public static func withdrawals(in actions: [Action], terms: NetworkTerms) -> [Withdrawal] {
    actions.compactMap { action in
      guard case .withdraw(let amount, let destination, let source) = action, terms.isVault(source) else { return nil }
      return Withdrawal(
        amount: amount, payee: try? EthereumAddress(String(decoding: destination, as: UTF8.self)), source: source)
    }
  }

  /// Reads the vault, and asks its token about each payee.
  public func check(_ withdrawals: [Withdrawal], terms: NetworkTerms) async throws(CommandFailure) {
    let block = try await vault.block(.latest)
    let report = try await vault.report(at: block)
    latest.withLock { $0 = (report, Clock.monotonic) }
    try Self.check(withdrawals, against: report, at: vault.address, terms: terms)
    for payee in Set(withdrawals.compactMap(\.payee)) {
      guard let reason = try await vault.refusal(ofPayee: payee, by: report.token, at: block) else { continue }
      throw Self.refusal("the vault's token refuses a payment to \(payee): \(reason)", "withdraw to another address")
    }
  }

  /// Reads nothing. `advice` says how to have the vault read.
  public func checkFromMemory(_ withdrawals: [Withdrawal], terms: NetworkTerms, advice: String) throws(CommandFailure) {
    guard let (report, time) = latest.withLock({ $0 }), Clock.monotonic - time <= Self.memoryAgeMax else {
      throw Self.refusal("the vault has not been read in the last two minutes", advice)
    }
    try Self.check(withdrawals, against: report, at: vault.address, terms: terms)
  }

  /// Pure.
  public static func check(
    _ withdrawals: [Withdrawal], against report: VaultReport, at address: EthereumAddress, terms: NetworkTerms
  ) throws(CommandFailure) {
    if let successor = report.successor {
      throw refusal("the funds of the vault \(address) have moved to \(successor)", "name that vault, and its source")
    }
    guard try VaultBinding(of: report, to: terms) == .current, !report.isFrozen else {
      throw refusal("the vault is frozen, or does not accept this chain yet", "see `novation vault status`")
    }
    for withdrawal in withdrawals {
      guard withdrawal.source == report.source else {
        let name = printable(terms.sources[Int(report.source)])
        throw refusal("the vault \(address) pays only for the source \(name)", "give that as the source")
      }
      guard let payee = withdrawal.payee, payee != address, payee != report.token else {
        throw refusal("the destination must not be the vault, its token or zero", "give your own wallet's address")
      }
      guard withdrawal.amount <= report.dailyLimit else {
        let limit = HumanText.decimal(Decimal.format(report.dailyLimit, scale: Decimal.moneyScale))
        throw refusal("the amount is above the vault's daily limit of \(limit) USD", "withdraw it in parts")
      }
    }
  }

  private static func refusal(_ reason: String, _ hint: String) -> CommandFailure {
    CommandFailure(.failed, "nothing was signed: \(reason)", hint: hint)
  }
}
