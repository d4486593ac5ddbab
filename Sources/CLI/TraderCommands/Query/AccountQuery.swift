// `novation query account`: one account, or the list of all.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives
import Server

struct AccountQuery: AsyncParsableCommand {
  enum Order: String, WordArgument {
    case opened
    case marginUse = "margin-use"
  }

  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "account", abstract: "Show an account's balances, positions, orders and margin, or list all accounts.",
    discussion: """
      --watch shows one account's risk live: its P&L, positions with their Greeks, orders and stops, how far the price \
      may move before each margin level, and its value against the price. It reads local state unless --consistency is \
      given. With --json, it prints one risk document per line.

      Margin use is initial margin divided by equity. A node's trading listener does not list accounts.
      """)
  @Argument(help: "Key name, address or account ID. (default: list all)") var account: String?
  @Option(help: "List the oldest or the highest margin use first. (default: opened)") var sort: Order?
  @Option(help: "Number of accounts to list, from 1 to 1000. (default: 200)") var limit: Int?
  @Option(help: "Continue an earlier listing at the cursor that it printed.") var cursor: String?
  @OptionGroup var refresh: RefreshOptions
  @OptionGroup var query: RecordQueryOptions

  func validate() throws {
    if account != nil, sort != nil || limit != nil || cursor != nil {
      throw ValidationError("--sort, --limit and --cursor apply to the list: omit the account.")
    }
    if account == nil, query.proof.isWanted { throw ValidationError("--proof covers one account: name it.") }
    if account == nil, refresh.watch { throw ValidationError("--watch shows one account: name it.") }
    if refresh.watch, query.proof.isWanted {
      throw ValidationError("Risk is computed on request and has no proof: omit --proof.")
    }
    if let limit, !(1...1_000).contains(limit) {
      throw ValidationError("--limit is \(limit), but must be from 1 to 1000.")
    }
  }

  func run() async throws {
    guard let account else {
      let path = RequestPath("accounts").with("sort", sort.map { "\($0)" }).with("limit", limit.map { String($0) })
      let page = try await Progress.awaitingNode("accounts") {
        try await query.read(AccountListDocument.self, at: path.with("cursor", cursor))
      }
      return query.print(page, Self.list)
    }
    // People send money to the address, so it is not taken from the node.
    let id = try KeyLocator(socket: query.socket.socket).account(account)
    guard !refresh.watch else { return try await watch(id) }
    query.print(try await query.account(id.hex), json: { $0.merging(["address": id.address]) }) {
      AccountView.render($0, address: id.address, $1)
    }
  }

  private func watch(_ id: AccountID) async throws {
    let path = RequestPath("accounts", id.hex, "risk")
    guard !query.json.json else {
      return try await refresh.printRepeatedly(isPatient: true) {
        let document = try await query.readLive(JSONValue.self, at: path)
        Terminal.output.line(JSONText.render(document, pretty: false))
      }
    }
    var latest: AccountScreen?
    func look() async throws -> AccountScreen {
      let risk = try await query.readLive(AccountRiskDocument.self, at: path)
      let screen = AccountScreen(risk, address: id.address, following: latest)
      latest = screen
      return screen
    }
    if refresh.isLive(json: false) { return try await refresh.drawRepeatedly(look) { $0.render($1, rows: $2) } }
    try await refresh.printRepeatedly(isPatient: true) {
      let screen = try await look()
      Terminal.output.line(screen.render(Terminal.output.style, rows: nil))
    }
  }

  private static func list(_ page: AccountListDocument, _ style: Style) -> String {
    var table = TextTable([
      .init("ADDRESS"), .init("MARGIN USE", .right, priority: .high), .init("BALANCE", .money), .init("EQUITY", .money),
      .init("INITIAL", .money), .init("MAINTENANCE", .money),
    ])
    for row in page.accounts {
      let use = TextTable.Cell(percentage(row.marginUse), row.excess.hasPrefix("-") ? .red : nil)
      let amounts = [row.balance, row.equity, row.initial, row.maintenance]
      table.add([.init(row.address), use] + amounts.map { .init(decimal: $0) })
    }
    return table.render(style: style) + (page.next.map { "more accounts: --cursor \(printable($0))\n" } ?? "")
  }

  private static func percentage(_ use: String?) -> String {
    guard let use, let millionths = Decimal.parse(use, scale: 6) else { return "no equity" }
    return Decimal.format(millionths / 100, scale: 2) + "%"
  }
}
