// `GET /v1/accounts/{id}/survival`. The replica's loop only copies the account; the estimate is made on another thread.

import APIModel
import Clearing
import Dispatch
import Glibc
import Hummingbird
import NIOCore
import Node
import Platform
import Primitives
import Reliability
import Replica
import Survival
import Synchronization

/// Makes one estimate at a time. Each listener has its own, so strangers on TCP cannot hold up the socket's clients.
final class SurvivalRoute: Sendable {
  private static let defaultReaction: Int64 = Duration64.second
  private static let pendingMax: Int = 16

  private let api: APIServer
  /// After an estimate, the next one waits this many times as long as it took.
  private let restFactor: Int64
  private let pending: Atomic<Int> = Atomic(0)
  /// The largest accounts take seconds, which must not occupy a thread that other requests share.
  private let queue: DispatchQueue = DispatchQueue(label: "survival")

  init(_ api: APIServer, restFactor: Int64) {
    self.api = api
    self.restFactor = restFactor
  }

  func answer(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let id: AccountID = try context.accountID()
    let options: ReadOptions = try ReadOptions(request)
    let reaction: Int64 = try Self.reaction(request.uri.queryParameters["reaction"])
    return APIResponse.json(try await document(of: id, reaction: reaction, options))
  }

  private static func reaction(_ text: Substring?) throws(APIError) -> Int64 {
    guard let text else { return defaultReaction }
    let most: Int64 = SurvivalEstimate.reactionMax / Duration64.millisecond
    guard let milliseconds = Int64(text), (0...most).contains(milliseconds) else {
      throw .malformed(
        "reaction \"\(text.prefix(40))\" is not a whole number from 0 to \(most)",
        hint: "Give the milliseconds from seeing a price to sending a hedge.")
    }
    return milliseconds * Duration64.millisecond
  }

  private func document(of id: AccountID, reaction: Int64, _ options: ReadOptions) async throws -> SurvivalDocument {
    defer { pending.subtract(1, ordering: .relaxed) }
    guard pending.add(1, ordering: .relaxed).newValue <= Self.pendingMax else { throw APIError.busy }
    let host: ReplicaHost = api.host
    let (portfolio, point, readAt): (Portfolio, ReadPoint, Timestamp) = try await api.read(options) { replica, point in
      guard let portfolio = replica.clearing.portfolio(of: id) else {
        throw APIError.noAccount(id, in: replica.clearing)
      }
      return (portfolio, point, host.clock.wall)
    }
    // A validator that has left the set still has its old probes.
    let (probes, orders, now): (ProbeLog?, ReliabilityWindow, Instant) = try await host.loop.submit {
      (host.withReplica { $0.index != nil } ? host.probes.log : nil, host.reliability, Clock.monotonic)
    }.get()
    return await inTurn {
      let latency: SurvivalLatency = SurvivalLatency(probes: probes, orders: orders, now: now)
      let result: Result<SurvivalEstimate, StalePrices> = Result { () throws(StalePrices) in
        try SurvivalEstimate(portfolio, waits: latency.waits, reaction: reaction, now: readAt)
      }
      return SurvivalDocument(
        result, account: id, reaction: reaction, latency: latency, at: point, underlyings: portfolio.terms.underlyings
      )
    }
  }

  private func inTurn(_ work: @escaping @Sendable () -> SurvivalDocument) async -> SurvivalDocument {
    await withCheckedContinuation { caller in
      queue.async { [restFactor] in
        let began: Instant = Clock.monotonic
        caller.resume(returning: work())
        usleep(UInt32(clamping: (Clock.monotonic - began) * restFactor / Duration64.microsecond))
      }
    }
  }
}
