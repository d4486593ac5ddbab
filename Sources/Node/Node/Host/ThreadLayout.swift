// Which work shares the replica's thread (docs/architecture.md, "Threads").

public import Platform

/// Handing work to another thread costs more than most of that work, and pays only if the thread has a processor to itself.
public enum ThreadLayout: String, Sendable {
  /// The replica's loop also carries the peers and the API's socket, and verifies small amounts of signatures.
  case compact
  /// The peers and the API's socket have a loop each, and clients' signatures are verified beside the replica.
  case spread

  /// One each for the replica, the two other loops, and the verifiers with the ledger's writer.
  private static let spreadProcessorsMin: Int = 4

  package init(processors: Int) { self = processors >= Self.spreadProcessorsMin ? .spread : .compact }

  /// The layout for the processors that this process may use.
  public static func forThisProcess() throws(NodeError) -> ThreadLayout {
    ThreadLayout(processors: try UsableProcessors.current())
  }
}
