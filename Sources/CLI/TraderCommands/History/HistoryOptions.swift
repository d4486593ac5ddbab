// What the commands on a node's history share: which account or page.

import APIModel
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

  func read<Document: Decodable>(_ type: Document.Type, at path: RequestPath, timeout: Duration) async throws
    -> Document
  {
    try await socket.api.readHistory(type, at: path, timeout: timeout).document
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
  static func footer(
    next: String?, _ coverage: CoverageDocument?, of rows: String, lacking: String? = nil, _ style: Style
  ) -> String {
    let older = next.map { "older \(rows): --cursor \(printable($0))\n" } ?? ""
    return older + (coverage?.warning(lacking: lacking ?? rows, style) ?? "")
  }
}

extension CoverageDocument {
  /// Where the node's history starts.
  var start: String { "height \(fromHeight), \(printable(HumanText.time(fromTime)))" }

  /// Empty if the node has the whole history.
  func warning(lacking rows: String, _ style: Style) -> String {
    complete ? "" : style(.yellow, "incomplete:") + " this node lacks \(rows) before \(start)\n"
  }
}

/// A date, or a date with a time of day.
struct DateArgument: TypedArgument {
  let value: TypedTime

  init(typed text: String) throws(TypedValueError) { value = try TypedTime(text) }
}
