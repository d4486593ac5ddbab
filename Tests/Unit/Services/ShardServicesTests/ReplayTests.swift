// The replay's worker on real segments, and its parent with shell scripts that die in chosen ways.

import BlockSimulator
import InterchainServices
import Platform
import Primitives
import Segments
import Shards
import Testing

@Suite struct ReplayTests {
  private let scratch = Scratch()
  private let chain: Chain
  private let archive: ShardArchive

  init() throws {
    chain = try Chain.shared.get()
    archive = try scratch.archive("a")
    try chain.fill(archive, 1...3)
  }

  private func replay(_ id: CheckpointID, by worker: inout ReplayWorker) throws -> ReplayReport {
    let job = try #require(ReplayJob(line: ReplayJob(id: id, period: chain.terms.periods.segment).line))
    return ReplayReport(line: worker.replay(job) { _ in }.line)
  }

  /// The outcome, and how many errors came before it; nil after `errorsMax`.
  private func outcome(of script: String, errorsMax: Int) async throws -> (outcome: ReplayOutcome?, errors: Int) {
    let runner = ReplayRunner(isBackground: true, program: ["/bin/sh", "-c", "ulimit -c 0; read job; " + script, "sh"])
    let history = try chain.history(archive)
    var errors = 0
    while errors < errorsMax {
      do {
        if let outcome = try await runner.outcome(of: chain.id(3), accepted: 0, history: history) {
          return (outcome, errors)
        }
      } catch is CommandFailure {
        errors += 1
      }
      try await Task.sleep(for: .milliseconds(5))
    }
    return (nil, errors)
  }

  /// A checkpoint is posted every 10 s and accepted after 100 s. A replay takes 15 s, or 2 s after its predecessor's.
  @Test func aWatcherThatStartsBehindCatchesUp() {
    var order = ReplayOrder()
    var (job, warm, misses): ((number: UInt64, end: Int64)?, UInt64, [Int64]) = (nil, 0, [])
    for now in Int64(200)..<500 {
      let accepted = UInt64(now - 100) / 10
      if order.accept(upTo: accepted) { misses.append(now) }
      if let done = job, done.end <= now, done.number > accepted {
        order.finish(done.number, isValid: true)
        (job, warm) = (nil, done.number)
      }
      let candidates = (accepted + 1...UInt64(now) / 10).map { ($0, now - 10 * Int64($0)) }
      guard let next = order.next(among: candidates, period: 100), next != job?.number else { continue }
      job = (next, now + (job == nil && next == warm + 1 ? 2 : 15))
    }
    #expect(misses.first == 210 && misses.allSatisfy { $0 < 300 }, "\(misses)")
  }

  @Test func theWorkerTellsValidFromForged() throws {
    var worker = ReplayWorker(directory: archive.directory)
    #expect(try replay(chain.id(2), by: &worker) == .valid)
    #expect(try replay(chain.id(3), by: &worker) == .valid)
    let thief = AccountID(chain.terms.committee[0])
    let forged = try #require(chain.segments[4]?.minting(1, for: thief, over: chain.states[3].records))
    try archive.store(segment: forged.bytes, of: forged.checkpoint)
    #expect(try replay(forged.checkpoint.id, by: &worker) == .invalid(SegmentFault.wrongRoot.description))
    #expect(try replay(chain.id(1), by: &worker) == .valid)
  }

  @Test(arguments: ["genesis", "segment-1", "segment-3"]) func damageIsNoVerdict(_ file: String) throws {
    try scratch.damage("a/" + file)
    var worker = ReplayWorker(directory: archive.directory)
    let report = try replay(chain.id(3), by: &worker)
    guard case .failed = report else { throw ArchiveFault("\(report)") }
  }

  @Test func aKilledChildIsStartedAgain() async throws {
    let script = "[ -e \"$2/once\" ] && echo valid && read more; : > \"$2/once\"; echo progress 0 0; kill -KILL $$"
    let result = try await outcome(of: script, errorsMax: 5)
    #expect(result.outcome == .valid && result.errors == 1)
  }

  @Test(arguments: [
    "echo progress 0 0; kill -KILL $$", "kill -ILL $$", "echo progress 0 0", "printf valid", "echo what",
  ])
  func otherEndsNeverGiveAnOutcome(_ script: String) async throws {
    #expect(try await outcome(of: script, errorsMax: 5).outcome == nil)
  }

  @Test func theClaimsOfAnAttemptThatDiedAreForgotten() async throws {
    let claims: [AnchorClaim] = [.key(generation: 3, .zero), .block(height: 9, header: .zero, stateRoot: .zero)]
    let lines = claims.map { "echo \(ReplayReport.claim($0).line); " }.joined()
    let script = "read job; \(lines)[ -e \"$2/once\" ] && echo valid && read more; : > \"$2/once\""
    let runner = ReplayRunner(isBackground: true, listsClaims: true, program: ["/bin/sh", "-c", script, "sh"])
    let history = try chain.history(archive)
    for _ in 0..<12_000 {
      if (try? await runner.outcome(of: chain.id(3), accepted: 0, history: history)) != nil { break }
      try await Task.sleep(for: .milliseconds(5))
    }
    #expect(runner.claims == claims)
  }

  @Test func onlyRepeatedTrapsDuringExecutionCountAgainstASegment() async throws {
    let result = try await outcome(of: "echo progress 0 0; kill -ILL $$", errorsMax: 5)
    #expect(result.outcome == .crashes && result.errors == 2)
  }
}
