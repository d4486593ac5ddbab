// REPORT-1: which blocks make a day.

import ChainModel
import Clearing
import Ledger
import Platform
public import Primitives
import Statements
import Storage

/// The end of a day, in market time.
public enum CutOff: Sendable {
  /// A whole minute.
  case at(Timestamp)
  /// The latest that is so long after a midnight.
  case latest(timeOfDay: Timestamp)
  /// The ledger's newest block, for the day so far.
  case now
}

struct ReportDay {
  let start: Timestamp
  /// Exclusive.
  let end: Timestamp
  /// The last block before the day, or the chain's first.
  let opening: LedgerHead
  let closing: LedgerHead
  /// The chain was founded or resumed during the day.
  let isFirst: Bool
  let isFinished: Bool

  init(endingAt cutOff: CutOff, in store: LMDBStore, head: LedgerHead, genesis: Genesis) throws {
    let market = genesis.market
    let newest = market.marketTime(atRealTime: head.timestamp)
    switch cutOff {
    case .at(let time): (end, isFinished) = (time, true)
    case .now: (end, isFinished) = (newest + 1, false)
    case .latest(let time):
      // On a real clock, a node that is behind must fail rather than report an older day again.
      let now = market.clockRate == 1 ? max(newest, market.marketTime(atRealTime: Clock.wall)) : newest
      (end, isFinished) = (now - (now - time) % Duration64.day, true)
    }
    start = isFinished ? max(0, end) - Duration64.day : newest - newest % Duration64.day
    guard !isFinished || end <= newest else {
      throw CommandFailure(
        .failed, "the day that ends at \(Self.text(end)) is not finished: the ledger ends at \(Self.text(newest))",
        hint: "wait until the node has a later block, choose an earlier --date, or use --cut-off now for the day so far"
      )
    }
    let oldest = try store.firstHeight() ?? 0
    let heights = min(oldest, head.height)..<head.height + 1
    let first = try store.firstHeight(since: market.realTime(reaching: start), in: heights)
    let next = try store.firstHeight(since: market.realTime(reaching: end), in: heights)
    isFirst = first == genesis.base
    guard let before = try store.block(at: isFirst ? first : first - 1) else { throw Self.pruned(store, market) }
    guard next > genesis.base else {
      let began = market.marketTime(atRealTime: before.timestamp)
      throw CommandFailure(
        .failed, "the chain began at \(Self.text(began)), so it has no day that ends at \(Self.text(end))",
        hint: "choose a later --date, or use --cut-off now for the day so far")
    }
    guard let last = try store.block(at: next - 1) else { throw Self.pruned(store, market) }
    (opening, closing) = (LedgerHead(of: before), LedgerHead(of: last))
  }

  var date: String { String(ISO8601.format(end - 1).prefix(10)) }

  /// Of its folder.
  var name: String { isFinished ? Self.name(endingAt: end) : "\(date)-block-\(closing.height)" }

  /// The folder of the day before, if it is missing from a series that began earlier.
  func gap(in folders: [String]) -> String? {
    let previous = Self.name(endingAt: start)
    let earlier = folders.filter { $0.hasPrefix("2") && $0 <= previous && $0.dropFirst(10) == previous.dropFirst(10) }
    return earlier.isEmpty || earlier.contains(previous) ? nil : previous
  }

  private static func name(endingAt end: Timestamp) -> String {
    if end.isMultiple(of: Duration64.day) { return String(ISO8601.format(end - 1).prefix(10)) }
    return ISO8601.format(end).prefix(16).filter { $0 != ":" } + "Z"
  }

  static func pruned(_ store: LMDBStore, _ market: MarketGenesis) -> CommandFailure {
    let oldest = try? store.block(at: store.firstHeight() ?? 0)
    let since = oldest.map {
      ": it begins with block \($0.height) at \(text(market.marketTime(atRealTime: $0.timestamp)))"
    }
    return CommandFailure(
      .failed, "part of that day is pruned or missing from the ledger" + (since ?? ""),
      hint: "use a node with more history, or restore a backup; a pruned node needs ledger.keep_age = \"2d\" or more")
  }

  private static func text(_ time: Timestamp) -> String { ISO8601.format(time - time % Duration64.second) }
}
