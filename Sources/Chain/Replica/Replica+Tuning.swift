// Connects the tuner (docs/spec/protocol/tuning.md) to what it measures and what it sets. All decisions are the tuner's.

import Clearing
import Consensus
import Gossip
public import Primitives
import Tuning

extension Replica {
  /// The host reports how long each write of the journal took.
  public mutating func noteSync(took time: Instant) { tuner.meter.noteSync(took: time) }

  /// The host reports how long it took to answer `.verify` for so many transactions.
  public mutating func noteVerification(of transactions: Int, took time: Instant) {
    tuner.meter.noteVerification(of: transactions, took: time)
  }

  /// TUNE-1: measures and chooses once a second.
  mutating func tune(at now: Instant) {
    guard tuner.isDue(at: now) else { return }
    let indices: [IndexReading] = clearing.oracle().feeds.filter { $0.expiry == 0 }.map {
      IndexReading(
        time: clearing.marketTime(at: $0.time), price: $0.price, dailyMove: RangeRecord.dailyMove(for: $0.priceRange))
    }
    let conditions: Conditions = Conditions(
      roundTrip: quorumRoundTrip(at: now), reached: 1 + peers.connectedValidators.count { $0 != index },
      validators: committee.n, delay: consensus.measuredDelay, indices: indices)
    if tuner.measure(conditions, at: now) { ordering.apply(tuner.profile) }
  }

  /// TUNE-3: `transaction` has just entered the own lane.
  mutating func expediteIfObservation(_ transaction: [UInt8], at now: Moment) {
    guard tuner.sealsObservations, Transaction.soleActionTag(of: transaction) == .observe else { return }
    tuner.noteObservation(roundEnds: now.monotonic.saturatingAdding(BlockPacer.gatherTime))
    ordering.stepLanes(.seal, at: now)
  }
}
