// SCRUB-3: collects the validators' copies of one block until more of them agree than can be faulty.
//
// A copy travels as the chunks of a state whose manifest is a height. A release that does not know this answers that it has no
// such state, and the limits on state queries (OBS-10) apply.

public import Execution
public import Ledger
public import Primitives
import Wire

public struct BlockPoll {
  /// A shorter piece, which may be empty, is the last.
  private static let pieceBytes: Int = 1 << 20

  public let firstQuery: StateQuery
  private let faults: Int
  /// What has come from each validator that has more to send.
  private var open: [ValidatorIndex: [UInt8]] = [:]
  private var copies: [Digest: [BlockCopy]] = [:]

  public init(height: Height, validators: [ValidatorIndex], faults: Int) {
    firstQuery = StateQuery(manifest: Digest(words: (0, 0, 1, height)), chunk: 0)
    self.faults = Mutant.has(.repairTrustsOnePeer) ? 0 : faults
    for validator in validators { open[validator] = [] }
  }

  /// Copies of one content, of which at least one is honest.
  public var agreed: [BlockCopy]? { copies.values.first { $0.count > faults } }

  /// Whether no further answer can change the result.
  public var isOver: Bool { agreed != nil || (copies.values.map(\.count).max() ?? 0) + open.count <= faults }

  /// Returns what to ask the same validator next.
  public mutating func take(_ piece: [UInt8]?, for query: StateQuery, from validator: ValidatorIndex) -> StateQuery? {
    guard query.manifest == firstQuery.manifest, open[validator]?.count == Int(query.chunk) * Self.pieceBytes,
      var bytes = open.removeValue(forKey: validator), let piece
    else { return nil }
    bytes += piece
    if piece.count == Self.pieceBytes, bytes.count <= BlockCopy.bytesMax {
      open[validator] = bytes
      return StateQuery(manifest: query.manifest, chunk: query.chunk + 1)
    }
    if let copy = try? WireReader.decode(BlockCopy.self, from: bytes), copy.block.height == Self.height(of: query) {
      copies[copy.contentHash, default: []].append(copy)
    }
    return nil
  }

  /// Nil for a query about a real state.
  public static func height(of query: StateQuery) -> Height? {
    let words = query.manifest.words
    return (words.0, words.1, words.2) == (0, 0, 1) ? words.3 : nil
  }

  /// Nil if the ledger does not have the whole block.
  public static func answer(_ query: StateQuery, from store: any LedgerStore) -> [UInt8]? {
    guard let height = height(of: query), let bytes = (try? BlockCopy(at: height, in: store))?.wireBytes else {
      return nil
    }
    // A piece beyond the end gets the first one, because a peer is charged for the bytes that it is sent.
    let start = Int(query.chunk) * pieceBytes
    return Array(bytes.dropFirst(start <= bytes.count ? start : 0).prefix(pieceBytes))
  }
}
