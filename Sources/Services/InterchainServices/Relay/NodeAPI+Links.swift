// A network's links, read as records, and the proofs that let them follow a peer's key.

import APIModel
public import Client
public import Interchain
public import Platform
public import Primitives
import Wire

extension NodeAPI {
  /// The links in the order of opening, without the first `start`.
  public func linkDirectory(from start: Int = 0, timeout: Duration) async throws(CommandFailure) -> [LinkEntry] {
    let names: [RecordName] = (min(start, LinkLimits.linksMax)..<LinkLimits.linksMax).map(RecordName.linkEntry)
    guard !names.isEmpty else { return [] }
    return try await records(names, timeout: timeout).values.prefix { $0 != nil }
      .map { (value: [UInt8]?) throws(CommandFailure) in try Self.decode(value ?? []) }
  }

  /// A link's record, with the height and time of the block at which it was read. `after` waits for a later block.
  public func link(_ id: LinkID, atLeast: Height = 0, after: Height? = nil, timeout: Duration)
    async throws(CommandFailure) -> (record: Link, height: Height, time: Timestamp)
  {
    let answer: RecordValues = try await records([.link(id)], atLeast: atLeast, after: after, timeout: timeout)
    guard let value: [UInt8] = answer.values[0] else {
      throw CommandFailure(.failed, "there is no link \(id.hex)", hint: "see `novation link list`")
    }
    return (try Self.decode(value), answer.height, answer.time)
  }

  /// LINK-12: for the succession of this generation; nil if the node has none. It is not verified here.
  public func committeeProof(_ generation: UInt32, timeout: Duration) async throws(CommandFailure) -> CommitteeProof? {
    let path = RequestPath("keys").with("consistency", "local").with("after", String(max(generation, 1) - 1))
    let keys = try await read(KeysDocument.self, at: path, timeout: timeout)
    let succession = keys.successions.first { $0.generation == generation }
    guard let text = succession?.committeeProof, let bytes = Hex.decode(text) else { return nil }
    return try? WireReader.decode(CommitteeProof.self, from: bytes)
  }

  private static func decode<Record: WireDecodable>(_ value: [UInt8]) throws(CommandFailure) -> Record {
    do {
      return try WireReader.decode(Record.self, from: value)
    } catch {
      throw failure(.malformed("a link's record is invalid: \(error)"))
    }
  }
}
