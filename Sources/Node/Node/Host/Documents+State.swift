// Reads the records behind documents from the engines, which APIModel does not import.

public import APIModel
public import Books
public import Clearing
public import Execution
import Governance
import Interchain
import Ledger
import Outage
public import Primitives
import Shards
public import ZeroKnowledge

extension ReliabilityRecords {
  /// Nil under version 1, and before the underlying's first index round.
  public init?(of underlying: UnderlyingID, in house: ClearingHouse) {
    guard let index = house.market.oracle.tables.feeds[FeedKey(underlying)],
      let gaps = house.market.oracle.tables.outages.gaps(of: underlying),
      let history = house.market.oracle.tables.outages.history(of: underlying),
      let addOn = house.market.oracle.tables.outages.addOn(of: underlying)
    else { return nil }
    self.init(
      totals: house.statistics, index: index, gaps: gaps, history: history, addOn: addOn,
      maximum: house.parameterRecord(.outageMostPpm))
  }
}

extension PendingEnvelope {
  /// Nil unless the envelope is queued or locked in this state.
  public init?(_ transaction: Digest, in house: ClearingHouse) {
    guard let envelope = house.queuedEnvelope(transaction) else { return nil }
    self.init(envelope, lock: house.sealLock)
  }
}

extension PrivateBookRecords {
  /// Nil if there is no such book.
  public init?(_ number: BookID, in books: PrivateBooks) {
    guard let book: BookRecord = books.book(number) else { return nil }
    self.init(
      book: book, seats: books.seats(of: number), sheet: books.sheet(of: number),
      pending: books.pending.first { $0.book == number })
  }
}

extension InterchainStatus {
  /// `time` is that of the last executed block.
  public init(_ system: InterchainSystem, anchor: AnchorTerms?, at time: Timestamp) {
    self.init(
      links: system.links, shards: system.shards, home: anchor.map { HomeDocument(system.home, anchor: $0.chain) },
      at: time, runningTime: system.runningTime(at: time))
  }
}
