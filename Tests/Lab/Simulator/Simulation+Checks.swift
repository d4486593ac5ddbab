// Where the checker is asked, and what is looked at from time to time.

import Audits
import Clearing
import Consensus
import Execution
import Primitives
import Replica
import Threshold

extension Simulation {
  func finalized(_ block: FinalizedBlock, _ host: SimulatedHost) {
    host.clockGuard?.noteFinalBlock(at: block.header.timestamp)
    if options.load.wantsProofs { schedule(Input.proofWanted, for: host, after: 0) }
    guard host.isHonest else { return }
    trace.mix(block.hash.words.0 ^ block.executed.stateRoot.words.0)
    let isNew = block.header.height > checker.height
    checker.sees(block, from: host, self)
    checker.requireWritten(votesIn: block.certificate, by: host, self)
    noteFinality(at: block.header.height)
    if host.isRecovering, block.header.view > host.forgotten, host.process?.replica.consensus.isAmnesiac == false {
      host.safeFrom = host.safeFrom ?? block.header.height
    }
    if options.epochBlocks > 0, let process = host.process, let keys = process.look(at: { $0.groupKeys }) {
      thresholdChecker.sees(keys, at: block.header.height, self)
      let holdsShare = process.look { $0.index == nil || $0.holdsShare }
      thresholdChecker.sees(host.identity, holdsShare: holdsShare, at: block.header.height)
      if isNew {
        let (schedule, height) = process.look { ($0.keySchedule, $0.finalHeight) }
        keyScheduleChecker.sees(block.header, schedule, at: height, self)
        handoverStrikes?.sees(schedule, self)
      }
    }
    guard isNew else { return }
    report.unpaid += UInt64(block.executed.result.outcomes.count { $0.rejection == .unknownAccount })
    if checker.finals.last?.isCandidate == true { report.fallback.finalised += 1 }
    if scheduler?.attacks(ViewPosition(epoch: block.header.epoch, view: block.header.view)) == true {
      report.fallback.attackBlocks += 1
    }
    electionChecker.prune(below: block.header.view)
    versionChecker.sees(block, from: host, self)
    oracle?.sees(block, under: versionChecker.rules(of: block.header.epoch))
    sealed?.sees(block, from: host, self)
    clockError?.sees(block.header, at: host, self)
    rollout?.sees(finalAt: block.header.height, self)
    note(block.certificate.kind == .fastFinal ? .fastFinal : .slowFinal)
    if let crashed = leaderCrashedIn, block.header.view > crashed {
      note(.viewChangeAfterLeaderCrash)
      leaderCrashedIn = nil
    }
    noteEvents(block.executed.result.events)
  }

  /// An honest validator has proposed the first candidate of a view.
  func noteElection(at position: ViewPosition) {
    report.fallback.elections += 1
    if scheduler?.attacks(position) == true { report.fallback.attackElections += 1 }
  }

  private func noteEvents(_ events: [Clearing.Event]) {
    for event in events {
      if systems != nil, let mark = SystemsWorkload.mark(of: event) { note(mark) }
      switch event.kind {
      case .trade: report.trades += 1
      case .deposit: note(.depositMade)
      case .withdrawalRequested: note(.withdrawalMade)
      case .settled: note(.optionsExpired)
      case .marginCall: note(.marginCalled)
      case .liquidation: note(.liquidated)
      case .waterfall: note(.lossShared)
      default: break
      }
    }
  }

  func checkProof(_ height: Height, _ certificate: Certificate, _ host: SimulatedHost) {
    checker.sees(proof: certificate, of: height, Witness(node: host.number, height: height), self)
  }

  func checkCertificate(_ certificate: GroupCertificate, _ host: SimulatedHost) {
    note(.blockCertified)
    host.certifiedHeight = max(host.certifiedHeight, certificate.height)
    let executed = checker.entry(at: certificate.height)
    let key = host.process?.look { $0.keySchedule.groupKey(at: certificate.height) }
    thresholdChecker.sees(certificate, executed: executed, key: key, "node \(host.number)", self)
  }

