// `novation attest`.

import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct AttestCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "attest", abstract: "Attest an external deposit or payout, as a validator or the custodian.",
    discussion: """
      If the genesis names funding sources, a deposit is credited once a quorum of validators has attested the \
      same details for its number, and a withdrawal is closed in the same way. Otherwise, as on a devnet, the \
      custodian attests alone. A validator signs with its voting key or, for deposits and payments, with its \
      attestation key; see `novation validator attestation-key`.

        novation attest deposit --source bank --number 17 --account alice --amount 500
        novation attest payment 7
        novation attest payment 8 --refused
        novation attest deposit --number 1 --account carol --amount 500 --key custodian
      """,
    subcommands: [DepositWord.self, Reverse.self, Payment.self])

  struct DepositOptions: ParsableArguments {
    @Option(help: "Funding source, as named in the genesis. (default: the only one)") var source: String?
    @Option(help: "The source's deposit number, starting at 1; each is credited once.") var number: UInt64
    @Option(help: "Credited account: a key name, a sub-account such as alice/1, an address or an account ID.")
    var account: String
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @OptionGroup var signing: OperatorSigningOptions

    func validate() throws {
      if amount.value < 0 { throw ValidationError("--amount is \(amount), but must not be negative.") }
      guard (1..<ordinalLimit).contains(number) else {
        throw ValidationError("--number is \(number), but must be from 1 to \(ordinalLimit - 1).")
      }
    }

    func send(sign: Amount) async throws {
      let id = try KeyLocator(socket: signing.submit.socket.socket).account(account)
      if sign * amount.value > 0 { try await signing.submit.depositGuard?.check(id, givenAs: account) }
      try await signing.send { terms in
        [try terms.deposit(sign * amount.value, for: id, number: number, source: source)]
      }
    }
  }

  struct DepositWord: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "deposit", abstract: "Attest an external deposit; --amount 0 attests that none arrived.")
    @OptionGroup var deposit: DepositOptions

    func run() async throws { try await deposit.send(sign: 1) }
  }

  struct Reverse: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "reverse", abstract: "Reverse a deposit to an account that has never signed anything.",
      discussion: """
        Repeat the options of the mistyped deposit. Its number is then open again, so attest it once more with the \
        right account and amount. With funding sources, both steps need a quorum of validators.

        Once the account has signed, only a quorum can change a credited deposit: \
        `novation validator propose correction`. One that still waits can always be reversed.
        """)
    @OptionGroup var deposit: DepositOptions

    func validate() throws {
      if deposit.amount.value == 0 { throw ValidationError("--amount is 0, but must be the amount that was credited.") }
    }

    func run() async throws { try await deposit.send(sign: -1) }
  }

  struct Payment: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "payment", abstract: "Attest that a withdrawal was paid or, with --refused, that it was not.")
    @Argument(help: "Withdrawal number.") var number: UInt64
    @Flag(help: "Attest that the withdrawal was not paid and its payout window has closed.") var refused = false
    @OptionGroup var signing: OperatorSigningOptions

    func run() async throws {
      try await signing.send { terms in [terms.payment(of: number, paid: !refused)] }
    }
  }
}
