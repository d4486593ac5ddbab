// The options of every command that reads state.

package import ArgumentParser
package import Client
package import Platform

/// For a command that shows what no proof covers, such as a margin or a list.
package typealias QueryOptions = QueryArguments<NoProof>
/// For a command that shows a record of the state, and so offers `--proof`.
package typealias RecordQueryOptions = QueryArguments<ProofFlag>

/// How fresh, and with what proof.
package struct QueryArguments<Proof: ProofChoice>: ParsableArguments {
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
  @OptionGroup package var proof: Proof
  @OptionGroup package var timeout: TimeoutOption
  @OptionGroup package var json: JSONFlag

  package init() {}

  /// Reads the document at `path`, and prints it as `render` shows it to people. The JSON is printed without being decoded.
  package func show<Document: Decodable>(
    _ type: Document.Type, at path: RequestPath, _ render: (Document, Style) -> String
  ) async throws {
    guard json.json else { return print(try await read(type, at: path), render) }
    Terminal.output.line(JSONText.render(try await read(JSONValue.self, at: path).document))
  }

  package func read<Document: Decodable>(_ type: Document.Type, at path: RequestPath) async throws
    -> NodeAnswer<Document>
  {
    try await socket.api.answer(type, at: proven(path), timeout: timeout.timeout.duration)
  }

  /// For what an operator needs during a halt. Unless a consistency was asked for, the node's own state stands in for an answer
  /// that no quorum gives.
  package func readEvenIfHalted<Document: Decodable>(_ type: Document.Type, at path: RequestPath) async throws
    -> NodeAnswer<Document>
  {
    do {
      return try await read(type, at: path)
    } catch let failure as CommandFailure where failure.code == .failed && consistency == nil {
      let local = try await socket.api.answer(
        type, at: state(path, standard: .local), timeout: timeout.timeout.duration)
      Terminal.warn("this is the node's own state, which may be stale: \(failure.message)")
      return local
    }
  }

  /// As `read`, waiting for the node's history index if necessary.
  package func readHistory<Document: Decodable>(_ type: Document.Type, at path: RequestPath) async throws
    -> NodeAnswer<Document>
  {
    try await socket.api.readHistory(type, at: proven(path), timeout: timeout.timeout.duration)
  }

  /// The answer to a question about the same state that a read would see.
  package func ask<Document: Decodable>(_ type: Document.Type, at path: RequestPath, _ question: some Encodable)
    async throws -> NodeAnswer<Document>
  {
    try await socket.api.answer(type, at: state(path), to: question, timeout: timeout.timeout.duration)
  }

  /// The node's JSON, or the document as `render` shows it to people, followed by the state that it describes.
  ///
  /// - Parameter edit: For a command whose JSON is a part of the node's, or has more.
  package func print<Document>(
    _ answer: NodeAnswer<Document>, json edit: (JSONValue) -> some Encodable, _ render: (Document, Style) -> String
  ) {
    guard !json.json else { return Terminal.output.line(JSONText.render(edit(answer.json))) }
    let style = Terminal.output.style
    Terminal.output.show(render(answer.document, style))
    guard let state = answer.state else { return }
    Terminal.output.line(style(.dim, "at height \(state.height), \(printable(state.consistency))"))
  }

  package func print<Document>(_ answer: NodeAnswer<Document>, _ render: (Document, Style) -> String) {
    print(answer, json: { $0 }, render)
  }

  /// For a screen that is drawn again and again. It reads the node's own state unless told otherwise, and never waits long.
  package func readLive<Document: Decodable>(_ type: Document.Type, at path: RequestPath) async throws -> Document {
    try await socket.api.read(
      type, at: state(path, standard: .local), timeout: min(timeout.timeout.duration, .seconds(5)))
  }

  private func state(_ path: RequestPath, standard: Consistency = .linearizable) -> RequestPath {
    path.with("consistency", (consistency ?? standard).rawValue).with("atLeast", atLeast.map { String($0) })
  }

  private func proven(_ path: RequestPath) -> RequestPath { state(path).with("proof", proof.isWanted ? "true" : nil) }
}

extension NodeAPI {
  /// A node builds its index on the first request, which can take minutes. The timeout is for each answer.
  package func readHistory<Document: Decodable>(_ type: Document.Type, at path: RequestPath, timeout: Duration)
    async throws -> NodeAnswer<Document>
  {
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
      if reply.status == 200 { return try NodeAnswer(reply.body) }
      let refusal: (code: String, failure: CommandFailure) = NodeAPI.refusal(reply)
      guard refusal.code == "indexing" else { throw refusal.failure }
      progress.update(refusal.failure.message)
      try await Task.sleep(for: .milliseconds(200))
    }
  }
}
