// `novation order watch`: an account's orders and fills as they become final.

import ArgumentParser
import Client
import CommandKit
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
  @Option(help: "Only this instrument; may be repeated.") var instrument: [String] = []
  @Option(help: "Start at this height. (default: the next block)") var from: UInt64?
  @Option(help: "Start after the event with this ID.") var after: String?
  @Option(help: "Exit after this many events. (default: no limit)") var count: UInt64?
  @Flag(help: "Print one JSON document for each event.") var json: Bool = false

  func validate() throws {
    if from != nil, after != nil { throw ValidationError("Give --from or --after, not both.") }
    if count == 0 { throw ValidationError("--count is 0, but must be at least 1.") }
    if let after, after.wholeMatch(of: /[0-9]{1,20}(\.[a-z0-9]{1,20}){0,3}/) == nil {
      throw ValidationError("--after must be an event ID, such as 1200.fill.0.")
    }
  }

  func run() async throws {
    let path: RequestPath = RequestPath("stream").with("topics", "account").with("account", try options.accountID().hex)
      .with("instruments", instrument.isEmpty ? nil : instrument.joined(separator: ","))
      .with("from", from.map { String($0) })
    var subscription: EventSubscription = EventSubscription(target: path.description, after: after)
    subscription.onWarning = { Terminal.error.line(Terminal.error.style(.yellow, "warning:") + " " + $0) }
    var shown: UInt64 = 0
    var reported: String? = ""
    try await subscription.follow(options.socket.api.client) { failure in
      if failure?.message != reported { Terminal.error.line(failure.map { "retrying: \($0.message)" } ?? "watching") }
      reported = failure?.message
    } take: { event in
      guard var members = JSONText.parse(JSONValue.self, Array(event.data.utf8))?.object else { return true }
      if json {
        members["event"] = .string(event.event ?? "")
        members["eventId"] = .string(event.id ?? "")
        Terminal.output.line(JSONText.render(JSONValue.object(members), pretty: false))
      } else {
        let line = event.event == "fill" ? Self.line(ofFill: .object(members)) : Self.line(ofOrder: .object(members))
        Terminal.output.show(line + "\n")
      }
      shown += 1
      return shown < count ?? .max && !Terminal.isOutputOver
    }
  }

  private static func line(ofFill fill: JSONValue) -> String {
    let kind = fill.text("kind") == "trade" ? "fill" : fill.text("kind")
    return line(fill, order: fill.text("order"), state: kind, notes: ["fee \(fill.amount("fee"))"])
  }

  private static func line(ofOrder order: JSONValue) -> String {
    line(order, order: order.text("id"), state: order.text("state"), notes: notes(order))
  }

  private static func line(_ event: JSONValue, order: String, state: String, notes: [String]) -> String {
    let price: String = event.shownPrice.isEmpty ? "" : "at \(event.shownPrice)"
    let words: [String] = [
      String(event.text("time").dropFirst(11).prefix(8)), order.isEmpty ? "" : "#\(order)", state, event.text("side"),
      event.amount("quantity"), event.text("instrument"), price,
    ]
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
