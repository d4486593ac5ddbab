// Carries over what the chain ties to an identity key, once the next key has the seat: the bond (G5) and the attestation key
// (ATTEST-3). Each step first looks at what the chain shows, so it can be repeated after an interruption.

import APIModel
import Clearing
import Client
import CommandKit
import Governance
import Node
import Platform
import Primitives
import Sodium

struct SeatBelongings {
  private let signing: OperatorSigningOptions

  init(_ signing: OperatorSigningOptions) { self.signing = signing }

  /// The former key's bond stays locked (G3), so the new one has to come from that key's cash.
  func requireCash(for bond: Amount, of key: PublicKey) async throws {
    guard bond > 0, case let cash = try await freeCash(of: key), cash < bond else { return }
    throw CommandFailure(
      .failed,
      "the bond of \(Self.dollars(bond)) stays locked with the present key, whose account has only \(Self.dollars(cash)) "
        + "free for the next key's bond",
      hint: "nothing was changed; transfer \(Self.dollars(bond - cash)) to \(key.hex), or add --without-bond")
  }

  /// Returns what could not be carried over, each with the command that does it by hand.
  func carry(_ plan: RotationPlan, to seat: ValidatorsDocument.Validator, open: (PublicKey) throws -> SigningKey) async
    -> [String]
  {
    var problems: [String] = []
    if seat.attestationKey == nil, seat.operatorKey == nil, let key = plan.attestationKey.flatMap(PublicKey.init(hex:))
    {
      do {
        try await signing.sendQuietly(.proposeChange(.attestationKey(key)), by: open(plan.next))
        signing.next("The attestation key \(key.hex) is named again.")
      } catch {
        problems.append("run `novation validator attestation-key set \(key.hex)`, which failed here (\(error))")
      }
    }
    let lacking = plan.bond - Self.amount(seat.bond)
    guard lacking > 0 else { return problems }
    do {
      // The new key has no account until it is paid or signs.
      let needed = lacking - ((try? await freeCash(of: plan.next)) ?? 0)
      if needed > 0 {
        try await signing.sendQuietly(.transfer(to: AccountID(plan.next), amount: needed), by: open(plan.former))
      }
      try await signing.sendQuietly(.postBond(amount: lacking), by: open(plan.next))
      signing.next("The new key has posted a bond of \(Self.dollars(plan.bond)).")
    } catch {
      problems.append(
        "post the bond of \(Self.dollars(lacking)) with `novation validator bond post`, which failed here (\(error))")
    }
    return problems
  }

  static func amount(_ text: String?) -> Amount { text.flatMap { Decimal.parse($0, scale: Decimal.moneyScale) } ?? 0 }

  static func dollars(_ amount: Amount) -> String {
    HumanText.decimal(Decimal.format(amount, scale: Decimal.moneyScale)) + " USD"
  }

  private func freeCash(of key: PublicKey) async throws -> Amount {
    Self.amount(
      try await signing.submit.socket.api.account(AccountID(key), timeout: signing.duration).margin.withdrawable)
  }
}

extension OperatorSigningOptions {
  /// Sends one of a command's several transactions, and waits until it is final. It prints no receipt.
  func sendQuietly(_ action: Action, by key: any KeyHolder) async throws {
    let seconds = submit.timeout.timeout.value
    let transaction = try await terms().sign([action], with: key, lifetime: seconds * Duration64.second)
    let result = try await submit.api().submit(
      transaction.bytes, hash: transaction.hash, wait: .final, timeoutSeconds: seconds, isFirstAttempt: true)
    if let failure = result.failure ?? ReceiptView.refusal(result.receipt) { throw failure }
  }
}
