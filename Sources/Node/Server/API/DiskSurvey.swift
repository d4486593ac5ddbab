// What `/v1/status` and `/metrics` say about the node's files. It is read away from the loops, so that both answer while the
// disk does not.

import APIModel
import Dispatch
import Ledger
import Node
import Platform
import Primitives
import ServiceKit
import Storage
import Synchronization

/// Everything in those two answers that takes a call to the file system or a read of the ledger.
struct DiskFigures: Sendable {
  let forecast: LedgerForecast?
  let firstHeight: Height
  let warnings: [String]
  /// In the Prometheus text format.
  let metrics: String

  fileprivate init(_ host: ReplicaHost, _ configuration: NodeConfiguration) {
    let outlook: LedgerOutlook? = try? LedgerOutlook(of: host.store, settings: configuration.ledger)
    forecast = outlook?.forecast
    firstHeight = (try? host.store.firstHeight()) ?? 0
    warnings = NodeWarnings.ofFiles(home: configuration.node.home) + (outlook?.warnings ?? []) + host.scrubber.warnings
    var text = PrometheusText()
    outlook?.render(into: &text)
    host.scrubber.render(into: &text)
    if var usage = try? host.store.usage() {
      if configuration.ledger.mapSize == NodeConfiguration.Ledger.mapSizeMax, let outlook {
        usage.maximum = Int(outlook.forecast.limitBytes)
        usage.map = min(usage.map, usage.maximum)
      }
      text.add(.gauge("novation_ledger_bytes", "Bytes used in the ledger's file."), Double(usage.used))
      text.add(.gauge("novation_ledger_map_bytes", "Current size of the ledger's memory map."), Double(usage.map))
      text.add(
        .gauge("novation_ledger_map_max_bytes", "Maximum size of the ledger's memory map."), Double(usage.maximum))
    }
    if let age = BackupAge(home: configuration.node.home).seconds(at: Clock.wall) {
      text.add(
        .gauge(
          "novation_backup_age_seconds",
          "Time since `backup --into` last completed a backup, or else since its first attempt. Absent before that."),
        Double(age))
    }
    metrics = text.text
  }
}

/// Reads `DiskFigures` on request, on a queue of its own.
final class DiskSurvey: Sendable {
  private struct State {
    var latest: DiskFigures
    var nextCaller: UInt64 = 0
    var callers: [UInt64: CheckedContinuation<DiskFigures, Never>] = [:]
    /// Whether a reading is queued and has not begun, so that it serves a new caller too.
    var isQueued: Bool = false
  }

  /// Well within the two seconds that commands wait for a status.
  private static let waitMilliseconds: Int = 500

  private let read: @Sendable () -> DiskFigures
  private let state: Mutex<State>
  private let reading: DispatchQueue = DispatchQueue(label: "disk-survey")
  private let deadlines: DispatchQueue = DispatchQueue(label: "disk-survey-deadlines")

  /// Waits for the first reading.
  init(_ host: ReplicaHost, _ configuration: NodeConfiguration) {
    let task = DiskWaits.Task("a look at the ledger's size", in: configuration.node.home + "/ledger")
    read = { DiskWatch.during(task) { DiskFigures(host, configuration) } }
    state = Mutex(State(latest: read()))
  }

  /// The last reading, however old it is.
  var latest: DiskFigures { state.withLock { $0.latest } }

  /// A reading that began after this call, or the last one if the disk takes too long.
  func current() async -> DiskFigures {
    await withCheckedContinuation { caller in
      let (number, wasQueued): (UInt64, Bool) = state.withLock { state in
        state.nextCaller += 1
        state.callers[state.nextCaller] = caller
        defer { state.isQueued = true }
        return (state.nextCaller, state.isQueued)
      }
      if !wasQueued { reading.async { [self] in refresh() } }
      deadlines.asyncAfter(deadline: .now() + .milliseconds(Self.waitMilliseconds)) { [weak self] in
        self?.answer([number])
      }
    }
  }

  private func refresh() {
    let served: [UInt64] = state.withLock { state in
      state.isQueued = false
      return Array(state.callers.keys)
    }
    let figures: DiskFigures = read()
    state.withLock { $0.latest = figures }
    answer(served)
  }

  private func answer(_ numbers: [UInt64]) {
    let callers = state.withLock { state in numbers.compactMap { state.callers.removeValue(forKey: $0) } }
    for caller in callers { caller.resume(returning: latest) }
  }
}
