// Charges processor time and bandwidth, if `SimulationOptions.costs` is set. The simulation hands over each host's inputs, outputs
// and background work here; they go on once a core has done the work. Every operation queues a bounded number of events.

import Clearing
import Ledger
import Primitives
import Replica

/// Schedules the hosts' threads on their cores, round robin. `Turn` is what the event loop runs.
final class Processors {
  private struct Cores {
    var idle: Int
    var waiting: [(machine: Machine, thread: Machine.Thread)] = []
  }

  /// A background thread gives up its core after this long. The loop keeps its own to the end of a turn.
  private static let slice: Instant = 500 * Duration64.microsecond
  /// As in the node's `BatchChecker`.
  private static let inlineTransactionsMax: Int = 192
  private static let inlineBytesMax: Int = 128 << 10

  private unowned let simulation: Simulation
  private let machines: [Machine]
  /// One pool for each host, or one for all.
  private var pools: [Cores]

  init(_ options: CostOptions, for simulation: Simulation) {
    self.simulation = simulation
    machines = simulation.hosts.map { Machine($0) }
    pools =
      options.sharedCores.map { [Cores(idle: max(1, $0))] }
      ?? machines.map { _ in Cores(idle: max(1, options.coresPerHost)) }
  }

  /// Running totals, by host.
  var usage: [HostUsage] { machines.map(\.usage) }

  private var options: CostOptions { simulation.options.costs ?? CostOptions() }

  private func machine(of host: SimulatedHost) -> Machine {
    let machine: Machine = machines[host.number]
    machine.refresh()
    return machine
  }

  // MARK: Inputs and outputs

  func feed(_ input: Input, to host: SimulatedHost) {
    let machine: Machine = machine(of: host)
    machine.memory.inbox.append((input, host.numbering))
    requestTurn(machine)
  }

  func noteDelivery(_ event: QueuedEvent, at host: SimulatedHost) {
    let machine: Machine = machine(of: host)
    machine.memory.senders.insert(event.from)
    machine.memory.signatures += Int(event.number)
  }

  /// Makes the loop transmit soon, which begins the journal's next write.
  func requestWrite(by host: SimulatedHost) {
    let machine: Machine = machine(of: host)
    if !machine.isInTurn { requestTurn(machine) }
  }

  func hold(_ packet: Packet, from host: SimulatedHost) {
    machine(of: host).memory.packets.append(packet)
    requestWrite(by: host)
  }

  /// Keeps an answer to a client until the loop transmits. Returns false for an effect that the caller must perform now.
  func holds(_ effect: Effect, of host: SimulatedHost) -> Bool {
    switch effect {
    case .receipt, .refused, .undecided:
      let machine: Machine = machine(of: host)
      guard !machine.isAnswering else { return false }
      machine.memory.answers.append(effect)
      requestWrite(by: host)
      return true
    default: return false
    }
  }

  // MARK: Background work

  /// Delivers the result of checking a batch: from the loop if the batch is small, else from a worker.
  func check(_ batch: Digest, _ inputs: [TransactionInput], bytes: Int, at host: SimulatedHost) {
    let machine: Machine = machine(of: host)
    if machine.memory.checkCount + inputs.count <= Self.inlineTransactionsMax,
      machine.memory.checkBytes + bytes <= Self.inlineBytesMax
    {
      machine.memory.checks.append((batch, inputs))
      machine.memory.checkCount += inputs.count
      machine.memory.checkBytes += bytes
      return requestWrite(by: host)
    }
    let time: Instant = machine.spend(.check, 1, options) + machine.spend(.transactionChecked, inputs.count, options)
    host.process?.replica.noteVerification(of: inputs.count, took: time)
    var done: QueuedEvent = QueuedEvent(kind: .input, host: UInt16(host.number), life: host.life)
    done.box = QueuedEvent.Box(.verified(batch: batch, inputs))
    add(Job(remaining: time, completion: done, wait: 0), to: .worker, of: machine)
  }

