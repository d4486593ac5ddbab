// `novation export trades|settlements|fees|statement|interchain`: CSV or JSON of what the ledger holds.

import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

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
      let columns = [
        "height", "time", "sequence", "trade", "instrument", "price", "quantity", "takerSide", "taker", "maker",
        "takerOrder", "makerOrder", "takerFee", "makerFee", "combo",
      ]
      let account = try options.accountID
      // Both sides of a trade follow each other.
      var taker: JSONValue?
      try await options.run("trades", types: ["trade"], account: nil, columns) { event in
        guard event.text("role") == "maker", let first = taker else {
          taker = event
          return nil
        }
        taker = nil
        guard account == nil || [first.text("account"), event.text("account")].contains(account) else { return nil }
        let quantity = first.text("quantity")
        let sells = quantity.hasPrefix("-")
        return [
          first["height"], first["time"], first["sequence"], first["trade"], first["instrument"], first["price"],
          .string(sells ? String(quantity.dropFirst()) : quantity), sells ? "sell" : "buy", first["account"],
          event["account"], first["order"], event["order"], first["fee"], event["fee"], first["detail"],
        ]
      }
    }
  }

  struct Settlements: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "settlements", abstract: "Export the settlement of each position at expiry.",
      discussion: "The quantity is the position that was settled, negative for a short one.")
    @OptionGroup var options: ExportOptions
    func run() async throws {
      let columns = ["height", "time", "sequence", "instrument", "price", "account", "quantity", "amount"]
      try await options.run("settlements", types: ["settlement"], account: options.accountID, columns) { event in
        columns.map { event[$0] }
      }
    }
  }

  struct Fees: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "fees", abstract: "Export the fee for each side of each trade.")
    @OptionGroup var options: ExportOptions
    func run() async throws {
      let columns = ["height", "time", "sequence", "trade", "instrument", "account", "role", "quantity", "fee"]
      try await options.run("fees", types: ["trade"], account: options.accountID, columns) { event in
        columns.map { event[$0] }
      }
    }
  }

  struct InterchainEvents: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "interchain", abstract: "Export the events of swaps, links and shards.",
      discussion: "The cash and positions that they move are in the account's statement.")
    @OptionGroup var options: ExportOptions
    func run() async throws {
      let common: [String] = ["height", "time", "sequence", "type"]
      let own: [String] = ["subject", "number", "account", "amount", "detail", "reason"]
      let types: [String] = InterchainEvent.Kind.allCases.map { "\($0)" }
      try await options.run("interchain", types: types, account: options.accountID, common + own) { event in
        common.map { event[$0] } + own.map { event["interchain"]?[$0] }
      }
    }
  }

  struct Statement: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "statement",
      abstract: "Export every change to an account's cash and positions, including realised P&L.",
      discussion: """
        The amount column is the cash received (negative if paid), excluding the fee; balance is the cash after \
        the row. A futures trade has no amount: its P&L is realised when the position is closed, in a separate \
        row of type gain. The quantities of an instrument add up to the position.
        """)
    @OptionGroup var options: ExportOptions

    func validate() throws {
      if options.account == nil { throw ValidationError("A statement needs --account.") }
    }

    func run() async throws {
      let beforeBalance = ["height", "time", "sequence", "type", "instrument", "quantity", "price", "amount", "fee"]
      let afterBalance = ["counterparty", "trade", "order", "detail"]
      // The balance is known now; what moved it since then leads back to every row.
      let account = try options.accountID ?? ""
      let present = try await options.socket.api.read(
        RequestPath("accounts", account), timeout: options.timeout.timeout.duration)
      guard var balance = Self.money(present["balances"]?["USD"]), let height = present["height"]?.integer else {
        throw CommandFailure(
          .failed, "the node's response has no balance",
          hint: "check that the node and this program are the same version")
      }
      var rows: [(event: JSONValue, balance: Amount)] = []
      let last = try await options.read(types: [], account: account, through: UInt64(clamping: height)) {
        rows.append((Self.withChangeOfPosition($0), 0))
      }
      for place in rows.indices.reversed() {
        rows[place].balance = balance
        let event = rows[place].event
        let moved = Int128(Self.money(event["amount"]) ?? 0) - Int128(Self.money(event["fee"]) ?? 0)
        balance = Amount(clamping: Int128(balance) - moved)
      }
      let sheet = ExportSheet("statement", beforeBalance + ["balance"] + afterBalance, isJSON: options.json.json)
      for (event, balance) in rows where (event["height"]?.integer).map({ UInt64(clamping: $0) <= last }) ?? false {
        let cash = JSONValue.string(Decimal.format(balance, scale: Decimal.moneyScale))
        sheet.add(beforeBalance.map { event[$0] } + [cash] + afterBalance.map { event[$0] })
      }
      sheet.end(through: last)
    }

    /// A settlement's event has the position that it ends, and every other event the change of a position.
    private static func withChangeOfPosition(_ event: JSONValue) -> JSONValue {
      guard event["type"] == "settlement", var members = event.object else { return event }
      let position = event.text("quantity")
      members["quantity"] = .string(position.hasPrefix("-") ? String(position.dropFirst()) : "-" + position)
      return .object(members)
    }

    private static func money(_ value: JSONValue?) -> Amount? {
      value?.string.flatMap { Decimal.parse($0, scale: Decimal.moneyScale) }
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

  /// Prints a row for each event of which `row` makes one.
  func run(
    _ name: String, types: [String], account: String?, _ columns: [String], _ row: (JSONValue) -> [JSONValue?]?
  ) async throws {
    let sheet = ExportSheet(name, columns, isJSON: json.json)
    let last = try await read(types: types, account: account, through: nil) { event in
      if let cells = row(event) { sheet.add(cells) }
    }
    sheet.end(through: last)
  }

  /// Every event of what was asked for, and more of them `through` a height, for which it waits. Returns the last height of
  /// what was asked for.
  func read(
    types: [String], account: String?, through end: UInt64?, _ take: (JSONValue) -> Void
  ) async throws -> UInt64 {
    let range: ExportRange = try await ExportRange(
      from: self.from, to: self.to, api: socket.api, timeout: timeout.timeout.duration)
    if let last = range.emptyAfter { return last }
    let (from, to): (Height?, Height?) = (range.from, range.to)
    let progress: Progress = Progress("exporting")
    defer { progress.finish() }
    let deadline = ContinuousClock.now + timeout.timeout.duration
    var next = from
    while true {
      let path = RequestPath("events").with("from", next.map { String($0) })
        .with("to", (end ?? to).map { String($0) })
        .with("account", account).with("types", types.isEmpty ? nil : types.joined(separator: ","))
      let page = try await socket.api.read(path, timeout: timeout.timeout.duration)
      guard let head = page["head"]?.integer, let last = page["to"]?.integer else {
        throw CommandFailure(
          .failed, "the node's response has no height",
          hint: "check that the node and this program are the same version")
      }
      if let from, from > UInt64(clamping: head) {
        throw CommandFailure(
          .failed, "the ledger ends at height \(head)",
          hint: "height \(from) does not exist yet; lower --from or try again later")
      }
      for event in page["events"]?.array ?? [] { take(event) }
      if !Terminal.output.isInteractive {
        progress.update("height \(last) of \(min(to ?? .max, UInt64(clamping: head)))")
      }
      // Nobody takes the rest.
      if Terminal.isOutputOver { throw ExitCode.success }
      next = UInt64(clamping: last) &+ 1
      if let more = page["next"]?.integer, more > 0 { continue }
      guard let end, UInt64(clamping: last) < end else { return min(UInt64(clamping: last), to ?? .max) }
      guard ContinuousClock.now < deadline else {
        throw CommandFailure(.failed, "the node has stored nothing after height \(last)", hint: "see `novation doctor`")
      }
      try await Task.sleep(for: .milliseconds(50))
    }
  }
}

