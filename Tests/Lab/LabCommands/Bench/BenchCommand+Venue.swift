// `novation bench --venue`.

import ArgumentParser
import Benchmarks
import Platform

extension BenchCommand {
  func validateVenue() throws {
    guard dir != nil, sockets.isEmpty, etcdPorts.isEmpty, custodian == nil, rate == nil, actions == nil, link == nil,
      clients == nil, batches == nil, stress == nil, !kill, !siege, !sealed, !shard, !isPrivate
    else {
      throw ValidationError("--venue needs --dir, and takes only --only, --scale, --seconds, --seed and --json.")
    }
    try validateScale()
    _ = try chosen(VenueBench.Phase.self)
  }

  func measureVenue(_ options: BenchOptions) async throws {
    let phases = try chosen(VenueBench.Phase.self) ?? Set(VenueBench.Phase.allCases)
    let progress = Progress("bench")
    defer { progress.finish() }
    let report: VenueReport
    do {
      report = try await VenueBench.measure(phases, percent: scale ?? 100, options) { progress.update($0) }
    } catch { throw error as? CommandFailure ?? CommandFailure(.failed, "\(error)") }
    progress.finish()
    if json {
      Terminal.output.line(JSONText.render(report))
    } else {
      Terminal.output.show(report.render(style: Terminal.output.style))
    }
    guard report.isSound else {
      throw CommandFailure(.failed, "a subscriber got wrong events, or the nodes' states differ; see the report")
    }
  }
}
