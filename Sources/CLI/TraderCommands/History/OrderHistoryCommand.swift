// `novation order history` and `order show`: orders, closed ones included.

import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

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
  @Option(help: "Only these kinds: call, put, option, future or combo.") var kind: String?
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
    var orders: [JSONValue] = []
    var members: [String: JSONValue] = [:]
    var next: String? = cursor
    let progress: Progress = Progress("reading orders")
    repeat {
      let page: RequestPath = path.with("limit", String(min(Self.pageMax, limit - orders.count))).with("cursor", next)
      members = try await options.read(page, timeout: timeout.timeout.duration).object ?? [:]
      orders += members["orders"]?.array ?? []
      next = members["next"]?.string
      progress.update("\(orders.count) found")
    } while next != nil && orders.count < limit
    progress.finish()
    members["orders"] = .array(orders)
    guard !json.json else { return Terminal.output.line(JSONText.render(JSONValue.object(members))) }
    Terminal.output.show(Self.render(.object(members), Terminal.output.style))
  }

  private static func render(_ document: JSONValue, _ style: Style) -> String {
    let orders: [JSONValue] = document["orders"]?.array ?? []
    var text: String = orders.isEmpty ? "no orders\n" : ""
    // One table for each day leaves room for the instrument's name.
    var rest: ArraySlice<JSONValue> = orders[...]
    while let day = rest.first?.text("placed").prefix(10) {
      let ofDay: ArraySlice<JSONValue> = rest.prefix { $0.text("placed").hasPrefix(day) }
      rest = rest.dropFirst(ofDay.count)
      text +=
        style(.bold, printable(String(day))) + "\n" + table(ofDay).render(style: style) + (rest.isEmpty ? "" : "\n")
    }
    return text + PageOptions.footer(document, of: "orders", lacking: "orders that closed", style)
  }

  private static func table(_ orders: ArraySlice<JSONValue>) -> TextTable {
    var table: TextTable = TextTable([
      .init("TIME"), .init("ORDER", priority: .high), .init("INSTRUMENT", priority: .high), .init("SIDE"),
      .init("PRICE", .exactMoney), .init("FILLED", .right), .init("STATE", priority: .high),
      .init("FEE", .money, priority: .optional), .init("REASON", priority: .low),
    ])
    for order in orders {
      let hasFills: Bool = Decimal.parse(order.text("filled"), scale: Decimal.quantityScale) != 0
      // Why the engine ended or placed it.
      let isObvious: Bool = ["requested", "timeInForce"].contains(order.text("reason"))
      let note: String = order.text("origin") == "liquidation" ? "liquidation" : isObvious ? "" : order.text("reason")
      table.add([
        .init(String(order.text("placed").dropFirst(11).prefix(8))), .init(order.text("id")),
        .init(order.text("instrument")), .init(order.text("side"), order.text("side") == "buy" ? .green : .red),
        .init(order.shownPrice), .init("\(order.amount("filled"))/\(order.amount("quantity"))"),
        .init(order.text("state")), .init(hasFills ? order.cents("fee") : ""),
        .init(note),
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
    query.print(try await query.readHistory(RequestPath("orders", String(id), "history"))) { document, style in
      let order = document["order"] ?? .null
      var facts = Facts()
      for (label, text) in [
        ("order", order.text("id")), ("client ID", order.text("clientId")), ("account", order.text("account")),
        ("instrument", order.text("instrument")), ("side", order.text("side")), ("state", order.text("state")),
        ("reason", order.text("reason")), ("limit", style.money(order.amount("price"), isExact: true)),
        ("filled", "\(order.amount("filled")) of \(order.amount("quantity"))"),
        ("average price", style.money(order.amount("averagePrice"))), ("fee", style.money(order.amount("fee"))),
        ("placed", HumanText.time(order.text("placed"))), ("last change", HumanText.time(order.text("time"))),
      ] where !text.isEmpty { facts.add(label, printable(text)) }
      return facts.render(style: style)
    }
  }
}

extension JSONValue {
  /// A decimal member without trailing zeros.
  func amount(_ key: String) -> String { HumanText.decimal(text(key)) }

  /// An amount of money, rounded half away from zero.
  func cents(_ key: String) -> String {
    guard let micros = Decimal.parse(text(key), scale: Decimal.moneyScale) else { return text(key) }
    return Decimal.format(micros.saturatingAdding(micros.signum() * 5_000) / 10_000, scale: 2)
  }

  /// Of an order: the average price once it has closed with fills, and otherwise its limit.
  var shownPrice: String { amount(text("state") == "open" || text("averagePrice").isEmpty ? "price" : "averagePrice") }
}
