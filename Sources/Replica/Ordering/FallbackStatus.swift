// What a node reports about the asynchronous fallback (docs/spec/asynchrony.md).

import Consensus

/// The counts run from the node's start, across committees.
public struct FallbackStatus: Hashable, Sendable {
  /// Elections are possible: the committee has a coin.
  public var available: Bool = false
  /// This validator is in fallback (ASYNC-1).
  public var active: Bool = false
  /// Elections that this validator joined.
  public var elections: UInt64 = 0
  /// Candidates that became final.
  public var finalised: UInt64 = 0
  /// Election messages and candidates that were dropped as invalid.
  public var invalidMessages: UInt64 = 0

  public init() {}

  /// `former` is the status at the end of the previous committee.
  init(of consensus: borrowing Consensus, after former: FallbackStatus) {
    available = consensus.isFallbackAvailable
    active = consensus.isInFallback
    elections = former.elections &+ consensus.statistics.elections
    finalised = former.finalised &+ consensus.statistics.electedFinals
    invalidMessages = former.invalidMessages &+ consensus.statistics.invalidElectionMessages
  }
}
