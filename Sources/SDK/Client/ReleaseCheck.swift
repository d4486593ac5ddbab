// Whether a node's release is recent enough for this client.

public import Platform
import Primitives
import Synchronization

/// A client works with nodes of its own release, of the one before, and of later ones. The answers of an older node lack
/// fields, so it gets one clear refusal. An instance is for one node, and asks it once. The same answer tells the
/// network's protocol version.
public final class ReleaseCheck: Sendable {
  /// The members of `StatusDocument` that must be read from a node of any release.
  private struct Release: Decodable {
    let version: String
    let protocolVersion: ProtocolVersion?
  }

  /// The release before this one.
  private static let oldest: [Int] = [0, 6, 0]
  private static let patience: Duration = .seconds(2)

  private let verdict: Mutex<Result<Void, CommandFailure>?> = Mutex(nil)
  private let highestVersion: Mutex<ProtocolVersion?> = Mutex(nil)

  public init() {}

  /// The highest that the node has shown.
  var protocolVersion: ProtocolVersion? { highestVersion.withLock { $0 } }

  func note(_ version: ProtocolVersion) { highestVersion.withLock { $0 = max($0 ?? 0, version) } }

  /// Throws if the node is too old. One that does not tell its release passes, and its answers then speak for themselves.
  public func require(of client: HTTPClient) async throws(CommandFailure) {
    if let known = verdict.withLock({ $0 }) { return try known.get() }
    let reply = try? await client.send(.get(RequestPath("status").description), timeout: Self.patience)
    let release = reply.flatMap { JSONText.parse(Release.self, $0.body) }
    if let version = release?.protocolVersion { note(version) }
    let found = Self.verdict(on: release?.version ?? "")
    verdict.withLock { $0 = found }
    try found.get()
  }

  private static func verdict(on release: String) -> Result<Void, CommandFailure> {
    let numbers = release.split(separator: ".").compactMap { Int($0) }
    guard numbers.count == oldest.count, numbers.lexicographicallyPrecedes(oldest) else { return .success(()) }
    return .failure(
      CommandFailure(
        .failed, "the node runs release \(name(numbers)), and this client needs \(name(oldest)) or later",
        hint: "upgrade the node, or use the client of its release"))
  }

  private static func name(_ numbers: [Int]) -> String { numbers.map { String($0) }.joined(separator: ".") }
}
