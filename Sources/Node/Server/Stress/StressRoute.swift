// `POST /v1/risk/stress`, and the dashboard's stress test. The replica's loop only copies the positions.

import APIModel
import Clearing
import Dispatch
import Execution
import Hummingbird
import NIOCore
import Node
import Platform
import Primitives
import Replica
import Stress
import Synchronization

/// Runs one test at a time. Each listener has its own, so the dashboard's visitors cannot hold up an operator.
final class StressRoute: Sendable {
  /// Each holds a copy of all positions.
  private static let pendingMax: Int = 2
  private static let hint: String = "See StressRequest in docs/openapi.yaml."

  private let api: APIServer
  private var terms: [UnderlyingTerms] { api.underlyings }
  private let pending: Atomic<Int> = Atomic(0)
  private let queue: DispatchQueue = DispatchQueue(label: "stress")
  private let kept: Mutex<(until: Instant, task: Task<StressReport, any Error>)?> = Mutex(nil)

  init(_ api: APIServer) { self.api = api }

  func answer(_ request: Request) async throws -> Response {
    let options = try ReadOptions(request)
    let buffer = try await request.readBody(limit: Int(api.limits.requestBody))
    defer { pending.subtract(1, ordering: .relaxed) }
    guard pending.add(1, ordering: .relaxed).newValue <= Self.pendingMax else { throw APIError.busy }
    return try await offLoop {
      let (moves, top) = try read(Array(buffer.readableBytesView))
      let (input, point) = try await api.read(options) { replica, point in (StressReport.Input(replica.clearing), point)
      }
      return APIResponse.json(StressDocument(await report(input, at: point, moves: moves, top: top)))
    }
  }

  /// The built-in moves on final state. All callers share a result for five seconds, or twenty times as long as it took.
  func recent() async throws -> StressReport {
    let task = kept.withLock { kept in
      if let kept, Clock.monotonic < kept.until { return kept.task }
      let task = Task.detached { try await self.refresh() }
      kept = (.max, task)
      return task
    }
    return try await task.value
  }

  private func refresh() async throws -> StressReport {
    var rest: Int64 = 0
    defer { kept.withLock { $0?.until = Clock.monotonic + rest } }
    let (began, input, point) = try await api.host.readLocal { replica in
      (Clock.monotonic, StressReport.Input(replica.clearing), ReadPoint(replica.point(.local)))
    }
    let result = await report(input, at: point, moves: StressMove.builtIn(for: terms), top: 0)
    rest = max(5 * Duration64.second, 20 * (Clock.monotonic - began))
    return result
  }

  private func read(_ body: [UInt8]) throws -> (moves: [StressMove], top: Int) {
    let question: StressRequest
    do {
      question = try JSONText.read(strictly: body)
    } catch {
      throw APIError.malformed("invalid stress request: \(error)", hint: Self.hint)
    }
    let top = question.top ?? StressTest.defaultTop
    guard StressTest.topRange.contains(top), (1...StressMove.countMax).contains(question.moves?.count ?? 1) else {
      throw APIError.malformed(
        "top must be from 1 to \(StressTest.topRange.upperBound), and there must be 1 to \(StressMove.countMax) moves",
        hint: Self.hint)
    }
    let moves: [StressMove]? = try question.moves?.enumerated().map { place, entry in
      let changes: [WhatIf.Move] = try entry.changes.map { try WhatIf.move($0, terms) }
      guard entry.name.utf8.count <= StressMove.nameMax, let move = StressMove(name: entry.name, changes: changes)
      else {
        throw APIError.malformed(
          "moves[\(place)] is out of range, changes an underlying twice or has too long a name", hint: Self.hint)
      }
      return move
    }
    return (moves ?? StressMove.builtIn(for: terms), top)
  }

  private func report(_ input: StressReport.Input, at point: ReadPoint, moves: [StressMove], top: Int) async
    -> StressReport
  {
    let (now, house) = (api.host.clock.wall, input.house)
    return await withCheckedContinuation { caller in
      queue.async { [terms] in
        let test = StressTest(house)
        let stale: [StressDocument.Stale] = test.stalePrices(at: now).map { underlying, age in
          StressDocument.Stale(
            underlying: terms.symbol(of: underlying), ageMilliseconds: age.map { $0 / Duration64.millisecond })
        }
        caller.resume(
          returning: StressReport(
            point: point, rules: input.rules,
            gaps: zip(input.gaps, terms).map { StressDocument.Gap($0, of: $1.symbol) },
            accounts: house.accounts.count, positions: house.positionCount, stale: stale,
            outcomes: moves.map { test.outcome(of: $0, top: top) }))
      }
    }
  }
}
