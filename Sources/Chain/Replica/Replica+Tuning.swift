// Connects the tuner (docs/spec/protocol/tuning.md) to what it measures and what it sets. All decisions are the tuner's.

import Clearing
import Consensus
import Execution
public import Primitives
import Tuning

extension Replica {
  /// TUNE-9: the median of the latest round trips to each member. It is zero for this validator, and nil for a peer that is not
  /// connected or has answered too few echoes.
  public var medianRoundTrips: [Instant?] {
    zip(peers.roundTrips.medians, peers.connected).enumerated().map { member, path in
      index.map(Int.init) == member ? 0 : path.1 ? path.0 : nil
    }
  }

  /// TUNE-9, TUNE-10: once a second, judges the peers and tells them whom this validator names.
  mutating func tune(at now: Moment, into effects: inout [Effect]) {
    guard tuner.isDue(at: now.monotonic) else { return }
    let indices = clearing.oracle().feeds.filter { $0.expiry == 0 }.map {
      IndexReading(
        time: clearing.marketTime(at: $0.time), price: $0.price, dailyMove: RangeRecord.dailyMove(for: $0.priceRange))
    }
    let names = tuner.measure(roundTrips: medianRoundTrips, indices: indices, wall: now.wall, at: now.monotonic)
    if let names { effects.append(.broadcast(bound(.slowLeaders(names)))) }
  }

  /// TUNE-11: ends the view that this validator has just entered, if its leader is not worth waiting for.
  mutating func passOverSlowLeader(of view: View, at now: Moment) {
    guard role.isValidator, view > 1 else { return }
    let emptyViews = ordering.nullifiedInARow
    tuner.leaveView(of: committee.leader(of: view - 1), nullifiedInARow: emptyViews, at: now.monotonic)
    guard consensus.isOrdinaryView,
      tuner.enterView(of: committee.leader(of: view), nullifiedInARow: emptyViews, at: now.monotonic)
    else { return }
    ordering.stepConsensus(.passOver(view), at: now)
  }

  /// TUNE-12: `transaction` enters the own lane. An observation waits for its round on purpose, so it is not timed.
  mutating func timeFinality(of transaction: [UInt8], hash: Digest, at now: Moment) {
    guard tuner.finality != nil, Transaction.soleActionTag(of: transaction) != .observe else { return }
    tuner.finality?.noteSubmission(of: hash, at: now.monotonic)
  }

  /// TUNE-12: the receipts of `executed` are due.
  mutating func noteFinality(of executed: ExecutedBlock, at now: Moment) {
    guard tuner.finality != nil else { return }
    for outcome in executed.result.outcomes { tuner.finality?.noteFinal(outcome.hash, at: now.monotonic) }
  }
}