  /// `latency` is the disk's, which follows the processor's work.
  func writeJournal(of host: SimulatedHost, latency: Instant) {
    let machine: Machine = machine(of: host)
    let done: QueuedEvent = QueuedEvent(
      kind: .synced, host: UInt16(host.number), life: host.life, number: host.syncNumber)
    let time: Instant = machine.spend(.journalWrite, 1, options)
    add(Job(remaining: time, completion: done, wait: latency), to: .journal, of: machine)
  }

  func commit(_ commit: LedgerCommit, of host: SimulatedHost, latency: Instant) {
    let machine: Machine = machine(of: host)
    let transactions: Int = commit.blocks.reduce(0) { $0 + $1.transactions.count }
    let time: Instant =
      machine.spend(.commit, 1, options) + machine.spend(.blockCommitted, commit.blocks.count, options)
      + machine.spend(.transactionCommitted, transactions, options)
    let done: QueuedEvent = QueuedEvent(kind: .committed, host: UInt16(host.number), life: host.life)
    add(Job(remaining: time, completion: done, wait: latency), to: .ledger, of: machine)
  }

  private func add(_ job: Job, to thread: Machine.Thread, of machine: Machine) {
    machine.memory.jobs[thread.rawValue].append(job)
    wake(thread, of: machine)
  }

  // MARK: Scheduling

  private func requestTurn(_ machine: Machine) {
    machine.memory.isTurnDue = true
    wake(.loop, of: machine)
  }

  private func pool(of machine: Machine) -> Int { pools.count == 1 ? 0 : machine.host.number }

  private func wake(_ thread: Machine.Thread, of machine: Machine) {
    guard !machine.isRunnable[thread.rawValue] else { return }
    machine.isRunnable[thread.rawValue] = true
    let pool: Int = pool(of: machine)
    guard pools[pool].idle > 0 else { return pools[pool].waiting.append((machine, thread)) }
    pools[pool].idle -= 1
    run(thread, of: machine)
  }

  /// The thread has got a core. The loop begins through an event, so that all inputs of this instant share its turn.
  private func run(_ thread: Machine.Thread, of machine: Machine) {
    machine.refresh()
    var time: Instant = 0
    if let job = machine.memory.jobs[thread.rawValue].first {
      time = min(job.remaining, Self.slice)
      machine.memory.jobs[thread.rawValue][0].remaining -= time
    }
    occupy(thread, of: machine, for: time)
  }

  private func occupy(_ thread: Machine.Thread, of machine: Machine, for time: Instant) {
    simulation.schedule(.worked, for: machine.host, number: UInt64(thread.rawValue), after: time)
  }

  /// A thread has finished a stretch of work. The event may be of a crashed process, whose core is then released.
  func resume(_ event: QueuedEvent) {
    guard let thread = Machine.Thread(rawValue: Int(event.number)) else { return }
    let machine: Machine = machine(of: simulation.hosts[Int(event.host)])
    if event.life == machine.host.life {
      if thread != .loop {
        completeJob(on: thread, of: machine)
      } else if let time = Turn(machine: machine, simulation: simulation, options: options).proceed() {
        return occupy(.loop, of: machine, for: time)
      }
    }
    yield(thread, of: machine)
  }

  private func completeJob(on thread: Machine.Thread, of machine: Machine) {
    guard machine.memory.jobs[thread.rawValue].first?.remaining == 0 else { return }
    let job: Job = machine.memory.jobs[thread.rawValue].removeFirst()
    simulation.queue.push(job.completion, at: simulation.now + job.wait)
  }

  private func yield(_ thread: Machine.Thread, of machine: Machine) {
    machine.refresh()
    let pool: Int = pool(of: machine)
    if thread == .loop ? machine.memory.isTurnDue : !machine.memory.jobs[thread.rawValue].isEmpty {
      pools[pool].waiting.append((machine, thread))
    } else {
      machine.isRunnable[thread.rawValue] = false
    }
    guard !pools[pool].waiting.isEmpty else { return pools[pool].idle += 1 }
    let next: (machine: Machine, thread: Machine.Thread) = pools[pool].waiting.removeFirst()
    run(next.thread, of: next.machine)
  }
}
