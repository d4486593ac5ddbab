// The probe file, and the figures of whatever can be read from one.

import Primitives
import Reliability
import Sodium

extension FuzzTarget {
  static let probes: [FuzzTarget] = [probeFile, probeRecords]

  private static let probeFormat = ProbeFileFormat(chain: .zero, validator: .zero)
  private static let probeLog = ProbeLog(
    first: 1_800_000_000,
    results: ProbeOutcome.allCases.map { ProbeResult($0, offset: 500_000_000, latency: 3_000_000) })

  /// Any file at all.
  private static let probeFile = FuzzTarget(
    "probe-file", seeds: { [probeFormat.encode(probeLog) + probeFormat.record(of: probeLog.seconds, in: probeLog)] },
    run: { readProbes($0) })

  /// Records with any content and correct checksums, which mutations of a file would never reach.
  private static let probeRecords = FuzzTarget(
    "probe-records",
    seeds: {
      let record = probeFormat.record(of: probeLog.seconds, in: probeLog)
      let plain = Array(record.prefix(12) + record.dropFirst(16).dropLast(4))
      return [plain, plain + plain]
    },
    run: { bytes in
      var script = Script(bytes)
      var file = probeFormat.encode(ProbeLog())
      while !script.isAtEnd {
        let span = script.take(12)
        let results = script.take(span.count == 12 ? 7 * Int(span[8]) : 0)
        for part in [span, results] { file += part + Blake2b.hash(part).bytes.prefix(4) }
      }
      readProbes(file)
    })

  private static func readProbes(_ bytes: [UInt8]) {
    guard let saved = try? probeFormat.decode(bytes) else { return }
    let again = try? probeFormat.decode(probeFormat.encode(saved))
    precondition(saved.seconds.allSatisfy { again?[$0] == saved[$0] }, "probe results changed")
    // A restart a minute later, and one with the clock set back as far as it goes.
    for wall in [saved.now + Duration64.minute, .min] where saved.now > 2 * Duration64.day || wall > 0 {
      let log = ProbeRecorder(saved: saved, at: Duration64.hour, wall: wall).log(at: Duration64.hour)
      let window = log.window(last: 600)
      precondition(window.count(of: .pending) == 0, "a probe is pending after a restart")
      precondition(
        window.waits.count == window.latencies.count && window.waits.allSatisfy { $0 >= 0 }, "a wait is lost")
      guard let interval = window.share(within: Duration64.second)?.interval else { continue }
      precondition((interval.low...interval.high).contains(interval.share), "a share is outside its interval")
    }
  }
}
