// `novation transfer` and `novation withdraw`.

import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct TransferCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "transfer", abstract: "Transfer cash or positions to another account.",
    discussion: """
      Positions move atomically at their mark prices, and both accounts must meet their margin afterwards. \
      Another owner must first authorise exactly this transfer with `novation account accept`.

        novation transfer --to alice/1 --amount 5000 --key alice
        novation transfer --to alice/1 --position BTC-27MAR26-100000-C:-0.5 --position BTC-27MAR26:0.5 --key alice
      """)
  @Option(help: "Recipient: a key name, a sub-account such as alice/1, an address or an account ID.") var to: String
  @Option(
    help: "USD, at most 6 decimals. With positions, it is paid on top of their marks; negative if the recipient pays.")
  var amount: MoneyArgument?
  @Option(help: "Position as INSTRUMENT:CONTRACTS, negative for a short; repeatable.", transform: PositionArgument.read)
  var position: [PositionArgument] = []
  @Option(clientID: "Idempotency key of your choice, which makes a retry safe.") var clientId: UInt64?
  @OptionGroup var signing: SigningOptions

  func validate() throws {
    if position.isEmpty {
      guard let amount else { throw ValidationError("Give --amount or --position.") }
      if amount.value <= 0 { throw ValidationError("--amount is \(amount), but must be above zero.") }
    }
  }

  func run() async throws {
    let account = try KeyLocator(socket: signing.submit.socket.socket).account(to)
    guard !SystemAccount.isReserved(account) else {
      throw CommandFailure(
        .failed, "nothing was signed: this account belongs to the house, and never pays back",
        hint: "to make a gift, use `novation fund insurance` or `novation fund house-capital`")
    }
    let cash = amount?.value ?? 0
    try await signing.send(clientID: clientId) { terms in
      guard !position.isEmpty else { return [.transfer(to: account, amount: cash)] }
      return [.transferPositions(try PositionArgument.transfer(position, account: account, cash: cash, terms))]
    }
  }
}

struct WithdrawCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "withdraw", abstract: "Request or cancel a cash withdrawal.",
    discussion: """
      The amount is debited immediately. Once the withdrawal is authorised, `novation query withdrawal NUMBER \
      --proof --json` prints the proof that the custodian needs to pay it. Large withdrawals are authorised after \
      a delay. An unpaid withdrawal is refunded. The destination is encrypted, so that only the custodian can read \
      it. If the network has a vault, it is a public Ethereum address, and the vault that NOVATION_VAULT and \
      NOVATION_ETHEREUM name is asked first whether it could pay; see `novation vault claim`.

        novation withdraw --amount 500 --destination "DE02 1203 0000 0000 2020 51" --key alice
        novation withdraw cancel 7 --key alice
      """,
    subcommands: [Request.self, Cancel.self, Destination.self], defaultSubcommand: Request.self)

  struct Request: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "request", abstract: "Request a withdrawal.")
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @Option(help: "Payout address in the funding source's format, at most \(DestinationCipher.textBytesMax) bytes.")
    var destination: String
    @Flag(
      name: .customLong("public"),
      help: "Publish the destination for ever, unencrypted. It is meant for a reference that the custodian has issued.")
    var isPublic: Bool = false
    @Option(help: "Funding source that pays, as named in the genesis. (default: the only one)") var source: String?
    @Option(clientID: "Idempotency key of your choice, which makes a retry safe.") var clientId: UInt64?
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      if amount.value <= 0 { throw ValidationError("--amount is \(amount), but must be above zero.") }
      if destination.isEmpty { throw ValidationError("--destination is empty, but must say where to pay.") }
    }

    /// Whoever names a key has probably typed `withdraw` for `transfer`.
    private func requireNoKeyName() throws {
      let keys = KeyLocator(socket: signing.submit.socket.socket)
      guard KeyFile.isName(destination), (try? keys.load(destination)) != nil else { return }
      throw CommandFailure(
        .failed,
        "nothing was signed: the destination \(printable(destination)) is the name of a key, not a place to pay",
        hint: "to pay that account, use `novation transfer`; if the custodian knows this name, add --no-strict")
    }

    func run() async throws {
      if signing.submit.isStrict { try requireNoKeyName() }
      let key = try signing.key.open(socket: signing.submit.socket.socket)
      let facts = ReceiptFacts(note: "its destination is \(printable(destination))")
      try await signing.send(with: key, clientID: clientId, adding: { _ in facts }) { terms in
        let request = try WithdrawalRequest(
          of: amount.value, to: destination, source: source, isPublic: isPublic, terms: terms)
        let cipher = request.isEncrypted ? try await signing.submit.destinationCipher(for: key) : nil
        let actions = [try request.action(cipher: cipher, clientID: clientId)]
        try await signing.submit.checkVaultWithdrawals(in: actions, terms: terms)
        return actions
      }
    }
  }

  struct Cancel: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "cancel", abstract: "Cancel a withdrawal that is not yet authorised.")
    @Argument(help: "Withdrawal number, as its receipt and `novation query withdrawals` show it.") var number: UInt64
    @OptionGroup var signing: SigningOptions

    func run() async throws {
      let hint = "it is too late to cancel this one, because it may be paid already; if it stays unpaid, it is refunded"
      try await signing.send(hints: [.notDue: hint]) { _ in [.cancelWithdrawal(number: number)] }
    }
  }
}

extension SubmitOptions {
  func destinationCipher(for signer: any KeyHolder) async throws -> DestinationCipher {
    DestinationCipher(custodian: try await api().custodian(timeout: timeout.timeout.duration), signer: signer)
  }
}
