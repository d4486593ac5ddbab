// Connects the tuner (docs/spec/protocol/tuning.md) to what it measures and what it sets. All decisions are the tuner's.

import Clearing
import Consensus
import Execution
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
  mutating func tune(at moment: Moment) {
    let now = moment.monotonic
    guard tuner.isDue(at: now) else { return }
    let indices: [IndexReading] = clearing.oracle().feeds.filter { $0.expiry == 0 }.map {
      IndexReading(
        time: clearing.marketTime(at: $0.time), price: $0.price, dailyMove: RangeRecord.dailyMove(for: $0.priceRange))
    }
    let conditions: Conditions = Conditions(
      roundTrip: quorumRoundTrip(at: now), reached: 1 + peers.connectedValidators.count { $0 != index },
      validators: committee.n, delay: consensus.measuredDelay, indices: indices)
    if tuner.measure(conditions, wall: moment.wall, at: now) { ordering.apply(tuner.profile) }
  }

  /// TUNE-7: `transaction` enters the own lane. In a calm market an observation waits for its round on purpose, so it is not timed.
  mutating func timeFinality(of transaction: [UInt8], hash: Digest, at now: Moment) {
    guard tuner.finality != nil, Transaction.soleActionTag(of: transaction) != .observe || tuner.isVolatile else {
      return
    }
    tuner.finality?.noteSubmission(of: hash, at: now.monotonic)
  }

  /// TUNE-7: the receipts of `executed` are due.
  mutating func noteFinality(of executed: ExecutedBlock, at now: Moment) {
    guard tuner.finality != nil else { return }
    for outcome in executed.result.outcomes { tuner.finality?.noteFinal(outcome.hash, at: now.monotonic) }
  }

  /// TUNE-3: `transaction` has just entered the own lane.
  mutating func expediteIfObservation(_ transaction: [UInt8], at now: Moment) {
    guard tuner.sealsObservations, Transaction.soleActionTag(of: transaction) == .observe else { return }
    tuner.noteObservation(roundEnds: now.monotonic.saturatingAdding(BlockPacer.gatherTime))
    ordering.stepLanes(.seal, at: now)
  }
}
