// The options of every command that reads state.

package import ArgumentParser
package import Client
package import Platform

/// How fresh, and with what proof.
package struct QueryOptions: ParsableArguments {
  enum Consistency: String, WordArgument { case linearizable, causal, local, speculative }

  @OptionGroup package var socket: SocketOption
  @Option(
    help: """
      linearizable includes everything final before the request; causal includes everything up to --at-least; \
      local may be stale; speculative includes executed blocks that may still be rolled back. \
      (default: linearizable)
      """)
  var consistency: Consistency?
  @Option(help: "Require state at this height or later.") var atLeast: UInt64?
  @Flag(help: "Include a proof where one is available; see `novation verify`.") package var proof = false
  @OptionGroup package var timeout: TimeoutOption
  @OptionGroup package var json: JSONFlag

  package init() {}

  package func read(_ path: RequestPath) async throws -> JSONValue {
    try await socket.api.read(state(path).with("proof", proof ? "true" : nil), timeout: timeout.timeout.duration)
  }

  /// The same, waiting for the node's history index if necessary.
  package func readHistory(_ path: RequestPath) async throws -> JSONValue {
    try await socket.api.readHistory(state(path).with("proof", proof ? "true" : nil), timeout: timeout.timeout.duration)
  }

  /// The answer to a question about the same state that a read would see.
  package func ask(_ path: RequestPath, _ question: JSONValue) async throws -> JSONValue {
    try await socket.api.ask(state(path), question, timeout: timeout.timeout.duration)
  }

  /// For a screen that is drawn again and again. It reads the node's own state unless told otherwise, and never waits long.
  package func readLive<Document: Decodable>(_ type: Document.Type, at path: RequestPath) async throws -> Document {
    try await socket.api.read(
      type, at: state(path, standard: .local), timeout: min(timeout.timeout.duration, .seconds(5)))
  }

  private func state(_ path: RequestPath, standard: Consistency = .linearizable) -> RequestPath {
    path.with("consistency", (consistency ?? standard).rawValue).with("atLeast", atLeast.map { String($0) })
  }

  /// The document as JSON, or as `render` shows it to people.
  package func print(_ document: JSONValue, _ render: (JSONValue, Style) -> String) {
    if json.json {
      Terminal.output.line(JSONText.render(document))
      return
    }
    let style = Terminal.output.style
    Terminal.output.show(render(document, style))
    if let height = document["height"]?.integer, let consistency = document["consistency"]?.string {
      Terminal.output.line(style(.dim, "at height \(height), \(consistency)"))
    }
  }

  package func print(_ document: JSONValue, _ render: (Style) -> String) { print(document) { render($1) } }

  /// The same for a view of one of the API's types. The JSON keeps the members that this release does not know.
  package func print<Document: Decodable>(
    _ document: JSONValue, as type: Document.Type, _ render: (Document, Style) -> String
  ) throws(CommandFailure) {
    guard !json.json else { return Terminal.output.line(JSONText.render(document)) }
    let typed = try document.decoded(as: type)
    print(document) { (style: Style) -> String in render(typed, style) }
  }
}

extension NodeAPI {
  /// A node builds its index on the first request, which can take minutes. The timeout is for each answer.
  package func readHistory(_ path: RequestPath, timeout: Duration) async throws -> JSONValue {
    let progress: Progress = Progress("indexing")
    defer { progress.finish() }
    while true {
      let reply: HTTPReply
      do {
        reply = try await sendPatiently(.get(path.description), timeout + .seconds(9))
      } catch {
        throw NodeAPI.failure(error)
      }
      try await releaseCheck?.require(of: client)
      if reply.status == 200, let document = JSONText.parse(JSONValue.self, reply.body) { return document }
      let refusal: (code: String, failure: CommandFailure) = NodeAPI.refusal(reply)
      guard refusal.code == "indexing" else { throw refusal.failure }
      progress.update(refusal.failure.message)
      try await Task.sleep(for: .milliseconds(200))
    }
  }
}
