// The forecast for a ledger on disk, and what its operator should hear about it.

public import APIModel
public import Ledger
import Platform
import Primitives
public import ServiceKit
public import Storage

public struct LedgerOutlook: Sendable {
  public let forecast: LedgerForecast
  public private(set) var concerns: [(detail: String, advice: String)] = []

  /// Takes a few short reads. The node may be running or stopped.
  public init(of store: LMDBStore, settings: NodeConfiguration.Ledger) throws(StoreError) {
    var policy: RetentionPolicy = RetentionPolicy(settings)
    // Pruning by age stops at the newest group certificate, so it bounds nothing while the group does not sign.
    if let age = policy.age, let head = try store.head(), let certified = try store.latestCertificate()?.height,
      certified < RetentionPolicy.protectedHeight(head: head.height), let block = try store.block(at: certified),
      Double(head.timestamp) - Double(block.timestamp) > Double(age)
    {
      policy.age = nil
    }
    let footprint: LedgerFootprint = try store.footprint()
    let meter: GrowthMeter? = try GrowthMeter.read(from: store)
    let disk = DiskBudget(at: store.path)
    var forecast = LedgerForecast(
      fileBytes: FileAccess.size(of: store.path), footprint: footprint, mapSize: settings.mapSize,
      disk: disk, meter: meter, policy: policy)
    if let disk { forecast.include(FreeSpaceTrend(in: store), room: disk.room) }
    self.forecast = forecast
    // The first minute of a chain, with its keys and listings, says little about the next weeks on a large disk.
    let isSettled: Bool = meter?.span ?? 0 >= Duration64.minute
    if let shortage = forecast.shortage, isSettled || forecast.limitBytes < 4 << 30 || forecast.limitedBy == .mapSize {
      concerns.append((shortage, forecast.remedy))
    }
    guard let bytes = policy.bytes else { return }
    let limit: String = "ledger.keep_size (\(ByteSize.format(bytes)))"
    if policy.fittingShare(of: footprint) == 0 {
      concerns.append(
        (
          "the state takes \(LedgerForecast.text(Int64(footprint.state))) and leaves no room for history in \(limit)",
          "Raise it to at least three times the size of the state."
        ))
    } else if forecast.fileBytes > bytes {
      concerns.append(
        (
          "the ledger's file takes \(LedgerForecast.text(forecast.fileBytes)), more than \(limit)",
          "To shrink it, stop the node and run `novation prune --compact`."
        ))
    }
  }

  public var warnings: [String] { concerns.map { HumanText.advise($0.detail, $0.advice) } }

  public func render(into text: inout PrometheusText) {
    let growth: Int64 = forecast.growthBytesPerDay ?? 0
    text.add(.gauge("novation_ledger_growth_bytes_per_day", "Recent growth rate of the ledger's data."), Double(growth))
    text.add(
      .gauge(
        "novation_ledger_days_left", "Days until the ledger reaches map_size or fills the disk; +Inf if it never will."),
      forecast.daysLeft ?? .infinity)
  }
}
