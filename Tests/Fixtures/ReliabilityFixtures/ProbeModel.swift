// A model of one validator's view of a network with outages, which drives the real schedule and file format.

import Primitives
import Reliability

struct ProbeModel {
  enum Traffic: CaseIterable {
    /// Heartbeats only; an observation each second; and clients' blocks as well.
    case heartbeats, prices, clients
  }

  enum Fault: CaseIterable {
    /// Nothing becomes final; this process is stopped too; it is killed; its lane refuses.
    case peersPaused, paused, killed, refusing
  }

  static let second = Duration64.second
  static let ms = Duration64.millisecond
  static let wallOrigin: Timestamp = 1_800_000_000 * second
  static let format = ProbeFileFormat(chain: .zero, validator: .zero)

  let traffic: Traffic
  var fault = Fault.peersPaused
  var conditions = ProbeSchedule.Conditions()
  /// The outage that contains this time, if any.
  var outage: (Instant) -> Range<Instant>? = { _ in nil }
  /// Of an entry offered at this time under this leader.
  var latency: (Instant, Int) -> Int64 = { _, _ in 4 * ms }
  var wallError: Int64 = 0

  private(set) var schedule: ProbeSchedule
  private(set) var now: Instant = 0
  private(set) var sent: [(at: Instant, leader: Int)] = []
  private(set) var mostInLane = 0
  private(set) var settled: [ProbeResult] = []
  private(set) var file: [UInt8] = []
  private var seed: UInt64
  private var lane: [(sequence: UInt64, ticket: UInt64?, isClient: Bool, due: Instant)] = []
  private var sequence: UInt64 = 0
  private var finalSequence: UInt64 = 0
  private var nextOwn: Instant = 0
  private var lastBlock: Instant = 0

  init(_ traffic: Traffic, seed: UInt64 = 1) {
    self.traffic = traffic
    self.seed = seed
    schedule = ProbeSchedule(
      recorder: ProbeRecorder(saved: ProbeLog(), at: 0, wall: Self.wallOrigin), heartbeat: Self.second, seed: seed,
      at: 0)
  }

  var log: ProbeLog { schedule.recorder.log(at: now) }
  private var wall: Timestamp { Self.wallOrigin + now + wallError }

  /// Outages of ten seconds in every hundred, the first of which begins `phase` after the 50th second.
  static func tenInAHundred(phase: Int64) -> (Instant) -> Range<Instant>? {
    { time in
      let start = (time / (100 * second) * 100 + 50) * second + phase
      return (start..<start + 10 * second).contains(time) ? start..<start + 10 * second : nil
    }
  }

  mutating func run(seconds: Int64) throws {
    let end = now + seconds * Self.second
    while true {
      var block = lane.first?.due ?? lastBlock + Self.second + 4 * Self.ms
      if fault != .refusing, let outage = outage(block) { block = outage.upperBound + 4 * Self.ms }
      let time = max(now, min(schedule.nextInstant, block, traffic == .heartbeats ? .max : nextOwn))
      guard time < end else { return now = max(now, end) }
      now = time
      if fault == .paused || fault == .killed, let outage = outage(now) {
        now = outage.upperBound
        if fault == .killed { try restart() }
        continue
      }
      conditions.acceptsOrders = fault != .refusing || outage(now) == nil
      if block <= now {
        finalize()
      } else if schedule.nextInstant <= now {
        tick()
      } else {
        let step = traffic == .clients ? 250 * Self.ms : Self.second
        nextOwn = (now / step + 1) * step
        if conditions.acceptsOrders { offer(ticket: nil) }
      }
      save()
    }
  }

  /// The machine is suspended: no event happens meanwhile.
  mutating func suspend(seconds: Int64) { now += seconds * Self.second }

  /// Only the file is left.
  mutating func restart() throws {
    seed += 1
    lane.removeAll()
    let saved = file.isEmpty ? ProbeLog() : try Self.format.decode(file)
    schedule = ProbeSchedule(
      recorder: ProbeRecorder(saved: saved, at: now, wall: wall), heartbeat: Self.second, seed: seed, at: now)
    save()
  }

  private mutating func tick() {
    var tickets: [UInt64] = []
    let count = sent.count
    schedule.recorder.followWallClock(wall, at: now)
    schedule.tick(at: now, conditions) {
      tickets.append(UInt64(count + tickets.count))
      return tickets[tickets.count - 1]
    }
    for ticket in tickets {
      sent.append((now, conditions.leader))
      offer(ticket: ticket)
    }
  }

  private mutating func offer(ticket: UInt64?) {
    sequence += 1
    lane.append((sequence, ticket, ticket == nil && traffic == .clients, now + latency(now, conditions.leader)))
    mostInLane = max(mostInLane, lane.count { $0.ticket != nil })
    schedule.sealed(sequence, at: now)
  }

  private mutating func finalize() {
    let taken = Array(lane.prefix { $0.due <= now })
    lane.removeFirst(taken.count)
    finalSequence = taken.last?.sequence ?? finalSequence
    lastBlock = now
    conditions.leader = (conditions.leader + 1) % conditions.validators
    schedule.enteredView(at: now)
    schedule.finalized(
      through: finalSequence, probes: taken.compactMap(\.ticket), hasClientTransactions: taken.contains { $0.isClient },
      at: now, conditions)
  }

  private mutating func save() {
    settled += schedule.recorder.takeSettled()
    guard fault == .killed, let change = schedule.recorder.takeChange() else { return }
    if case .seconds(let seconds) = change, !file.isEmpty {
      file += Self.format.record(of: seconds, in: log)
    } else {
      file = Self.format.encode(log)
    }
  }
}
