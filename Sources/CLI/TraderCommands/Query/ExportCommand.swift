// `novation export trades|settlements|fees|statement|interchain`: CSV or JSON of what the ledger holds.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Exports
import Platform
import Primitives
import Server

struct ExportCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export", abstract: "Export trades, settlements, fees or account statements as CSV or JSON.",
    discussion: """
      Rows come from the node's ledger in chain order, from --from to --to. Each is a height, a date or a time \
      (UTC); a date in --to includes that day. A missing height is an error, so an export never has gaps. The last \
      line on standard error gives the --from value for the next export. \
      Each event has the same sequence number on every node.
      """,
    subcommands: [Trades.self, Settlements.self, Fees.self, Statement.self, InterchainEvents.self])

  struct Trades: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "trades", abstract: "Export trades, one row per trade with both sides.")
    @OptionGroup var options: ExportOptions
    func run() async throws {
      let account = try options.accountID
      let filter = RequestPath("events").with("types", "trade").with("tradesOf", account ?? "all")
      try await options.run("trades", filter, EventColumns.trades) { events in
        // A node that ignores the parameter sends both sides of everybody's trades.
        guard let first = events.first, first.makerOrder == nil else { return }
        throw CommandFailure(
          .failed, "the node's release is too old for this export",
          hint: "upgrade the node, or use the client of its release")
      }
    }
  }

  struct Settlements: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "settlements", abstract: "Export the settlement of each position at expiry.",
      discussion: "The quantity is the position that was settled, negative for a short one.")
    @OptionGroup var options: ExportOptions
    func run() async throws {
      try await options.run("settlements", options.events(of: ["settlement"]), EventColumns.settlements)
    }
  }

  struct Fees: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "fees", abstract: "Export the fee for each side of each trade.")
    @OptionGroup var options: ExportOptions
    func run() async throws {
      try await options.run("fees", options.events(of: ["trade"]), EventColumns.fees)
    }
  }

  struct InterchainEvents: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "interchain", abstract: "Export the events of swaps, links and shards.",
      discussion: "The cash and positions that they move are in the account's statement.")
    @OptionGroup var options: ExportOptions
    func run() async throws {
      let types = InterchainEvent.Kind.allCases.map { "\($0)" }
      try await options.run("interchain", options.events(of: types), EventColumns.interchain)
    }
  }

  struct Statement: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "statement",
      abstract: "Export every change to an account's cash and positions, including realised P&L.",
      discussion: """
        The amount column is the cash received (negative if paid), excluding the fee; balance is the cash after \
        the row. A futures trade has no amount: its P&L is realised when the position is closed, in a separate \
        row of type gain, which includes a perpetual's funding. The quantities of an instrument add up to the position.

        With --summary, the rows are the opening positions at their marks, the opening cash and equity, the \
        period's payments and P&L, and the closing positions, cash and equity. The period is that of `novation pnl`: \
        --from and --to are dates or whole minutes of market time.
        """)
    @OptionGroup var options: ExportOptions
    @Flag(help: "List the opening and closing positions, marks and equity instead.") var summary: Bool = false

    func validate() throws {
      if options.account == nil { throw ValidationError("A statement needs --account.") }
      if summary { _ = try StatementSummary(options) }
    }

    func run() async throws {
      guard !summary else { return try await StatementSummary(options).export() }
      // The balance is known now; what moved it since then leads back to every row.
      let account = try options.accountID ?? ""
      let present = try await options.socket.api.read(
        AccountDocument.self, at: RequestPath("accounts", account), timeout: options.timeout.timeout.duration)
      guard var balance = Self.money(present.balances["USD"]) else {
        throw CommandFailure(
          .failed, "the node's response has no balance",
          hint: "check that the node and this program are the same version")
      }
      var rows: [Row] = []
      let filter = RequestPath("events").with("account", account)
      let last = try await options.read(filter, through: present.height) { events in
        for event in events { rows.append((event, 0)) }
      }
      for place in rows.indices.reversed() {
        rows[place].balance = balance
        let event = rows[place].event
        let moved = Int128(Self.money(event.amount) ?? 0) - Int128(Self.money(event.fee) ?? 0)
        balance = Amount(clamping: Int128(balance) - moved)
      }
      let sheet = ExportSheet("statement", Self.columns, isJSON: options.json.json)
      sheet.add(rows.filter { $0.event.height <= last })
      sheet.end(through: last)
    }

    private typealias Row = (event: EventDocument, balance: Amount)

    private static var columns: [ExportColumn<Row>] {
      [
        .number("height") { $0.event.height }, .text("time") { $0.event.time },
        .number("sequence") { $0.event.sequence }, .text("type") { $0.event.type },
        .text("instrument") { $0.event.instrument },
        // A settlement's event has the position that it ends, and every other event the change of a position.
        .text("quantity") { $0.event.type == "settlement" ? $0.event.oppositeQuantity : $0.event.quantity },
        .text("price") { $0.event.price }, .text("amount") { $0.event.amount }, .text("fee") { $0.event.fee },
        .text("balance") { Decimal.format($0.balance, scale: Decimal.moneyScale) },
        .text("counterparty") { $0.event.counterparty }, .number("trade") { $0.event.trade },
        .text("order") { $0.event.order }, .text("detail") { $0.event.detail },
      ]
    }

    private static func money(_ text: String?) -> Amount? {
      text.flatMap { Decimal.parse($0, scale: Decimal.moneyScale) }
    }
  }
}