  func acknowledged(_ ticket: UInt64, _ receipt: Receipt, isFast: Bool, _ host: SimulatedHost) {
    guard let submission = host.submissions.removeValue(forKey: ticket), host.isHonest else { return }
    report.receipts += 1
    note(isFast ? .receiptFast : .receiptSlow)
    if receipt.outcome.status == .rejected {
      note(.transactionRejected)
      report.rejections[receipt.outcome.rejection?.name ?? "unknown", default: 0] += 1
    } else {
      report.accepted += 1
    }
    checker.sees(receipt, for: submission, from: host, self)
    // A repetition gets the receipt of what was sent earlier.
    if !submission.isRepeated, report.latencies.count < SimulationReport.latenciesMax {
      report.latencies.append(now - submission.at)
      if isFast {
        report.fastLatencies.append(now - submission.at)
      } else {
        report.slowLatencies.append(now - submission.at)
      }
    }
    if submission.isMarker { markerAnswered(by: host, since: submission.at) }
    if let errand = submission.errand { answer(errand, receipt) }
  }

  /// A linearizable read sees every write that was acknowledged before it began.
  func readReady(_ ticket: UInt64, _ host: SimulatedHost) {
    guard let waiting = host.reads.removeValue(forKey: ticket), host.isHonest else { return }
    report.reads += 1
    note(.readServed)
    readAnswered(by: host)
    // Judged with the whole history, by what it shows.
    if let errand = waiting.errand { return answer(errand, from: host) }
    let height = host.process?.replica.finalHeight ?? 0
    if height < waiting.after {
      violate("reads are linearizable", "node \(host.number) at \(height), told of \(waiting.after)")
    }
    if ticket % 4 == 1, let process = host.process { checkRewind(of: &process.replica, on: host) }
    // Execution must also resume after a plain rollback.
    if host.process?.replica.hasSpeculation == true, ticket % 4 == 0 {
      host.process?.replica.discardSpeculation()
      schedule(.tick, for: host, after: 0)
    }
  }

  /// As the node's host does around a read.
  private func checkRewind(of replica: inout Replica, on host: SimulatedHost) {
    guard replica.hasSpeculation else { return }
    let rewound = replica.rewind()
    let showedFinal = replica.executedTip.root == replica.finalRoot
    if !replica.replay(rewound) || !showedFinal {
      violate("a rewind shows the final state and leaves no trace", "node \(host.number)")
    }
  }

  /// Once a second of virtual time.
  func audit() {
    schedule(.audit, after: Duration64.second)
    report.largestQueue = max(report.largestQueue, queue.count)
    for host in hosts {
      guard host.isUp else { continue }
      let isAmnesiac = host.process?.replica.consensus.isAmnesiac ?? false
      if host.wasAmnesiac, !isAmnesiac { note(.amnesiaRecovered) }
      if !host.wasAmnesiac, isAmnesiac { note(.amnesiaByReminder) }
      host.wasAmnesiac = isAmnesiac
    }
    // Bounded memory: nothing grows without end while nothing is final.
    if queue.count > 2_000_000 { violate("bounded memory", "\(queue.count) events are waiting") }
    for host in hosts where host.gate.waiting > 200_000 {
      violate("bounded memory", "node \(host.number) holds back \(host.gate.waiting) effects")
    }
    for host in hosts where host.journal.size > options.journalBytesMax + 96 << 20 {
      violate("bounded memory", "the journal of node \(host.number) has \(host.journal.size) bytes")
    }
  }

  /// Money is conserved, and all that the engine promises of its state, at every honest node; and all nodes at one height
  /// have one state.
  func auditState() {
    for host in honest {
      guard var replica = host.process?.replica else { continue }
      note(replica.counters)
      report.nullifiedViews = max(report.nullifiedViews, replica.consensus.statistics.viewsNullified)
      if replica.consensus.statistics.viewsNullified > 0 { note(.viewNullified) }
      replica.discardSpeculation()
      if let known = checker.entry(at: replica.finalHeight), known.root != replica.finalRoot {
        violate("equal state roots", "node \(host.number) at height \(replica.finalHeight)")
      }
      var clearing = replica.clearing
      let broken = clearing.checkInvariants()
      if let first = broken.first {
        violate("INV-\(first.invariant)", "node \(host.number): \(first.detail) (and \(broken.count - 1) more)")
      }
      if let fault = oracle?.difference(from: &clearing, at: replica.finalHeight) {
        violate("state matches the reference model", "node \(host.number) at height \(replica.finalHeight): \(fault)")
      }
    }
  }
}
