// `novation reconcile`: the custodian's steps on a resumed chain (RESUME-7).

import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct ReconcileCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reconcile", abstract: "Book what a resumed chain has missed, and open it.",
    discussion: """
      A resumed chain holds all trades, transfers and payouts. Attest the missing deposits and the open withdrawals that \
      were paid, book the payouts that the chain does not know, and finish. The custodian signs, or with funding sources \
      a quorum of validators. A chain that holds no payouts rejects these commands. See docs/recovery.md.

        novation attest deposit --number 9 --account carol --amount 500 --key custodian
        novation attest payment 1 --key custodian
        novation reconcile payout 2 --account bob --amount 300 --key custodian
        novation reconcile finish --key custodian
      """,
    subcommands: [Payout.self, Correction.self, Finish.self])

  private static let correctionHint: String =
    "a quorum corrects a mistyped deposit or payout with `novation validator propose correction`"

  /// The steps share their rejection codes with deposits and withdrawals, whose hints would mislead.
  private static let hints: [RejectionCode: String] = [
    .unknownWithdrawal: "this books only numbers from dropped blocks; for an open one, use `novation attest payment`",
    .duplicateReference: "this number is already reconciled, and nothing was booked again; " + correctionHint,
    .notAuthorized: "either no payouts are held, or the key is not the custodian's or, with sources, a validator's; "
      + correctionHint,
    .unknownSource: "no payouts are held, so there is nothing to reconcile; " + correctionHint,
    .notHeld: "check the amount, and attest the missing deposits first",
    .notDue: "a debtor has a withdrawal that may have been paid: report it with `novation attest payment`",
  ]

  private static func send(_ signing: OperatorSigningOptions, _ actions: (NetworkTerms) throws -> [Action]) async throws
  {
    try await signing.send(hints: hints) { try actions($0) }
  }

  struct Booking: ParsableArguments {
    @Argument(help: "Its number; each is booked once, so a retry is safe.") var number: UInt64
    @Option(help: "A key name, a sub-account such as alice/1, or an account ID.") var account: String
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument

    func validate() throws {
      guard (1..<ordinalLimit).contains(number) else {
        throw ValidationError("The number is \(number), but must be from 1 to \(ordinalLimit - 1).")
      }
    }
  }

  struct Payout: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "payout", abstract: "Debit a withdrawal that was requested in a dropped block and paid.",
      discussion: "The house's fee account advances what the account cannot pay. From version 4, the account owes it.")
    @OptionGroup var booking: Booking
    @Option(help: "Funding source that paid, as named in the genesis. (default: the only one)") var source: String?
    @OptionGroup var signing: OperatorSigningOptions

    func validate() throws {
      if booking.amount.value <= 0 { throw ValidationError("--amount is \(booking.amount), but must be above zero.") }
    }

    func run() async throws {
      let account = try KeyLocator(socket: signing.submit.socket.socket).account(booking.account)
      try await ReconcileCommand.send(signing) { terms in
        let step = ReconciliationStep.payout(
          source: try terms.source(source), withdrawal: booking.number, account: account, amount: booking.amount.value)
        return [.attest(step.attestation)]
      }
    }
  }

  struct Correction: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "correction", abstract: "Credit an account from the house's fee account, or debit it.",
      discussion: """
        For a dropped swap or link transfer that another network has completed: debit one party with --amount=-500, \
        and credit the other. A debit takes free cash. From version 4, the account owes the rest, and a credit first cancels \
        what it owes. Number the corrections from 1.

        This works only on a resumed chain. For a mistyped deposit, use `novation validator propose correction`.
        """)
    @OptionGroup var booking: Booking
    @OptionGroup var signing: OperatorSigningOptions

    func run() async throws {
      let account = try KeyLocator(socket: signing.submit.socket.socket).account(booking.account)
      let step = ReconciliationStep.correction(number: booking.number, account: account, amount: booking.amount.value)
      try await ReconcileCommand.send(signing) { _ in [.attest(step.attestation)] }
    }
  }

  struct Finish: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "finish", abstract: "Open the market and release the payouts; this is final.",
      discussion: """
        From protocol version 5, a debtor's waiting withdrawals return to its account and pay its debt. Version 4 would \
        pay them out. There, while a debtor has an open withdrawal, this command refuses.
        """)
    @Flag(help: "Under protocol version 4, finish although a debtor will be paid.") var payDebtors: Bool = false
    @OptionGroup var signing: OperatorSigningOptions

    func run() async throws {
      if signing.submit.isStrict, !payDebtors {
        try await DebtorCheck(api: signing.submit.socket.api, timeout: signing.duration).run()
      }
      try await ReconcileCommand.send(signing) { _ in [.attest(ReconciliationStep.finish.attestation)] }
    }
  }
}
