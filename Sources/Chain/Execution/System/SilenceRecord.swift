// Which validators the chain has not heard from since a change was proposed (CHANGE-11 of docs/spec/protocol/validators.md).
//
// A hand-over cannot tell a dead member from one that restarts. But if a member has been silent since before the proposal, then
// a whole quorum has voted in its absence, and no single validator has picked the moment.

import Governance
import Ledger
import Primitives
import Wire

/// A proposal enters every validator, and each leaves again with its next block or batch. So the record changes only a few times
/// for each proposal, and does not exist while everybody has spoken.
struct SilenceRecord: TableRecord {
  private struct Entry: Equatable, Sendable, WireCodable {
    let key: PublicKey
    /// The first block with a proposal after which the validator has said nothing.
    let since: Height

    init(key: PublicKey, since: Height) {
      self.key = key
      self.since = since
    }

    func encode(to writer: inout WireWriter) {
      writer.write(key)
      writer.write(since)
    }

    init(from reader: inout WireReader) throws(WireError) {
      key = try reader.readBytes32()
      since = try reader.readOrdinal()
    }
  }

  /// In the order of the committee.
  private let entries: [Entry]

  /// The record after the block at `height`, which `members` ordered. Nil if nobody is silent.
  ///
  /// - Parameter conduct: Nil for a block that an election chose. An attacker may control the delays then, so it excuses everybody.
  init?(
    after earlier: SilenceRecord?, height: Height, hasProposal: Bool, members: [PublicKey], conduct: BlockConduct?
  ) {
    guard let conduct else { return nil }
    var silent: [Entry] = []
    for (place, key) in members.enumerated() {
      let index = ValidatorIndex(truncatingIfNeeded: place)
      let isHeard = conduct.leader == index || conduct.spoke.contains(index)
      if !isHeard, let entry = earlier?.entries.first(where: { $0.key == key }) {
        silent.append(entry)
      } else if hasProposal {
        silent.append(Entry(key: key, since: height))
      }
    }
    guard !silent.isEmpty else { return nil }
    entries = silent
  }

  /// The identity keys of those who have said nothing after the block at `height`, which had a proposal.
  func members(silentSince height: Height) -> [PublicKey] { entries.filter { $0.since <= height }.map(\.key) }

  func encode(to writer: inout WireWriter) { writer.write(entries) }

  init(from reader: inout WireReader) throws(WireError) {
    entries = try reader.readArray(of: Entry.self, limit: NetworkLimits.maxValidators)
  }
}