struct ExportOptions: ParsableArguments {
  @Option(help: "First height, date or time. (default: the oldest in the ledger)") var from: ExportBound?
  @Option(help: "Last height, date or time. (default: the newest stored)") var to: ExportBound?
  @Option(help: "Key name, address or account ID.") var account: String?
  @OptionGroup var socket: SocketOption
  @OptionGroup var timeout: TimeoutOption
  @OptionGroup var json: JSONFlag

  func validate() throws {
    if case .height(let from) = from, from >= ordinalLimit {
      throw ValidationError("--from is \(from), but must be a height below \(ordinalLimit).")
    }
    if case .time(let from) = from, case .time(let to) = to, to.end < from.time {
      throw ValidationError("--to must not be before --from.")
    }
    if case .height(let from) = from, case .height(let to) = to, to < from {
      throw ValidationError("--to is \(to), but must not be below --from, which is \(from).")
    }
  }

  var accountID: String? {
    get throws { try account.map { try KeyLocator(socket: socket.socket).account($0).hex } }
  }

  /// The request for the events of these types, and of the account if one is given.
  func events(of types: [String]) throws -> RequestPath {
    RequestPath("events").with("account", try accountID).with("types", types.joined(separator: ","))
  }

  /// Prints the events that `filter` asks for. `check` can refuse each page of them.
  func run(
    _ name: String, _ filter: RequestPath, _ columns: [ExportColumn<EventDocument>],
    check: ([EventDocument]) throws -> Void = { _ in }
  ) async throws {
    let sheet = ExportSheet(name, columns, isJSON: json.json)
    let last = try await read(filter, through: nil) { events in
      try check(events)
      sheet.add(events)
    }
    sheet.end(through: last)
  }

  /// Every page of the events that were asked for, and more of them `through` a height, for which it waits. Returns the last
  /// height of what was asked for.
  func read(_ filter: RequestPath, through end: UInt64?, _ take: ([EventDocument]) throws -> Void) async throws
    -> UInt64
  {
    let range: ExportRange = try await ExportRange(
      from: self.from, to: self.to, api: socket.api, timeout: timeout.timeout.duration)
    if let last = range.emptyAfter { return last }
    let (from, to): (Height?, Height?) = (range.from, range.to)
    let progress: Progress = Progress("exporting")
    defer { progress.finish() }
    let deadline = ContinuousClock.now + timeout.timeout.duration
    let pages = ExportPages(
      api: socket.api, path: filter.with("to", (end ?? to).map { String($0) }), timeout: timeout.timeout.duration)
    var page = try await pages.page(from: from)
    while true {
      let head = page.end.head
      let last = page.end.to
      if let from, from > head {
        throw CommandFailure(
          .failed, "the ledger ends at height \(head)",
          hint: "height \(from) does not exist yet; lower --from or try again later")
      }
      // The node makes the next page while this one is decoded and printed.
      let isLast = page.end.next == nil
      async let following = isLast ? nil : try await pages.page(from: last.saturatingAdding(1))
      try take(try page.events())
      if !Terminal.output.isInteractive {
        progress.update("height \(last) of \(min(to ?? .max, head))")
      }
      // Nobody takes the rest.
      if Terminal.isOutputOver { throw ExitCode.success }
      if let next = try await following {
        page = next
        continue
      }
      guard let end, last < end else { return min(last, to ?? .max) }
      guard ContinuousClock.now < deadline else {
        throw CommandFailure(.failed, "the node has stored nothing after height \(last)", hint: "see `novation doctor`")
      }
      try await Task.sleep(for: .milliseconds(50))
      page = try await pages.page(from: last.saturatingAdding(1))
    }
  }
}
