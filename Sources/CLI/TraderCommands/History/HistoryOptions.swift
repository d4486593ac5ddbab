// What the commands on a node's history share: which account or page.

import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

struct HistoryOptions: ParsableArguments {
  @Argument(help: "Key name, address or account ID.") var account: String?
  @Option(help: "Use this key's account instead; no password is needed.", completion: .file()) var key: String?
  @OptionGroup var principal: PrincipalOption
  @OptionGroup var socket: SocketOption

  func validate() throws {
    if (account == nil) == (key == nil) { throw ValidationError("Give either an account or --key.") }
  }

  func accountID() throws -> AccountID {
    let keys: KeyLocator = KeyLocator(socket: socket.socket)
    let owner: PublicKey =
      try key.map { try keys.publicKey($0) } ?? PublicKey(words: keys.account(account ?? "").words)
    return try principal.account(socket: socket.socket, key: owner) ?? AccountID(owner)
  }

  func read(_ path: RequestPath, timeout: Duration) async throws -> JSONValue {
    try await socket.api.readHistory(path, timeout: timeout)
  }
}

/// One page of a history, and the lines that follow its table.
struct PageOptions: ParsableArguments {
  @Option(help: "Only from this date or time on.") var from: DateArgument?
  @Option(help: "Only up to this time, or through this date.") var to: DateArgument?
  @Option(help: "Number of rows, from 1 to 1000. (default: 200)") var limit: Int?
  @Option(help: "Continue an earlier listing at the cursor that it printed.") var cursor: String?

  var isEmpty: Bool { from == nil && to == nil && limit == nil && cursor == nil }

  func validate() throws {
    if let limit, !(1...1_000).contains(limit) {
      throw ValidationError("--limit is \(limit), but must be from 1 to 1000.")
    }
    if let from, let to, to.value.end < from.value.time { throw ValidationError("--to must not be before --from.") }
  }

  func narrow(_ path: RequestPath) -> RequestPath {
    path.with("since", from.map { ISO8601.format($0.value.time) }).with(
      "until", to.map { ISO8601.format($0.value.end) }
    )
    .with("limit", limit.map { String($0) }).with("cursor", cursor)
  }

  /// Where the next page begins, and what the node lacks.
  static func footer(_ document: JSONValue, of rows: String, lacking: String? = nil, _ style: Style) -> String {
    let next = document["next"]?.string.map { "older \(rows): --cursor \(printable($0))\n" } ?? ""
    return next + incompleteness(of: document, lacking: lacking ?? rows, style)
  }

  /// Empty if the node has the whole history.
  static func incompleteness(of document: JSONValue, lacking: String, _ style: Style) -> String {
    guard let coverage = document["coverage"], coverage["complete"] == false else { return "" }
    return style(.yellow, "incomplete:")
      + " this node lacks \(lacking) before height \(printable(coverage.text("fromHeight"))), "
      + "\(printable(HumanText.time(coverage.text("fromTime"))))\n"
  }
}

/// A date, or a date with a time of day.
struct DateArgument: TypedArgument {
  let value: TypedTime

  init(typed text: String) throws(TypedValueError) { value = try TypedTime(text) }
}
