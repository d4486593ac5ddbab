// Clients that wait for an envelope. They are kept apart from those of plain transactions because their time includes the
// batch window and the opening, which says nothing about finality, and because they may wait only for the queue.

import APIModel
import Clearing
import Execution
import NIOCore
import Platform
import Primitives
import Replica
import Consensus
import SealQueue

/// Confined to its loop.
final class EnvelopeClients {
  private struct Client {
    let answer: (SubmitOutcome) -> Void
    let arrived: Instant
  }

  private let clients: WaitingClients<Client>
  private let latency: Histogram
  /// The tickets of the clients that wait only for the admission, by transaction.
  private var awaitingQueue: [Digest: Set<UInt64>] = [:]
  /// Answers that `sendAnswers` has yet to hand out.
  private var answers: [(client: Client, outcome: SubmitOutcome)] = []

  init(loop: any EventLoop, latency: Histogram) {
    self.latency = latency
    clients = WaitingClients(loop: loop) { $0.answer(.unknown) }
  }

  /// `queued` is the envelope's hash if its admission ends the wait.
  func add(_ ticket: UInt64, untilQueued queued: Digest?, timeout: Int64, answer: @escaping (SubmitOutcome) -> Void) {
    let now: Instant = Clock.monotonic
    if let queued { awaitingQueue[queued, default: []].insert(ticket) }
    let client: Client = Client(
      answer: { [weak self] outcome in
        if let queued { self?.forget(ticket, of: queued) }
        answer(outcome)
      }, arrived: now)
    clients.add(client, ticket: ticket, deadline: now.saturatingAdding(timeout))
  }

  private func forget(_ ticket: UInt64, of transaction: Digest) {
    awaitingQueue[transaction]?.remove(ticket)
    if awaitingQueue[transaction]?.isEmpty == true { awaitingQueue[transaction] = nil }
  }

  var hasAnswers: Bool { !answers.isEmpty }

  /// Does nothing for the ticket of a plain transaction.
  func answer(_ ticket: UInt64, with outcome: SubmitOutcome) {
    if let client = clients.remove(ticket) { answers.append((client, outcome)) }
  }

  /// Call after the block's receipts, so that an envelope which it also dropped is not reported as queued.
  func finalized(_ block: FinalizedBlock) {
    guard !awaitingQueue.isEmpty else { return }
    let (height, events): (Height, [Event]) = (block.header.height, block.executed.result.events)
    let closes: Bool = events.contains { if case .sealClosed = $0.kind { true } else { false } }
    for event in events {
      guard case .sealQueued(let transaction, _, let fee) = event.kind else { continue }
      let envelope: PendingEnvelope = PendingEnvelope(
        transaction: transaction, queuedHeight: height, closedHeight: closes ? height : nil, fee: fee)
      for ticket in awaitingQueue[transaction] ?? [] { answer(ticket, with: .queued(envelope)) }
    }
  }

  func sendAnswers() {
    while !answers.isEmpty {
      let (due, now): ([(client: Client, outcome: SubmitOutcome)], Instant) = (answers, Clock.monotonic)
      answers = []
      for (client, outcome) in due {
        if case .final(let receipt) = outcome, receipt.outcome.sealed?.state == .opened {
          latency.recordNanoseconds(now - client.arrived)
        }
        client.answer(outcome)
      }
    }
  }

  func giveUpAll() {
    sendAnswers()
    clients.expireAll()
  }
}
