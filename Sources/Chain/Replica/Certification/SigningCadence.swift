// Decides which blocks get a signing round (TSS-11 to TSS-13 of docs/spec/cryptography/threshold.md), and when an empty block
// has to bring one (PACE-9 of docs/spec/protocol/blocks.md).

import Primitives

/// A certificate proves all ancestors of its block, so a busy network needs only a few of them a second.
///
/// For example, at 100 blocks a second a leader plans a signature for about every sixteenth block. If the load then ends, the
/// next leader proposes one more block, which is empty and signed.
///
/// Every validator keeps its own cadence, from the times at which it saw blocks notarised. Header times are not used, because
/// a faulty leader chooses its own. Nothing here is agreed upon: a wrong decision costs a signature or delays a proof.
struct SigningCadence {
  /// A notarised block.
  struct Sighting {
    let hash: Digest
    let view: View
    let height: Height
    let hasPlan: Bool
    /// It orders no batch.
    let isEmpty: Bool
  }

  /// TSS-11: how long a block goes without a signing round above it. The rest of 200 ms is left for that round.
  static let unsignedTimeMax: Instant = 180 * Duration64.millisecond
  /// TSS-11: the network is busy while its last `busyBlocks` blocks were all notarised within `busyTime`.
  private static let busyBlocks: Int = 4
  private static let busyTime: Instant = 150 * Duration64.millisecond
  /// TSS-12: a round counts as failed if it has given no certificate this many blocks later.
  private static let roundBlocks: Height = 4
  /// TSS-13: how long a request holds at least. A node repeats its own after half of that at the earliest, which leaves an
  /// observer within its limit on messages (OBS-1).
  private static let requestTime: Instant = 50 * Duration64.millisecond
  /// PACE-9: a closing block waits this long for work that would make it unnecessary.
  private static let closingPause: Instant = 15 * Duration64.millisecond
  /// PACE-9: how long a closing block is given to bring its certificate, before the next leader tries again.
  private static let retryPause: Instant = 100 * Duration64.millisecond

  /// How many blocks were notarised since the last one with a plan.
  private(set) var unsignedBlocks: UInt64 = 0
  private var newest: Sighting?
  /// The last block that orders something and has no plan.
  private var lastUnsigned: Height?
  /// When the last `busyBlocks` blocks were notarised, oldest first.
  private var times: [Instant] = []
  /// When the first block after the last plan was notarised; nil if the newest block has a plan.
  private var unsignedSince: Instant?
  /// The lowest block with a plan that no certificate is known to cover.
  private var openRound: Height?
  private var wantedUntil: Instant = .min
  /// No block with a plan has been notarised since the last request.
  private var isRequestOpen: Bool = false
  private var nextRequest: Instant = .min

  /// `certified` is the highest height with a certificate.
  mutating func note(_ block: Sighting, certified: Height, at now: Instant) {
    guard block.view > newest?.view ?? 0 else { return }
    newest = block
    if times.count == Self.busyBlocks { times.removeFirst() }
    times.append(now)
    unsignedSince = block.hasPlan ? nil : unsignedSince ?? now
    unsignedBlocks = block.hasPlan ? 0 : unsignedBlocks + 1
    if block.hasPlan { isRequestOpen = false }
    if !block.hasPlan, !block.isEmpty { lastUnsigned = block.height }
    if openRound ?? 0 <= certified { openRound = block.hasPlan ? block.height : nil }
  }

  /// Whether the block at `height`, which this node proposes now, is to be signed. `interval` is the minimum block interval
  /// (PACE-7): a network is no less busy for waiting that long before each block.
  func isRoundDue(at height: Height, certified: Height, interval: Instant, now: Instant) -> Bool {
    let busyTime = Self.busyTime + Instant(Self.busyBlocks) * interval
    guard !isWanted(at: now), times.count == Self.busyBlocks, let oldest = times.first, now - oldest < busyTime
    else { return true }
    // A plan is only its leader's word. If plans alone counted, one faulty leader could put off every real round.
    if let openRound, openRound > certified, height >= openRound + Self.roundBlocks, !Mutant.has(.failedRoundTrusted) {
      return true
    }
    guard let unsignedSince else { return false }
    // If this block goes unsigned, the next chance is notarised two blocks from now.
    let blockTime: Instant = (now - oldest) / Instant(Self.busyBlocks - 1)
    return now + 2 * blockTime >= unsignedSince + Self.unsignedTimeMax
  }

  /// PACE-9: when a block over `parent` is due only to be signed; nil if none is needed. `faults` is how many leaders in a row
  /// may spoil theirs.
  func closingTime(
    over parent: Digest, isLeader: Bool, viewEntry: Instant, certified: Height, faults: Int, now: Instant
  ) -> Instant? {
    guard let newest, newest.hash == parent, let lastUnsigned else { return nil }
    guard newest.height == lastUnsigned, let unsignedSince else {
      // Nodes get a certificate at different times, so no voter expects a retry. The count ends them where nobody can sign.
      let mayRetry: Bool = isLeader && certified < lastUnsigned && newest.height <= lastUnsigned + Height(faults)
      return mayRetry ? viewEntry + Self.retryPause : nil
    }
    // A voter's timer must allow for a leader that saw the blocks later, and has heard no request.
    guard isLeader else { return viewEntry + Self.unsignedTimeMax }
    return isWanted(at: now) ? viewEntry : max(unsignedSince + Self.unsignedTimeMax, viewEntry + Self.closingPause)
  }

  /// TSS-13: somebody waits for a proof, here or at another node.
  mutating func noteWanted(at now: Instant) {
    wantedUntil = now + Self.requestTime
    isRequestOpen = true
  }

  private func isWanted(at now: Instant) -> Bool { isRequestOpen || now < wantedUntil }

  /// TSS-13: whether this node may send a request now. If so, it counts as sent.
  mutating func takeRequestTurn(at now: Instant) -> Bool {
    guard now >= nextRequest else { return false }
    nextRequest = now + Self.requestTime / 2
    return true
  }
}
