// How a node that fetches a state asks a peer for the certified successions since its own group key (REKEY-8).
//
// They travel as a chunk of a state whose manifest is that key. A release that does not know this answers that it has no such
// state, and the limits on state queries (OBS-10) apply.

public import Execution
public import Primitives
public import Threshold
public import Wire

public struct SuccessionPage: Sendable, WireCodable {
  /// Each has about a kilobyte, and costs its reader one signature check.
  public static let countMax: Int = 256
  /// No manifest has this many chunks.
  private static let place: UInt32 = Checkpoint.place - 1

  /// Oldest first. A key that replaced a lost one leaves a gap.
  public var successions: [CertifiedSuccession]

  public init(_ successions: [CertifiedSuccession]) { self.successions = successions }

  /// The first successions from `key` on, among those that are `activated`. Nil if there is none.
  ///
  /// - Parameter certified: Looks up a generation in the state.
  public init?(
    from key: PublicKey, activated: [ActivatedSuccession], certified: (UInt32) -> CertifiedSuccession?
  ) {
    guard let first = activated.lastIndex(where: { $0.succession.oldKey == key }) else { return nil }
    successions = []
    for entry in activated[first...] where successions.count < Self.countMax {
      if let found = certified(entry.succession.generation) { successions.append(found) }
    }
    if successions.isEmpty { return nil }
  }

  public static func query(from key: PublicKey) -> StateQuery {
    StateQuery(manifest: Digest(words: key.words), chunk: place)
  }

  /// Nil for a query about anything else.
  public static func key(of query: StateQuery) -> PublicKey? {
    query.chunk == place ? PublicKey(words: query.manifest.words) : nil
  }

  public func encode(to writer: inout WireWriter) { writer.write(successions) }

  public init(from reader: inout WireReader) throws(WireError) {
    successions = try reader.readArray(limit: Self.countMax)
  }
}
