// `novation query waiting-deposits` (CUSTODY-13).

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

struct WaitingDepositsQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "waiting-deposits", abstract: "List the deposits that are booked, but not credited yet.",
    discussion: """
      A lone custodian can credit only `instantDepositDollars` a day at once, and other deposits wait. The custodian \
      takes one back with `novation attest reverse`. A quorum stops or releases one with \
      `novation validator propose correction`.
      """)
  @Argument(help: "Key name, address or account ID. (default: all accounts)") var account: String?
  @Option(help: "Deposits in one page, from 1 to 1000. (default: 200)") var limit: Int?
  @Option(help: "Continue where the page before ended.") var cursor: String?
  @OptionGroup var query: QueryOptions

  func run() async throws {
    let id = try account.map { try KeyLocator(socket: query.socket.socket).account($0) }
    let path = RequestPath("waiting-deposits").with("account", id?.hex).with("limit", limit.map { String($0) })
    try await query.show(WaitingDepositsDocument.self, at: path.with("cursor", cursor), Self.render)
  }

  private static func render(_ page: WaitingDepositsDocument, _ style: Style) -> String {
    var table = TextTable([.init("DEPOSIT", .right), .init("USD", .exactMoney), .init("CREDITED AT"), .init("ACCOUNT")])
    for deposit in page.deposits {
      table.add([
        .init(deposit.number.map { String($0) } ?? printable(deposit.reference)), .init(decimal: deposit.amount),
        .init(HumanText.time(deposit.due), .yellow), .init(deposit.account),
      ])
    }
    var facts = Facts()
    facts.add("next page", page.next.map { "--cursor " + printable($0) })
    facts.add("without delay", page.allowanceLeft.map { printable("up to \(HumanText.decimal($0)) USD now") })
    return (page.deposits.isEmpty ? "no waiting deposits\n" : table.render(style: style)) + facts.render(style: style)
  }
}
