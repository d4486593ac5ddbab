// `novation order watch`: an account's orders and fills as they become final.

import APIModel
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
      guard let line = json ? Self.json(of: event) : Self.line(of: event) else { return true }
      if json { Terminal.output.line(line) } else { Terminal.output.show(printable(line) + "\n") }
      shown += 1
      return shown < count ?? .max && !Terminal.isOutputOver
    }
  }

  private static func json(of event: ServerSentEvent) -> String? {
    let names = ["event": event.event ?? "", "eventId": event.id ?? ""]
    return event.document(JSONValue.self).map { JSONText.render($0.merging(names), pretty: false) }
  }

  private static func line(of event: ServerSentEvent) -> String? {
    event.event == "fill"
      ? event.document(AccountFillDocument.self).map(line(ofFill:))
      : event.document(AccountOrderDocument.self).map(line(ofOrder:))
  }

  private static func line(ofFill fill: AccountFillDocument) -> String {
    let words = [
      HumanText.timeOfDay(fill.time), fill.order.map { "#\($0)" }, fill.kind == "trade" ? "fill" : fill.kind, fill.side,
      HumanText.decimal(fill.quantity), fill.instrument, "at \(HumanText.decimal(fill.price))",
    ]
    return line(words, notes: ["fee \(HumanText.decimal(fill.fee))"])
  }

  private static func line(ofOrder order: AccountOrderDocument) -> String {
    let words = [
      HumanText.timeOfDay(order.time), "#\(order.id)", order.state, order.side, HumanText.decimal(order.quantity),
      order.instrument, order.shownPrice.map { "at \(HumanText.decimal($0))" },
    ]
    var notes = (order.changes ?? []).filter { $0 == "amended" || $0 == "triggered" }
    let filled = HumanText.decimal(order.filled)
    if order.state != "filled", filled != "0" { notes.append("\(filled) filled") }
    if let reason = order.reason, reason != "requested" { notes.append(reason) }
    return line(words, notes: notes)
  }

  private static func line(_ words: [String?], notes: [String]) -> String {
    ([words.compactMap { $0 }.joined(separator: " ")] + notes).joined(separator: ", ")
  }
}
