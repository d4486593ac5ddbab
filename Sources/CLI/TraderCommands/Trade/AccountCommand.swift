// `novation account sub open|list|id` and `novation account accept`.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct AccountCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "account", abstract: "Manage sub-accounts, margin modes and incoming position transfers.",
    subcommands: [Sub.self, Mode.self, Accept.self])

  struct Sub: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "sub", abstract: "Manage sub-accounts, each margined separately under your key.",
      discussion: """
        Write alice/1 wherever a command takes an account, and trade for it with --subaccount 1:

          novation account sub open 1 --key alice
          novation transfer --to alice/1 --amount 5000 --key alice
          novation order place ... --key alice --subaccount 1
        """,
      subcommands: [Open.self, List.self, Identifier.self])
  }

  struct Open: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "open", abstract: "Open a sub-account.")
    @Argument(help: "Sub-account number, from 1 to 32.") var number: UInt8
    @OptionGroup var signing: KeySigningOptions<SocketOption>

    func validate() throws {
      guard (1...Limits.maxSubAccounts).contains(number) else {
        throw ValidationError("The sub-account number is \(number), but must be from 1 to \(Limits.maxSubAccounts).")
      }
    }

    func run() async throws { try await signing.send { _ in [.openSubAccount(number)] } }
  }

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list", abstract: "List an account's sub-accounts with their equity and excess margin.")
    @Argument(help: "Key name, address or account ID.") var account: String
    @OptionGroup var query: QueryOptions

    func run() async throws {
      let main = try await query.account(account)
      var found: [SubAccountList.Entry] = []
      for sub in main.document.subAccounts {
        let margin = try await query.account(sub.account).document.margin
        found.append(
          .init(
            number: sub.number, account: sub.account, equity: margin.equity, excess: margin.excess,
            outageAddOn: margin.outageAddOn))
      }
      let list = SubAccountList(
        account: main.document.account, subAccounts: found, height: main.document.height,
        stateRoot: main.document.stateRoot, consistency: main.document.consistency)
      query.print(main, json: { _ in list }) { _, style in
        guard !found.isEmpty else { return "no sub-accounts\n" }
        var table = TextTable([
          .init("NUMBER", .right), .init("ACCOUNT"), .init("EQUITY", .money), .init("EXCESS MARGIN", .money),
        ])
        for entry in found {
          table.add([
            .init(number: entry.number), .init(entry.account), .init(decimal: entry.equity),
            .init(decimal: entry.excess),
          ])
        }
        return table.render(style: style)
      }
    }
  }

  struct Identifier: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "id", abstract: "Print the ID or address of an account, such as alice/1, for use by a custodian.")
    @Argument(help: "Key name or account ID; append /1 for its first sub-account.") var account: String
    @Flag(help: "Print the address, whose checksum catches typing errors.") var address: Bool = false
    @OptionGroup var socket: SocketOption
    @OptionGroup var json: JSONFlag

    func run() async throws {
      let id = try KeyLocator(socket: socket.socket).account(account)
      let text = address ? id.address : id.hex
      Terminal.output.line(json.json ? JSONText.render(["account": id.hex, "address": id.address]) : text)
    }
  }

  struct Mode: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "mode",
      abstract: "Choose portfolio margin or full collateral for an account with no positions or orders.",
      discussion: """
        standard is scenario-based portfolio margin: positions offset each other, and the account can be \
        liquidated. fullyCollateralised reserves cash for the maximum loss at settlement: prices cause no margin \
        call, and positions with unlimited loss are rejected. If another's default closes one of its hedges, the \
        contracts that this leaves uncovered can be closed too.

          novation account mode fullyCollateralised --subaccount 1 --key alice
        """)
    enum Choice: String, WordArgument { case standard, fullyCollateralised }
    @Argument(help: "standard (portfolio margin) or fullyCollateralised.") var mode: Choice
    @OptionGroup var signing: OwnerSigningOptions

    func run() async throws {
      try await signing.send { _ in [.setMarginMode(collateralised: mode == .fullyCollateralised)] }
    }
  }

  struct Accept: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "accept", abstract: "Authorise one position transfer from another owner's account.",
      discussion: """
        The positions move at their mark prices when the sender submits exactly this transfer with `novation \
        transfer`, provided that your margin covers them. Without --position, this cancels the authorisation for \
        that sender.

          novation account accept --from alice --position BTC-27MAR26-100000-C:-0.5 --amount 200 --key bob
        """)
    @Option(help: "Sender: a key name, a sub-account such as alice/1, or an account ID.") var from: String
    @Option(
      help: "Position to receive, as INSTRUMENT:CONTRACTS, negative for a short; repeatable.",
      transform: PositionArgument.read)
    var position: [PositionArgument] = []
    @Option(help: "USD received on top of the transfer at the marks; negative if you pay: --amount=-200")
    var amount: MoneyArgument?
    @Option(help: "How long the authorisation is valid, such as 60s or 2h, at most 24h.") var within: String = "10m"
    @OptionGroup var signing: OwnerSigningOptions

    private func span() throws -> Timestamp {
      guard let span = TimeSpan.parse(within), span > 0, span <= Limits.maxAcceptanceTime else {
        throw ValidationError("--within is \"\(within)\", but must be a positive duration of at most 24h, such as 60s.")
      }
      return span
    }

    func validate() throws { _ = try span() }

    func run() async throws {
      let giver = try KeyLocator(socket: signing.submit.socket.socket).account(from)
      let until = Clock.wall.saturatingAdding(try span())
      try await signing.send { terms in
        let transfer = try PositionArgument.transfer(
          position, account: giver, cash: amount?.value ?? 0, terms)
        return [.acceptPositions(Acceptance(transfer: transfer, until: until))]
      }
    }
  }
}

/// What `novation account sub list --json` prints.
private struct SubAccountList: Encodable {
  struct Entry: Encodable {
    let number: UInt8
    let account: String
    let equity: String
    let excess: String
    let outageAddOn: String
  }

  let account: String
  let subAccounts: [Entry]
  let height: UInt64
  let stateRoot: String
  let consistency: String
}
