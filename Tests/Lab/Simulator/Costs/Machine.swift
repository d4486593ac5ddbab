// The threads of one simulated host, and what waits for them.

import Clearing
import Primitives
import Replica

/// A message that waits in its session for the next write.
struct Packet {
  let bytes: [UInt8]
  let message: PeerMessage
  let to: Int
  /// An adversary's delay.
  let delay: Instant
}

/// Work for a thread other than the event loop. `completion` follows it after `wait`, which takes no processor time.
struct Job {
  var remaining: Instant
  let completion: QueuedEvent
  let wait: Instant
}

final class Machine {
  enum Thread: Int, CaseIterable {
    case loop, journal, ledger, worker
  }

  /// The parts of a turn. The loop transmits between them.
  enum Stage {
    case begin, check, execute, finish
  }

  /// Everything that a crash loses.
  struct Memory {
    var inbox: [(input: Input, numbering: UInt64)] = []
    /// Batches that the loop checks in its next turn.
    var checks: [(batch: Digest, inputs: [TransactionInput])] = []
    var checkCount: Int = 0
    var checkBytes: Int = 0
    /// Peers whose sockets are readable, and the signatures in their messages.
    var senders: Set<UInt16> = []
    var signatures: Int = 0
    /// Output that no stage has taken yet, and the output of the stage under way.
    var packets: [Packet] = []
    var answers: [Effect] = []
    var leavingPackets: [Packet] = []
    var leavingAnswers: [Effect] = []
    /// Answers that the loop is writing to clients, one after another.
    var answering: ArraySlice<Effect> = []
    var mustTransmit: Bool = false
    var isTurnDue: Bool = false
    var stage: Stage = .begin
    var sleepsUntil: Instant = 0
    /// By thread.
    var jobs: [[Job]] = Array(repeating: [], count: Thread.allCases.count)
  }

  let host: SimulatedHost
  var memory: Memory = Memory()
  private var life: UInt32 = 0
  /// By thread: whether it holds a core or waits for one.
  var isRunnable: [Bool] = Array(repeating: false, count: Thread.allCases.count)
  /// True while the loop's own code runs, which transmits without being asked.
  var isInTurn: Bool = false
  var isAnswering: Bool = false
  /// Time charged since the loop last began a stretch of work.
  var debt: Instant = 0
  var uplink: Uplink = Uplink()
  var usage: HostUsage = HostUsage()

  init(_ host: SimulatedHost) { self.host = host }

  /// Forgets what belonged to a process that has crashed since the last call.
  func refresh() {
    guard life != host.life else { return }
    life = host.life
    memory = Memory()
  }

  /// Counts work and returns how long it takes.
  func spend(_ work: Work, _ count: Int, _ options: CostOptions) -> Instant {
    guard count > 0 else { return 0 }
    let percent: Int64 = options.slowdownPercent.isEmpty ? 100 : max(0, options.slowdownPercent[host.number] ?? 100)
    let time: Instant = options.processor[work] * Int64(count) * percent / 100
    usage.work[work] += Int64(count)
    usage.processorTime += time
    return time
  }

  /// Adds work to the loop's next stretch.
  func charge(_ work: Work, _ count: Int, _ options: CostOptions) {
    let time: Instant = spend(work, count, options)
    usage.loopTime += time
    debt += time
  }
}
