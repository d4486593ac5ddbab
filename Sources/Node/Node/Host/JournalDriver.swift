// Connects the durability gate to the journal's thread.

import NIOCore
import Platform
import Primitives
import Replica

/// Holds effects back until their records are durable, and keeps one write under way at a time, so that a slow disk does not stop
/// the loop. Confined to its loop.
final class JournalDriver: @unchecked Sendable {
  /// How long an unhurried message waits for another to share its write.
  private static let unhurriedWait: Instant = 2 * Duration64.millisecond
  /// STORE-5: the same for a group certificate. Nothing waits for it, but the next vote may be a heartbeat away.
  private static let certificateWait: Instant = 25 * Duration64.millisecond
  /// ANSWER-4: the same for the proof that a block is final. Unless the network has halted, another write comes sooner.
  private static let finalityWait: Instant = 100 * Duration64.millisecond

  private let writer: JournalWriter
  private let loop: any EventLoop
  private let duration: Histogram
  private let patience: LoopTimer
  private var patientSince: Instant?
  private var gate: DurabilityGate = DurabilityGate()
  /// When a write must begin for the sake of records that no effect waits for.
  private var writeDue: Instant?
  private var isStopped: Bool = false
  /// While this is set no write begins. Call `write` after clearing it.
  var isSuspended: Bool = false
  private(set) var bytes: Int
  /// When the write that is under way began.
  private(set) var writeBegan: Instant?
  /// Called after each write with the effects that waited for it.
  var onDurable: ([Effect]) -> Void = { _ in }
  var onFailure: (any Error) -> Void = { _ in }

  init(_ writer: JournalWriter, loop: any EventLoop, duration: Histogram) {
    self.writer = writer
    self.loop = loop
    self.duration = duration
    bytes = writer.sizeAtStart
    patience = LoopTimer(loop: loop)
    patience.action = { [weak self] in self?.write(through: nil) }
  }

  var taken: UInt64 { gate.taken }
  var durable: UInt64 { gate.durable }
  var holdsEffects: Bool { gate.waiting > 0 }

  /// Moves to `ready` the effects that need no write.
  func take(_ effects: [Effect], into ready: inout [Effect]) {
    gate.take(effects, into: &ready)
    for effect in effects {
      switch effect {
      case .persist(.groupCertificate): write(within: Self.certificateWait)
      case .finalized where gate.hasUnwritten: write(within: Self.finalityWait)
      // RTT-1: waiting for company would add its 2 ms to some round trips, and to no order.
      case .send(_, .echoed): gate.hurry(through: gate.taken)
      default: break
      }
    }
  }

  private func write(within wait: Instant) { writeDue = min(writeDue ?? .max, Clock.monotonic + wait) }

  /// Begins a write if an effect waits for one, or the replica waits for `wanted` records.
  func write(through wanted: UInt64?) {
    guard !isStopped, !isSuspended else { return }
    gate.hurry(through: wanted)
    if gate.isPatient { waitForCompany() }
    if let writeDue { hurry(at: writeDue) }
    guard let write = gate.beginWrite() else { return }
    let began: Instant = Clock.monotonic
    (writeBegan, patientSince, writeDue) = (began, nil, nil)
    writer.perform(write, on: loop) { [self] result in
      writeBegan = nil
      let took: Instant = Clock.monotonic - began
      duration.recordNanoseconds(took)
      switch result {
      case .success(let size): written(size)
      case .failure(let error): onFailure(error)
      }
    }
  }

  func stop() {
    isStopped = true
    patience.cancel()
  }

  private func written(_ size: Int) {
    bytes = size
    guard !isStopped else { return }
    var ready: [Effect] = []
    gate.complete(into: &ready)
    onDurable(ready)
  }

  /// On a quiet network no other message brings the write that unhurried ones wait for.
  private func waitForCompany() {
    let since: Instant = patientSince ?? Clock.monotonic
    patientSince = since
    hurry(at: since + Self.unhurriedWait)
  }

  private func hurry(at due: Instant) {
    if Clock.monotonic >= due { gate.hurry(through: gate.taken) } else { patience.fire(by: due) }
  }
}
