// `novation order watch`: an account's orders and fills as they become final.

import ArgumentParser
import Client
import Platform
import Primitives

struct OrderWatchCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "watch", abstract: "Stream an account's order updates and fills.",
    discussion: """
      An interrupted stream resumes without gaps or repeats. With --json, each line has the kind of its event in \
      "event" and its position in "eventId"; give the last one to --after to continue in a later run, on any node.
      """)

  @OptionGroup var options: HistoryOptions
  @OptionGroup var stream: StreamOptions
  @Flag(help: "Print one JSON document for each event.") var json: Bool = false

  func run() async throws {
    let path: RequestPath = RequestPath("stream").with("topics", "account").with("account", try options.accountID().hex)
    try await stream.follow(path, on: options.socket) { event in
      guard !json else { return Terminal.output.line(JSONText.render(event, pretty: false)) }
      Terminal.output.show(Self.line(event, isFill: event.text("event") == "fill") + "\n")
    }
  }

  private static func line(_ event: JSONValue, isFill: Bool) -> String {
    let price: String = event.shownPrice.isEmpty ? "" : "at \(event.shownPrice)"
    let order: String = event.text(isFill ? "order" : "id")
    let words: [String] = [
      String(event.text("time").dropFirst(11).prefix(8)), order.isEmpty ? "" : "#\(order)",
      isFill ? (event.text("kind") == "trade" ? "fill" : event.text("kind")) : event.text("state"), event.text("side"),
      event.amount("quantity"), event.text("instrument"), price,
    ]
    let notes: [String] = isFill ? ["fee \(event.amount("fee"))"] : notes(event)
    return printable(([words.filter { !$0.isEmpty }.joined(separator: " ")] + notes).joined(separator: ", "))
  }

  private static func notes(_ order: JSONValue) -> [String] {
    var notes: [String] = (order["changes"]?.array ?? []).compactMap(\.string).filter {
      $0 == "amended" || $0 == "triggered"
    }
    if order.text("state") != "filled", order.amount("filled") != "0" {
      notes.append("\(order.amount("filled")) filled")
    }
    if !["", "requested"].contains(order.text("reason")) { notes.append(order.text("reason")) }
    return notes
  }
}
