// `novation order history` and `order show`: orders, closed ones included.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives
import Server

struct OrderHistoryCommand: AsyncParsableCommand {
  enum State: String, WordArgument { case waiting, open, filled, cancelled, expired, rejected }

  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "history", abstract: "List an account's past and present orders, newest first.",
    discussion: """
      Times are UTC. PRICE is the average price of an order that closed with fills, and otherwise its limit; --json \
      has both. An order that was refused on arrival has no ID and appears only in its receipt. If the node \
      lacks older blocks, the last lines say where its history starts.
      """)
  private static let pageMax: Int = 1_000

  @OptionGroup var options: HistoryOptions
  @Option(help: "Only the order with this ID.") var id: UInt64?
  @Option(clientID: "Only orders with this client order ID.") var clientId: UInt64?
  @Option(help: "Only this instrument.") var instrument: String?
  @Option(help: "Only these underlyings, such as BTC or BTC,ETH.") var underlying: String?
  @Option(help: "Only this expiry, such as 27MAR26 or 2026-03-27.") var expiry: String?
  @Option(help: "Only these kinds: call, put, option, future, perpetual or combo.") var kind: String?
  @Option(help: "Only orders in this state; may be repeated.") var state: [State] = []
  @Option(help: "Only orders placed on or after this date or time.") var from: DateArgument?
  @Option(help: "Only orders placed up to this time, or through this date.") var to: DateArgument?
  @Option(help: "Number of orders, from 1 to 100000.") var limit: Int = 50
  @Option(help: "Continue an earlier listing at the cursor that it printed.") var cursor: String?
  @OptionGroup var timeout: TimeoutOption
  @OptionGroup var json: JSONFlag

  func validate() throws {
    guard (1...100_000).contains(limit) else {
      throw ValidationError("--limit is \(limit), but must be from 1 to 100000.")
    }
    if let from, let to, to.value.end < from.value.time { throw ValidationError("--to must not be before --from.") }
  }

  func run() async throws {
    let path: RequestPath = RequestPath("accounts", try options.accountID().hex, "orders")
      .with("id", id.map { String($0) }).with("clientId", clientId.map { String($0) })
      .with("instrument", instrument).with("underlying", underlying).with("expiry", expiry).with("kind", kind)
      .with("state", state.isEmpty ? nil : state.map(\.rawValue).joined(separator: ","))
      .with("since", from.map { ISO8601.format($0.value.time) }).with("until", to.map { ISO8601.format($0.value.end) })
    let history = try await read(path)
    guard !json.json else { return Terminal.output.line(JSONText.render(history)) }
    Terminal.output.show(Self.render(history, Terminal.output.style))
  }

  /// The last page that is needed, with the orders of all pages.
  private func read(_ path: RequestPath) async throws -> OrderHistoryDocument {
    let progress = Progress("reading orders")
    defer { progress.finish() }
    var orders: [AccountOrderDocument] = []
    var next = cursor
    while true {
      let rest = path.with("limit", String(min(Self.pageMax, limit - orders.count))).with("cursor", next)
      var page = try await options.read(OrderHistoryDocument.self, at: rest, timeout: timeout.timeout.duration)
      orders += page.orders
      next = page.next
      progress.update("\(orders.count) found")
      if next == nil || orders.count >= limit {
        page.orders = orders
        return page
      }
    }
  }

  private static func render(_ history: OrderHistoryDocument, _ style: Style) -> String {
    var text = history.orders.isEmpty ? "no orders\n" : ""
    // One table for each day leaves room for the instrument's name.
    var rest = history.orders[...]
    while let day = rest.first?.placed.prefix(10) {
      let ofDay = rest.prefix { $0.placed.hasPrefix(day) }
      rest = rest.dropFirst(ofDay.count)
      text +=
        style(.bold, printable(String(day))) + "\n" + table(ofDay).render(style: style) + (rest.isEmpty ? "" : "\n")
    }
    return text
      + PageOptions.footer(next: history.next, history.coverage, of: "orders", lacking: "orders that closed", style)
  }

  private static func table(_ orders: ArraySlice<AccountOrderDocument>) -> TextTable {
    var table: TextTable = TextTable([
      .init("TIME"), .init("ORDER", priority: .high), .init("INSTRUMENT", priority: .high), .init("SIDE"),
      .init("PRICE", .exactMoney), .init("FILLED", .right), .init("STATE", priority: .high),
      .init("FEE", .money, priority: .optional), .init("REASON", priority: .low),
    ])
    for order in orders {
      let hasFills = Decimal.parse(order.filled, scale: Decimal.quantityScale) != 0
      // Why the engine ended or placed it.
      let isObvious = ["requested", "timeInForce"].contains(order.reason)
      let note = order.origin == "liquidation" ? "liquidation" : isObvious ? nil : order.reason
      table.add([
        .init(HumanText.timeOfDay(order.placed)), .init(order.id), .init(order.instrument),
        .init(order.side ?? "", order.side == "buy" ? .green : .red), .init(decimal: order.shownPrice),
        .init("\(HumanText.decimal(order.filled))/\(HumanText.decimal(order.quantity))"), .init(order.state),
        .init(hasFills ? HumanText.cents(order.fee ?? "") : ""), .init(note ?? ""),
      ])
    }
    return table
  }
}

struct OrderShowCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "show", abstract: "Show an order in any state: open, filled, cancelled or expired.",
    discussion: "To find an order by its client ID, use `novation order history ACCOUNT --client-id N`.")

  @Argument(help: "Order ID.") var id: UInt64
  @OptionGroup var query: QueryOptions

  func run() async throws {
    let answer = try await query.readHistory(OrderLookupDocument.self, at: RequestPath("orders", String(id), "history"))
    query.print(answer) { Self.render($0.order, $1) }
  }

  private static func render(_ order: AccountOrderDocument, _ style: Style) -> String {
    var facts = Facts()
    facts.add("order", order.id)
    facts.add("client ID", order.clientId)
    facts.add("account", order.account)
    facts.add("instrument", order.instrument)
    facts.add("side", order.side)
    facts.add("state", order.state)
    facts.add("reason", order.reason)
    facts.add("limit", order.price.map { style.money(HumanText.decimal($0), isExact: true) })
    facts.add("filled", "\(HumanText.decimal(order.filled)) of \(HumanText.decimal(order.quantity))")
    facts.add("average price", order.averagePrice.map { style.money(HumanText.decimal($0)) })
    facts.add("fee", order.fee.map { style.money(HumanText.decimal($0)) })
    facts.add("placed", HumanText.time(order.placed))
    facts.add("last change", HumanText.time(order.time))
    return facts.render(style: style)
  }
}

extension AccountOrderDocument {
  /// The average price once it has closed with fills, and otherwise its limit.
  var shownPrice: String? { state == "open" ? price : averagePrice ?? price }
}
