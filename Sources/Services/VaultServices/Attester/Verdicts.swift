// What an attester says, given the vault at a finalized block and the books (VAULT-7, VAULT-8). Pure.

public import ClearingModel
public import Client
public import Ethereum
public import Primitives

public enum Verdicts {
  /// The deposits that are not yet credited. `report` begins at the books' lowest open number.
  ///
  /// A number that the house cannot credit would block all deposits 64 places behind it. So an account in `unopenable` is
  /// replaced by the vault's overflow account, whose owner pays the money back.
  public static func deposits(in report: VaultReport, holdings: Holdings, unopenable: Set<AccountID>) -> [Attestation] {
    holdings.openDeposits(in: report).map { number, deposit in
      let account = unopenable.contains(deposit.account) ? report.overflowAccount : deposit.account
      return .deposit(source: report.source, number: number, account: account, amount: deposit.amount)
    }
  }

  /// True if the withdrawal was paid, false if it never can be, and nil while there is nothing that the network would accept.
  public static func payment(
    of record: WithdrawalRecord, _ progress: VaultReport.Progress, at block: EthereumBlock, binding: VaultBinding,
    booksTime: Timestamp
  ) -> Bool? {
    // A held withdrawal was paid before the network resumed (RESUME-6).
    if progress == .paid { return record.isAuthorised(at: booksTime) || record.isHeld ? true : nil }
    // While the vault still accepts a former chain's proofs, this chain's payment period does not bind it.
    guard binding == .current else { return nil }
    // The vault pays in no block after the period's last second, and every later block has a later time.
    let isOverAtVault = block.seconds > record.payableUntil / Duration64.second
    return isOverAtVault && booksTime > record.payableUntil ? false : nil
  }

  /// Whether the key's attestation waits for a quorum, and has more than half of its lifetime left.
  public static func stands(
    _ attestation: Attestation, by key: PublicKey, in waiting: AttestationsRecord?, at time: Timestamp
  ) -> Bool {
    (waiting?.entries ?? []).contains { entry in
      entry.validator == key && entry.attestation == attestation
        && entry.time.saturatingAdding(Limits.attestationLifetime / 2) > time
    }
  }
}
