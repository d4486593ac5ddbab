// `novation bench --shard`.

import ArgumentParser
import Benchmarks
import CommandKit
import Platform

extension BenchCommand {
  func validateShard() throws {
    guard shard else { throw ValidationError("--scale needs --shard or --venue") }
    guard dir != nil, sockets.isEmpty, etcdPorts.isEmpty, custodian == nil, rate == nil, actions == nil, link == nil,
      !kill, !siege, !sealed
    else { throw ValidationError("--shard needs --dir, and takes only --only, --scale and --json.") }
    try validateScale()
    _ = try shardParts()
  }

  func validateScale() throws {
    if let scale, !(1...100).contains(scale) {
      throw ValidationError("--scale is \(scale), but must be from 1 to 100.")
    }
  }

  private func shardParts() throws -> Set<ShardBench.Part> {
    let named: [ShardBench.Part]? = try only?.split(separator: ",", omittingEmptySubsequences: false).map { name in
      guard let part: ShardBench.Part = ShardBench.Part(rawValue: String(name)) else {
        throw ValidationError(
          "--only has \"\(printable(String(name)))\", but --shard has the phases follow and replay.")
      }
      return part
    }
    return Set(named ?? ShardBench.Part.allCases)
  }

  func measureShard() async throws {
    let (parts, percent, anchor): (Set<ShardBench.Part>, Int, String) = (try shardParts(), scale ?? 100, dir ?? "")
    let progress: Progress = Progress("bench")
    defer { progress.finish() }
    let measured: ShardBenchReport?
    do {
      // A signal must leave neither the replay nor its files behind.
      measured = try await StopSignals.unlessStopped {
        try await ShardBench.measure(parts, percent: percent, anchor: anchor) { progress.update($0) }
      }
    } catch { throw error as? CommandFailure ?? CommandFailure(.failed, "\(error)") }
    progress.finish()
    guard let report: ShardBenchReport = measured else { throw CommandFailure(.failed, "interrupted") }
    if json {
      Terminal.output.line(JSONText.render(report))
    } else {
      Terminal.output.show(report.render(style: Terminal.output.style))
    }
  }
}