/// Rows that are printed as they come, for there may be any number of them: lines below a heading, or one JSON document
/// with an object for each.
final class ExportSheet {
  private let name: String
  private let columns: [String]
  private let isJSON: Bool
  private var rows = 0

  init(_ name: String, _ columns: [String], isJSON: Bool) {
    (self.name, self.columns, self.isJSON) = (name, columns, isJSON)
  }

  /// Only before the first row: what is refused at once leaves no half of a document.
  private var heading: String { rows > 0 ? "" : isJSON ? "{\"\(name)\": [" : CSV.line(columns) + "\n" }

  func add(_ cells: [JSONValue?]) {
    if isJSON {
      let row = Dictionary(uniqueKeysWithValues: zip(columns, cells.map { $0 ?? .null }))
      Terminal.output.write(heading + (rows > 0 ? ",\n" : "\n") + JSONText.render(row, pretty: false))
    } else {
      Terminal.output.write(heading + CSV.line(cells.map { $0?.scalarText ?? "" }) + "\n")
    }
    rows += 1
  }

  /// Says where the next export goes on.
  func end(through last: UInt64) {
    Terminal.output.write(
      heading + (isJSON ? "\n], \"through\": \(last), \"next\": \(last &+ 1)}\n" : ""))
    Terminal.error.line("exported through height \(last); continue with --from \(last &+ 1)")
  }
}

/// RFC 4180, with line feeds.
enum CSV {
  static func line(_ cells: [String]) -> String { cells.map(cell).joined(separator: ",") }

  private static func cell(_ text: String) -> String {
    guard text.contains(where: { ",\"\n\r".contains($0) }) else { return text }
    return "\"" + text.replacing("\"", with: "\"\"") + "\""
  }
}
