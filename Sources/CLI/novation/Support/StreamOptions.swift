// Where a command's event stream begins and ends.

import ArgumentParser
import Client
import Platform

struct StreamOptions: ParsableArguments {
  @Option(help: "Only this instrument; may be repeated.") var instrument: [String] = []
  @Option(help: "Start at this height. (default: the next block)") var from: UInt64?
  @Option(help: "Start after the event with this ID.") var after: String?
  @Option(help: "Exit after this many events. (default: no limit)") var count: UInt64?

  func validate() throws {
    if from != nil, after != nil { throw ValidationError("Give --from or --after, not both.") }
    if count == 0 { throw ValidationError("--count is 0, but must be at least 1.") }
    if let after, after.wholeMatch(of: /[0-9]{1,20}(\.[a-z0-9]{1,20}){0,3}/) == nil {
      throw ValidationError("--after must be an event ID, such as 1200.fill.0.")
    }
  }

  /// Passes on each event's document, with its kind in "event" and its position in "eventId".
  func follow(_ path: RequestPath, on socket: SocketOption, show: (JSONValue) -> Void) async throws {
    let path = path.with("instruments", instrument.isEmpty ? nil : instrument.joined(separator: ","))
      .with("from", from.map { String($0) })
    var subscription = EventSubscription(target: path.description, after: after)
    var shown: UInt64 = 0
    var reported: String? = ""
    try await subscription.follow(socket.api.client) { failure in
      if failure?.message != reported { Terminal.error.line(failure.map { "retrying: \($0.message)" } ?? "watching") }
      reported = failure?.message
    } take: { event in
      guard var members = JSONText.parse(JSONValue.self, Array(event.data.utf8))?.object else { return true }
      (members["event"], members["eventId"]) = (.string(event.event ?? ""), event.id.map(JSONValue.string) ?? .null)
      show(.object(members))
      shown += 1
      return shown < count ?? .max && !Terminal.isOutputOver
    }
  }
}
