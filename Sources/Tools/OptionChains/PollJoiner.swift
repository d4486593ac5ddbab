// Recognises a polled chain, and gives all rows of each poll the time of its first row, which makes them one snapshot.
//
// The rows may come in any order and from any number of files, so they are held back until enough are known. Snapshots and
// tick data then pass through unchanged and in their own order.

import Platform
import Primitives

struct PollJoiner {
  private enum State {
    case undecided, joining, passing
  }

  /// The polls of different markets that belong to one snapshot.
  private struct Round {
    var start: Timestamp
    var end: Timestamp
    var polls: [(market: Int, poll: Poll)]
  }

  /// The first rows decide, so that tick data and snapshots cost little memory here.
  private static let decidingRows: Int = 200_000
  /// Passes that follow each other faster than this are a stream of ticks.
  private static let periodMin: Int64 = 5 * Duration64.second
  /// The rows of a longer poll are too far apart to be one state of the market.
  private static let lengthMax: Int64 = 3 * Duration64.hour
  /// The same for polls without a pause between them, whose rows are as good as ticks.
  private static let unpausedLengthMax: Int64 = 5 * Duration64.minute
  /// A market's poll that starts this soon after another market's has ended is part of the same round.
  private static let marketDelayMax: Int64 = Duration64.minute

  /// Set it if a file is in a format that is meant for ticks. Only pauses then show polls.
  var expectsTicks: Bool = false
  /// False if the user has said what the rows mean. Polls are then only pointed out.
  private let mayJoin: Bool
  private let batchRows: Int
  private var state: State = .undecided
  private var held: [ChainRow] = []
  private var heldMax: Int
  /// Whether the rows are polls, but the user has said otherwise.
  private(set) var isOverruled: Bool = false
  private var isDisordered: Bool = false
  private var joined: (count: Int, longest: Int64, until: Timestamp) = (0, 0, .min)

  init(_ format: ChainFormat, _ limits: ChainLimits) {
    mayJoin = format.rows == nil
    batchRows = limits.rows
    heldMax = min(Self.decidingRows, limits.rows)
  }

  /// Whether the rows are known to be polls, and come out as snapshots.
  var isJoining: Bool { state == .joining }
  /// Whether the rows are known not to be joined, so that they need not come here.
  var isPassing: Bool { state == .passing }
  var isFull: Bool { held.count >= heldMax }

  mutating func hold(_ row: ChainRow) { held.append(row) }

  /// The rows that are ready.
  /// - Parameters:
  ///   - meaning: What the rows are taken for if they are not polls.
  ///   - isLast: Whether no row follows. Otherwise the latest polls stay, because they may be incomplete.
  mutating func release(_ instruments: ChainInstruments, otherwise meaning: RowMeaning, isLast: Bool) -> [ChainRow] {
    let markets = Dictionary(grouping: held) { instruments.all[Int($0.instrument)].market }
      .sorted { $0.key < $1.key }
      .map { MarketPolls(sorted: $0.value.sorted { ($0.time, $0.file, $0.line) < ($1.time, $1.file, $1.line) }) }
    if state == .undecided {
      let isPolled = arePolls(markets, otherwise: meaning)
      isOverruled = isPolled && !mayJoin
      state = isPolled && mayJoin ? .joining : .passing
      if state == .passing { return exchange(&held, with: []) }
      heldMax = batchRows
      if !isLast, !isFull { return [] }
    }
    held = []
    let rounds = Self.rounds(of: markets)
    // A history in no order of time can have all its rows in two rounds, and these must not pile up.
    let waiting = isLast || rounds.count <= 2 ? 0 : 2
    for (market, poll) in rounds.suffix(waiting).flatMap(\.polls) { held += markets[market].rows[poll.rows] }
    heldMax = held.count + batchRows
    if let first = rounds.first, first.start <= joined.until { isDisordered = true }
    return rounds.dropLast(waiting).flatMap { join($0, of: markets) }
  }

  func describe(_ notes: inout ChainNotes) {
    if isOverruled { notes.add("the rows look like polls of a chain; without --rows, each poll is one snapshot") }
    guard isJoining else { return }
    notes.add(
      "read \(counted(joined.count, "poll")) of up to \(HumanText.duration(joined.longest)), each as one snapshot at "
        + "the time of its first row")
    if isDisordered {
      notes.add(
        "some polls are split, as their rows lie over \(counted(batchRows, "row")) apart; sort the files by time")
    }
  }

  /// Polls hold much the same chain each time. Between two ticks of one instrument lies only a small, changing part of it.
  private func arePolls(_ markets: [MarketPolls], otherwise meaning: RowMeaning) -> Bool {
    let polls = markets.flatMap(\.polls)
    let spread = polls.filter { $0.end > $0.start }
    guard let length = spread.map({ $0.end - $0.start }).sorted().quantile(perMille: 500),
      let period = polls.map(\.period).sorted().quantile(perMille: 750),
      length <= Self.lengthMax, meaning == .snapshots || period >= Self.periodMin
    else { return false }
    let fullPolls = markets.reduce(0) { (count: Int, market: MarketPolls) -> Int in
      let largest = market.polls.map(\.rows.count).max() ?? 0
      return count + market.polls.count { 3 * $0.rows.count >= largest }
    }
    guard 2 * fullPolls > polls.count else { return false }
    if 4 * spread.count(where: \.isSetApart) >= 3 * spread.count { return true }
    let rows = markets.reduce(0) { $0 + $1.rows.count }
    let absences = markets.reduce(0) { $0 + $1.absences }
    return !expectsTicks && length <= Self.unpausedLengthMax && 3 * absences <= rows
  }

  /// In order of time.
  private static func rounds(of markets: [MarketPolls]) -> [Round] {
    let polls = markets.enumerated().flatMap { market, found in found.polls.map { (market: market, poll: $0) } }
    var rounds: [Round] = []
    for next in polls.sorted(by: { ($0.poll.start, $0.market) < ($1.poll.start, $1.market) }) {
      if let last = rounds.last, next.poll.start - last.end <= marketDelayMax,
        !last.polls.contains(where: { $0.market == next.market })
      {
        rounds[rounds.count - 1].end = max(last.end, next.poll.end)
        rounds[rounds.count - 1].polls.append(next)
      } else {
        // Two polls of one market can start within the resolution of the file's times.
        let start = max(next.poll.start, (rounds.last?.start ?? -1) + 1)
        rounds.append(Round(start: start, end: next.poll.end, polls: [next]))
      }
    }
    return rounds
  }

  private mutating func join(_ round: Round, of markets: [MarketPolls]) -> [ChainRow] {
    joined = (joined.count + 1, max(joined.longest, round.end - round.start), max(joined.until, round.start))
    var rows = round.polls.flatMap { markets[$0.market].latestRows(of: $0.poll) }
    for place in rows.indices { rows[place].time = round.start }
    return rows
  }
}
