// Reads one page of a list that has a row for some of the accounts, oldest account first.
//
// Margins can be computed only on the replica's loop, where orders wait meanwhile. So a page is read in short slices, and blocks go
// on between them. Accounts keep their numbers and are never deleted, so a number is a cursor that works on any node, at any time.

import APIModel
import Hummingbird
import Node
import Platform
import Primitives
import Replica
import Synchronization

/// `Summary` is what a page says about the whole list.
final class AccountWalk<Row: Sendable, Summary: Sendable>: Sendable {
  /// Looks at the accounts from a number on, up to the first that has a row. It may stop earlier. Nil at the end of the list.
  typealias Step = @Sendable (inout Replica, _ from: Int) -> (found: Row?, next: Int)?

  struct Page: Sendable {
    /// Each as it was at one height, from `fromHeight` to that of `point`.
    let rows: [Row]
    let summary: Summary
    let fromHeight: Height
    let point: ReadPoint
    /// The number at which the next page begins.
    let next: Int?
  }

  private enum Ending: Sendable {
    case outOfTime(next: Int)
    case pageComplete(next: Int?, Summary)
  }

  private static var sliceNanoseconds: Int64 { 2 * Duration64.millisecond }

  private let api: APIServer
  private let walksMax: Int
  private let step: Step
  private let summary: @Sendable (inout Replica) -> Summary
  private let walks: Atomic<Int> = Atomic(0)

  /// A request that finds `walksMax` walks under way is refused.
  init(
    _ api: APIServer, walksMax: Int = .max, step: @escaping Step,
    summary: @escaping @Sendable (inout Replica) -> Summary
  ) {
    self.api = api
    self.walksMax = walksMax
    self.step = step
    self.summary = summary
  }

  /// The rests between slices leave the loop at least half of its time, however many walks run.
  func page(from first: Int, limit: Int, _ options: ReadOptions) async throws -> Page {
    defer { walks.subtract(1, ordering: .relaxed) }
    guard walks.add(1, ordering: .relaxed).newValue <= walksMax else { throw APIError.busy }
    var last = try await slice(from: first, limit: limit, options)
    let fromHeight = last.point.height
    let consistency = last.point.consistency
    // The first slice has waited for the consistency, and final state only gets newer.
    var later = options
    if later.consistency != .speculative { later.consistency = .local }
    var rows: [Row] = []
    while true {
      rows += last.rows
      switch last.ending {
      case .pageComplete(let next, let summary):
        let point = ReadPoint(height: last.point.height, stateRoot: last.point.stateRoot, consistency: consistency)
        return Page(rows: rows, summary: summary, fromHeight: fromHeight, point: point, next: next)
      case .outOfTime(let next):
        try await Task.sleep(for: .nanoseconds(Self.sliceNanoseconds * Int64(2 * walks.load(ordering: .relaxed) - 1)))
        last = try await slice(from: next, limit: limit - rows.count, later)
      }
    }
  }

  /// A full page is complete only once another row has been found, so that the last page has no cursor.
  private func slice(from first: Int, limit: Int, _ options: ReadOptions) async throws
    -> (rows: [Row], ending: Ending, point: ReadPoint)
  {
    try await api.read(options) { [step, summary] replica, point in
      let deadline = Clock.monotonic + Self.sliceNanoseconds
      var rows: [Row] = []
      var number = first
      while let (found, next) = step(&replica, number) {
        if let found {
          guard rows.count < limit else { return (rows, .pageComplete(next: number, summary(&replica)), point) }
          rows.append(found)
        }
        guard Clock.monotonic < deadline else { return (rows, .outOfTime(next: next), point) }
        number = next
      }
      return (rows, .pageComplete(next: nil, summary(&replica)), point)
    }
  }
}

extension Request {
  /// The parameter `limit` of a list of accounts.
  func accountsLimit(default standard: Int) throws(APIError) -> Int {
    let limits = 1...1_000
    guard let limit = uri.queryParameters["limit"].map({ Int($0) }) ?? standard, limits.contains(limit) else {
      throw .malformed("limit is out of range", hint: "Use 1 to \(limits.upperBound).")
    }
    return limit
  }
}
