// LINK-2: what a relayed set of records would do for one link. It is sorted out before any signature or path is checked.

import Clearing
import Governance
import Primitives
import Wire

struct Delivery {
  /// Whether the peer has the link's record.
  private(set) var provesLink: Bool = false
  /// The records of the next packets, in order.
  private(set) var packets: [[UInt8]] = []
  /// To the oldest unsettled packets, in order.
  private(set) var answers: [PacketAnswer] = []

  /// Skips packets and answers that another relayer has brought. Throws for gaps, and for records of anything else.
  init(_ records: CertifiedRecords, for link: Link, id: LinkID) throws(Rejection) {
    guard records.entries.count <= CertifiedRecords.requestEntriesMax else { throw Rejection(.tooLarge) }
    for entry in records.entries {
      switch entry.name.table {
      case LinkTable.packets: try add(packet: entry, for: link, id: id)
      case LinkTable.answers: try add(answer: entry, for: link, id: id)
      case LinkTable.links:
        guard entry.name == .link(id) else { throw Rejection(.wrongPeer) }
        guard entry.value != nil else { throw Rejection(.linkNotReady) }
        provesLink = true
      case RecordName.totals.table, GovernanceTable.committees: continue
      default: throw Rejection(.wrongPeer)
      }
    }
  }

  private mutating func add(packet entry: CertifiedRecords.Entry, for link: Link, id: LinkID) throws(Rejection) {
    guard let key = try? WireReader.decode(PacketKey.self, from: entry.name.key),
      key.link == id || Mutant.has(.packetLinkUnchecked)
    else { throw Rejection(.wrongPeer) }
    let next: UInt64 = link.received + UInt64(packets.count)
    guard key.number >= next || Mutant.has(.packetRepeatable) else { return }
    guard key.number <= next else { throw Rejection(.outOfSequence) }
    guard let record = entry.value else { throw Rejection(.unknownPacket) }
    packets.append(record)
  }

  private mutating func add(answer entry: CertifiedRecords.Entry, for link: Link, id: LinkID) throws(Rejection) {
    guard link.state != .conflicted else { throw Rejection(.linkStopped) }
    guard entry.value != nil else { throw Rejection(.unknownPacket) }
    guard var answer = entry.decode(PacketAnswer.self) else { throw Rejection(.malformed) }
    guard entry.name == .answer(answer.number, of: id) else { throw Rejection(.wrongPeer) }
    let next: UInt64 = link.settled + UInt64(answers.count)
    if Mutant.has(.answerNumberUnchecked) { answer.number = next }
    guard answer.number >= next else { return }
    guard answer.number == next else { throw Rejection(.outOfSequence) }
    guard next < link.sent else { throw Rejection(.unknownPacket) }
    answers.append(answer)
  }
}
