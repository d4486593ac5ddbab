// `novation private prove --every`: batches at an interval, and warnings before the book would close.

import APIModel
import BookWallet
import Books
import Clearing
import Client
import Interchain
import Ledger
import Logging
import Platform
import Primitives
import ServiceKit
import ServiceRuntime
import Sodium
import Wire
import ZeroKnowledge

struct ProverService: Sendable {
  /// Pauses after failures stay within these, and within the interval.
  private static let retries: ClosedRange<Instant> = (500 * Duration64.millisecond)...(30 * Duration64.second)
  /// The warning comes while the member can still pay for this many sheets and batches.
  private static let feesInReserve: Amount = 100

  let nodes: NodePool
  let book: BookID
  let member: AccountID
  let interval: Timestamp
  /// Reads the network's terms from a node.
  let connect: @Sendable (NodeAPI) async throws -> PrivateNode
  /// Throws if the arguments do not fit the book.
  let validate: @Sendable (PrivateNode, BookState) throws -> Void
  let batch: @Sendable (PrivateNode) async throws -> Void

  /// Ends when the book is closed, or the task is cancelled.
  func run(_ settings: ServiceRuntime.Settings) async throws {
    let runtime = ServiceRuntime("prover", using: [nodes], settings)
    try await runtime.run {
      runtime.announceStart(["book": "\(book)", "every": "\(TimeSpan.format(interval))"])
      try await withThrowingDiscardingTaskGroup { group in
        group.addTask {
          try await runtime.loop("book's records", needing: [nodes]) {
            publish(try await watch(runtime.health), in: runtime)
            return .after(min(interval, 2 * Duration64.second))
          }
        }
        try await prove(in: runtime)
      }
    }
  }

  func check() async -> ServiceCheck {
    await ServiceCheck([nodes]) { health in
      let node = try await connect(nodes.api)
      let state = try await node.state(of: book)
      try validate(node, state)
      try state.requireOpen()
      _ = try await watch(health)
    }
  }

  private func prove(in runtime: ServiceRuntime) async throws {
    var lock: WalletLock?
    var lockedChain: Digest?
    let retries = Self.retries.lowerBound...min(interval, Self.retries.upperBound)
    try await runtime.loop("proving", needing: [nodes], retries: retries, stuckAfter: Duration64.hour) {
      let began = Clock.monotonic
      let node = try await connect(nodes.api)
      let state = try await node.state(of: book)
      do {
        try state.requireOpen()
        // A resumed chain has another folder in the wallet.
        if lockedChain != node.terms.chain {
          try validate(node, state)
          lock = try node.member(of: book).lockForProving()
          lockedChain = node.terms.chain
        }
      } catch {
        throw ServiceRuntime.Exit(error)
      }
      try await batch(node)
      return .after(began + interval - Clock.monotonic)
    }
    lock.take()?.release()
  }

  /// Returns the book and the time until it closes, if it is open.
  private func watch(_ health: ServiceHealth) async throws -> (record: BookRecord, left: Timestamp?) {
    let names: [RecordName] = [.book(book), RecordName(RunningClock.table, SingletonKey())]
    let answer = try await nodes.api.records(names, timeout: .seconds(5))
    guard let record = answer.values[0].flatMap({ try? WireReader.decode(BookRecord.self, from: $0) }) else {
      let failure = CommandFailure(.failed, "there is no private book \(book)", hint: RejectionCode.unknownBook.hint)
      // A node that is catching up may not have it yet.
      throw (try? await nodes.api.head(timeout: .seconds(5)))?.height == answer.height
        ? ServiceRuntime.Exit(failure) : failure
    }
    let clock = answer.values[1].flatMap { try? WireReader.decode(RunningClock.self, from: $0) }
    let due = record.deadline(at: clock?.runningTime(at: answer.time) ?? answer.time)
    let isNotice = due?.reason == .notice
    health.watch(
      deadline: "closure", left: due?.left, of: isNotice ? record.terms.notice : record.terms.silence,
      "the book closes unless " + (isNotice ? "a seat that gave notice is opened and paid" : "a batch is committed"))
    try await nodes.watchFunds(
      of: member, needed: Self.feesInReserve * BookLimits.fee, for: "the fees of the next batches", health)
    return (record, due?.left)
  }

  private func publish(_ seen: (record: BookRecord, left: Timestamp?), in runtime: ServiceRuntime) {
    var metrics = PrometheusText()
    metrics.add(
      .counter("novation_service_book_batches_total", "Batches that the prover's book has committed."),
      Double(seen.record.batches))
    metrics.add(
      .gauge("novation_service_book_seconds_left", "Time until the prover's book closes unless its member acts."),
      Double(seen.left ?? 0) / 1e9)
    runtime.publish(status: "book \(book); \(seen.record.batches) batches committed", metrics: metrics)
  }
}
