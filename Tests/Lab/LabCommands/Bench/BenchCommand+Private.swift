// `novation bench --private`.

import ArgumentParser
import Benchmarks
import Platform

extension BenchCommand {
  func validatePrivate() throws {
    guard isPrivate else { throw ValidationError("--clients and --batches need --private") }
    guard sockets.isEmpty, etcdPorts.isEmpty, custodian == nil, only == nil, actions == nil, link == nil, scale == nil,
      !kill, !siege, !sealed, !shard
    else {
      throw ValidationError("--private takes only --clients and --json, and with --dir also --batches and --rate.")
    }
    let sizes: [Int]? = try bookSizes()
    guard dir != nil || (rate == nil && batches == nil) else {
      throw ValidationError("--rate and --batches need --dir")
    }
    guard dir == nil || sizes?.count ?? 1 == 1 else { throw ValidationError("With --dir, --clients takes one number.") }
    if let batches, !FinalityBench.batches.contains(batches) {
      throw ValidationError("--batches is \(batches), but must be from 1 to \(FinalityBench.batches.upperBound).")
    }
    if let rate, !(1...5_000).contains(rate) {
      throw ValidationError("--rate is \(rate), but must be from 1 to 5000 with --private.")
    }
    guard (4...1024).contains(connections) else {
      throw ValidationError("--connections is \(connections), but must be from 4 to 1024.")
    }
  }

  private func bookSizes() throws -> [Int]? {
    try clients?.split(separator: ",", omittingEmptySubsequences: false).map { text in
      guard let count: Int = Int(text), PrivateBench.clients.contains(count) else {
        throw ValidationError(
          "--clients has \"\(printable(String(text)))\", but takes numbers from 1 to \(PrivateBench.clients.upperBound)."
        )
      }
      return count
    }
  }

  func measurePrivate(_ options: BenchOptions) async throws {
    let sizes: [Int]? = try bookSizes()
    let progress: Progress = Progress("bench")
    defer { progress.finish() }
    let (document, text): (String, String)
    do {
      if dir == nil {
        let report: PrivateBench = try await PrivateBench.measure(clients: sizes ?? PrivateBench.standardClients) {
          progress.update($0)
        }
        (document, text) = (JSONText.render(report), report.render(style: Terminal.output.style))
      } else {
        let report: FinalityBench = try await FinalityBench.measure(
          options, clients: sizes?.first ?? FinalityBench.standardClients,
          batches: batches ?? FinalityBench.standardBatches
        ) { progress.update($0) }
        (document, text) = (JSONText.render(report), report.render(style: Terminal.output.style))
      }
    } catch { throw error as? CommandFailure ?? CommandFailure(.failed, "\(error)") }
    progress.finish()
    if json { Terminal.output.line(document) } else { Terminal.output.show(text) }
  }
}
