// The child process that replays segments, so that no fraud can crash or block the service itself.
//
// It reads one job a line from standard input, writes `ReplayReport`s to standard output, and ends when either is closed.

import Execution
import Glibc
import Platform
package import Primitives
package import Segments
package import Shards
import Sodium
import Wire

/// One line from the service to its child.
package struct ReplayJob: Equatable {
  let id: CheckpointID
  /// `ShardPeriods.segment`.
  let period: Timestamp
  /// Whether a valid segment's `AnchorClaim`s are reported too.
  let listsClaims: Bool

  package init(id: CheckpointID, period: Timestamp, listsClaims: Bool = false) {
    self.id = id
    self.period = period
    self.listsClaims = listsClaims
  }

  package var line: String { "\(id.shard.hex) \(id.number) \(id.hash.hex) \(period) \(listsClaims)" }

  package init?(line: String) {
    let words: [String] = line.split(separator: " ").map(String.init)
    guard words.count == 5, let shard = Digest(hex: words[0]), let number = UInt64(words[1]),
      let hash = Digest(hex: words[2]), let period = Timestamp(words[3]), let listsClaims = Bool(words[4])
    else { return nil }
    self.init(id: CheckpointID(shard: shard, number: number, hash: hash), period: period, listsClaims: listsClaims)
  }
}

/// One line from the child. All but `progress` and `claim` end a job.
package enum ReplayReport: Equatable {
  /// Blocks. The first one says that the predecessor's state and the segment are in memory.
  case progress(done: Int, total: Int)
  case claim(AnchorClaim)
  case valid
  case invalid(String)
  case needsVersion(ProtocolVersion)
  /// The fault lies with the archive.
  case failed(String)

  package var line: String {
    switch self {
    case .progress(let done, let total): "progress \(done) \(total)"
    case .claim(let claim): "claim \(Hex.encode(claim.wireBytes))"
    case .valid: "valid"
    case .invalid(let reason): "invalid \(printable(reason))"
    case .needsVersion(let version): "version \(version)"
    case .failed(let reason): "failed \(printable(reason))"
    }
  }

  package init(line: String) {
    let word: Substring = line.prefix { $0 != " " }
    let rest: String = String(line.dropFirst(word.count + 1))
    let numbers: [Int] = rest.split(separator: " ").compactMap { Int($0) }
    switch word {
    case "progress" where numbers.count == 2: self = .progress(done: numbers[0], total: numbers[1])
    case "claim":
      let claim: AnchorClaim? = Hex.decode(rest).flatMap { try? WireReader.decode(AnchorClaim.self, from: $0) }
      self = claim.map(ReplayReport.claim) ?? .failed(line)
    case "valid" where rest.isEmpty: self = .valid
    case "invalid": self = .invalid(rest)
    case "version": self = ProtocolVersion(rest).map(ReplayReport.needsVersion) ?? .failed(line)
    default: self = .failed(word == "failed" ? rest : line)
    }
  }
}

public struct ReplayWorker {
  private static let backgroundNiceness: Int32 = 10

  private let directory: String
  /// At the last valid checkpoint, with its engine loaded.
  private var warm: SegmentReplay?

  package init(directory: String) { self.directory = directory }

  /// Returns when standard input ends.
  public static func run(directory: String, isBackground: Bool) {
    // This applies to the calling thread, which does all the work.
    if isBackground { setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, backgroundNiceness) }
    var worker: ReplayWorker = ReplayWorker(directory: directory)
    while let line = readLine() {
      send(ReplayJob(line: line).map { worker.replay($0, report: send) } ?? .failed("unreadable job"))
    }
  }

  package mutating func replay(_ job: ReplayJob, report: (ReplayReport) -> Void) -> ReplayReport {
    let archive: ShardArchive = ShardArchive(reading: directory)
    guard let claimed: ShardCheckpoint = archive.segment(job.id) else { return .failed("the segment is missing") }
    let segment: [UInt8]
    do {
      if warm?.checkpoint.id != claimed.predecessorID {
        warm = nil
        let state: ShardState = try archive.state(at: claimed.predecessorID)
        warm = SegmentReplay(
          genesis: try archive.genesis(), records: state.records, after: state.checkpoint, period: job.period,
          scheme: .ed25519)
      }
      segment = try archive.payload(of: .segment(claimed.number))
    } catch {
      return .failed("\(error)")
    }
    report(.progress(done: 0, total: 0))
    var reportedAt: Instant = Clock.monotonic
    let verdict: SegmentVerdict? = warm?.judge(segment, against: claimed) { (done: Int, total: Int) in
      guard Clock.monotonic - reportedAt >= Duration64.second else { return }
      reportedAt = Clock.monotonic
      report(.progress(done: done, total: total))
    }
    switch verdict {
    case .valid:
      for claim in warm?.claims ?? [] where job.listsClaims { report(.claim(claim)) }
      return .valid
    case .invalid(let fault): return .invalid(fault.description)
    case .undecided(.needsVersion(let version)): return .needsVersion(version)
    case .undecided(let fault): return .failed(fault.description)
    case nil: return .failed("no state")
    }
  }

  /// Ends the process if the service has gone.
  private static func send(_ report: ReplayReport) {
    let bytes: [UInt8] = Array(report.line.utf8.prefix(1000)) + [UInt8(ascii: "\n")]
    guard write(STDOUT_FILENO, bytes, bytes.count) == bytes.count else { _exit(1) }
  }
}
