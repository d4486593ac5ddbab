// `novation transfer`, `novation withdraw` and `novation attest`.

import ArgumentParser
import Clearing
import Node
import Primitives

struct TransferCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "transfer", abstract: "Move cash or positions to another account of the clearing house.",
    discussion: """
      Positions go at their marks, all of them or none; both accounts must be covered afterwards. Another owner must \
      have accepted exactly this transfer (novation account accept).

        novation transfer --to alice/1 --amount 5000 --key alice
        novation transfer --to alice/1 --position BTC-27MAR26-100000-C:-0.5 --position BTC-27MAR26:0.5 --key alice
      """)
  @Option(help: "Name of a key, alice/1 for a sub-account, or an account of 64 hexadecimal digits.") var to: String
  @Option(help: "USD, at most 6 decimals; with positions also negative, if the receiver pays: --amount=-200")
  var amount: MoneyArgument?
  @Option(help: "INSTRUMENT:CONTRACTS, with a minus for a short position; may be repeated.")
  var position: [PositionArgument] = []
  @Option(help: "Your own number for the command; repeating it does nothing twice.") var clientId: UInt64?
  @OptionGroup var signing: SigningOptions

  func validate() throws {
    if position.isEmpty {
      guard let amount else { throw ValidationError("Give --amount or --position.") }
      if amount.value <= 0 { throw ValidationError("--amount must be above zero.") }
    }
  }

  func run() async throws {
    let account = try KeyLocator(socket: signing.submit.socket.socket).account(to)
    let cash = amount?.value ?? 0
    try await signing.send(clientID: clientId) { terms in
      guard !position.isEmpty else { return [.transfer(to: account, amount: cash)] }
      return [.transferPositions(try PositionArgument.transfer(position, account: account, cash: cash, terms))]
    }
  }
}

struct WithdrawCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "withdraw", abstract: "Have cash paid out, or take that back.",
    discussion: """
      The amount leaves the account at once. When it is authorised, `novation query withdrawal NUMBER --proof --json` prints \
      what whoever keeps the money needs to pay it; large amounts wait before that. What is not paid comes back.

        novation withdraw --amount 500 --destination "DE02 1203 0000 0000 2020 51" --key alice
        novation withdraw cancel 7 --key alice
      """,
    subcommands: [Request.self, Cancel.self], defaultSubcommand: Request.self)

  struct Request: AsyncParsableCommand {
    static let configuration = CommandConfiguration(abstract: "Have cash paid out; what `novation withdraw` does.")
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @Option(help: "Where to pay, as the source understands it; at most 128 bytes.") var destination: String
    @Option(help: "Who pays, of the sources that the genesis names. (default: the first)") var source: String?
    @Option(help: "Your own number for the command; repeating it does nothing twice.") var clientId: UInt64?
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      if amount.value <= 0 { throw ValidationError("--amount must be above zero.") }
      guard (1...Limits.maxDestination).contains(destination.utf8.count) else {
        throw ValidationError("--destination must have 1 to \(Limits.maxDestination) bytes.")
      }
    }

    func run() async throws {
      try await signing.send(clientID: clientId) { terms in
        [.withdraw(amount: amount.value, destination: Array(destination.utf8), source: try terms.source(source))]
      }
    }
  }

  struct Cancel: AsyncParsableCommand {
    static let configuration = CommandConfiguration(abstract: "Take back a withdrawal that is not authorised yet.")
    @Argument(help: "Its number.") var number: UInt64
    @OptionGroup var signing: SigningOptions

    func run() async throws { try await signing.send { _ in [.cancelWithdrawal(number: number)] } }
  }
}

struct AttestCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "attest", abstract: "Say what happened to money elsewhere, as a validator or the custodian.",
    discussion: """
      Where the genesis names sources of money, a deposit is executed when a quorum of the validators has said the same of its \
      number, and a withdrawal is closed likewise. Elsewhere, as on a devnet, it is for the custodian to say.

        novation attest deposit --source bank --number 17 --account alice --amount 500 --key identity.key
        novation attest payment 7 --key identity.key
        novation attest payment 8 --refused --key identity.key
        novation attest deposit --number 1 --account carol --amount 500 --key custodian
      """,
    subcommands: [DepositWord.self, Payment.self])

  struct DepositWord: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "deposit", abstract: "Money came in; or nothing did, with --amount 0.")
    @Option(help: "Where, of the sources that the genesis names. (default: the first)") var source: String?
    @Option(help: "The source's number of the deposit: from 1 on, and each counts once.") var number: UInt64
    @Option(help: "For whom: name of a key, alice/1 for a sub-account, or 64 hexadecimal digits.") var account: String
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      if amount.value < 0 { throw ValidationError("--amount must not be below zero.") }
      guard (1..<ordinalLimit).contains(number) else { throw ValidationError("--number counts from 1.") }
    }

    func run() async throws {
      let account = try KeyLocator(socket: signing.submit.socket.socket).account(account)
      try await signing.send { terms in
        [try terms.deposit(amount.value, for: account, number: number, source: source)]
      }
    }
  }

  struct Payment: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "A withdrawal was paid; or was not, and cannot be any more, with --refused.")
    @Argument(help: "Its number.") var number: UInt64
    @Flag(help: "It was not paid, and the time in which it could be is over.") var refused = false
    @OptionGroup var signing: SigningOptions

    func run() async throws {
      try await signing.send { terms in [terms.payment(of: number, paid: !refused)] }
    }
  }
}
