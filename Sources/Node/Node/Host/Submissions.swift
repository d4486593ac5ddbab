// Transactions that this node has taken, from their arrival to their answer, and the statistics about them.

import Execution
import NIOCore
import Platform
import Primitives
import Replica

/// Confined to its loop.
final class Submissions {
  private struct Client {
    let answer: (SubmitOutcome) -> Void
    let arrived: Instant
    let checked: Instant
  }

  /// A final receipt and the client that waits for it.
  private struct Answer {
    let ticket: UInt64
    let client: Client
    let outcome: SubmitOutcome
    let finalAt: Instant
  }

  private let clients: WaitingClients<Client>
  let envelopes: EnvelopeClients
  private let metrics: NodeMetrics
  /// Receipts that `sendReceipts` has yet to hand out.
  private var receipts: [Answer] = []
  private var finalSequence: UInt64 = 0
  private var stages: OrderStages = OrderStages()
  private(set) var finality: LatencyWindow = LatencyWindow()
  private(set) var reliability: ReliabilityWindow = ReliabilityWindow()

  init(loop: any EventLoop, metrics: NodeMetrics) {
    self.metrics = metrics
    clients = WaitingClients(loop: loop) { $0.answer(.unknown) }
    envelopes = EnvelopeClients(loop: loop, latency: metrics.sealed)
  }

  func add(_ ticket: UInt64, arrivedAt: Instant?, timeout: Int64, answer: @escaping (SubmitOutcome) -> Void) {
    let now: Instant = Clock.monotonic
    clients.add(
      Client(answer: answer, arrived: arrivedAt ?? now, checked: now), ticket: ticket,
      deadline: now.saturatingAdding(timeout))
    reliability.accept(ticket, isOwn: false, at: now)
  }

  /// A transaction of this validator itself, for which nobody waits.
  func addOwn(_ ticket: UInt64) { reliability.accept(ticket, isOwn: true, at: Clock.monotonic) }

  // MARK: Stages

  /// Whether a sealed batch is on its way, so that the lane's progress is of interest.
  var isTracking: Bool { !stages.isEmpty }

  func sealed(_ sequence: UInt64, lastTicket: UInt64, at now: Instant) {
    stages.sealed(sequence, lastTicket: lastTicket, at: now)
  }

  func sent(_ sequence: UInt64, at now: Instant) { stages.sent(sequence, at: now) }

  /// `isHolding`: final blocks have transactions without a receipt (SEAL-8), whose batches must still be measured.
  func advance(to progress: LaneProgress, isHolding: Bool, at now: Instant) {
    stages.advance(to: progress, at: now)
    finalSequence = isHolding ? 0 : progress.final
  }

  func certify(through height: Height, at now: Instant) { reliability.certify(through: height, at: now) }

  // MARK: Answers

  func finalize(_ ticket: UInt64, with receipt: Receipt, at now: Instant) {
    reliability.finalize(ticket, height: receipt.height, at: now)
    guard let client = clients.remove(ticket) else { return envelopes.answer(ticket, with: .final(receipt)) }
    receipts.append(Answer(ticket: ticket, client: client, outcome: .final(receipt), finalAt: now))
  }

  /// Each receipt costs a write to its client's socket, so the host calls this after the writes that consensus waits for.
  func sendReceipts() {
    if !receipts.isEmpty {
      for answer in receipts { send(answer) }
      receipts.removeAll(keepingCapacity: true)
    }
    stages.forget(through: finalSequence)
    finalSequence = 0
    envelopes.sendAnswers()
  }

  private func send(_ answer: Answer) {
    let taken = max(0, answer.finalAt - answer.client.checked)
    finality.add(taken)
    metrics.finality.recordNanoseconds(taken)
    answer.client.answer(answer.outcome)
    stages.measure(
      ticket: answer.ticket, arrived: answer.client.arrived, checked: answer.client.checked, final: answer.finalAt,
      answered: Clock.monotonic
    ) { stage, nanoseconds in metrics.stages[stage].recordNanoseconds(nanoseconds) }
  }

  func refuse(_ ticket: UInt64, _ refusal: Refusal) {
    reliability.refuse(ticket)
    clients.remove(ticket)?.answer(.refused(refusal))
    envelopes.answer(ticket, with: .refused(refusal))
  }

  func giveUp(_ ticket: UInt64) {
    clients.remove(ticket)?.answer(.unknown)
    envelopes.answer(ticket, with: .unknown)
  }

  func giveUpAll() {
    sendReceipts()
    clients.expireAll()
    envelopes.giveUpAll()
  }
}
