// When a ledger will be full at its present growth.

public import APIModel
import Platform
import Primitives
public import Storage

extension LedgerForecast {
  public static let warningDays: Double = 14

  public init(
    fileBytes: Int64, footprint: LedgerFootprint, mapSize: Int64, disk: DiskBudget?, meter: GrowthMeter?,
    policy: RetentionPolicy
  ) {
    let onDisk: Int64 = disk.map { fileBytes + max(0, $0.room) } ?? .max
    self.init(
      fileBytes: fileBytes, liveBytes: Int64(footprint.live), limitBytes: min(mapSize, onDisk),
      limitedBy: mapSize <= onDisk ? .mapSize : .disk)
    guard let meter, let perDay = meter.bytesPerDay else { return }
    growthBytesPerDay = Self.whole(perDay)
    if let plateau = Self.plateau(footprint, perDay: perDay, perBlock: meter.bytesPerBlock, policy),
      plateau.file <= Double(limitBytes)
    {
      plateauBytes = max(fileBytes, Self.whole(plateau.file))
      if Double(max(fileBytes, liveBytes)) >= 0.9 * plateau.live { growthBytesPerDay = 0 }
    } else if perDay >= 1 {
      // Free pages are used before the file grows.
      daysLeft = (Double(max(0, limitBytes - liveBytes)) / perDay * 1000).rounded() / 1000
    }
  }

  /// Lets other files take their part of `room`, the bytes that are free above the disk's reserve.
  public mutating func include(_ trend: FreeSpaceTrend, room: Int64) {
    guard let others = trend.lossPerDay(threatening: room) else { return }
    let room = Double(max(0, room))
    let growth = Double(growthBytesPerDay ?? 0)
    // The file takes from the disk only when its free pages are used up, and only until retention takes hold.
    var days = (room + Double(max(0, fileBytes - liveBytes))) / (others + growth)
    if let plateauBytes { days = max(days, (room - Double(plateauBytes - fileBytes)) / others) }
    days = min(days, room / others)
    guard days < daysLeft ?? .infinity else { return }
    daysLeft = (days * 1000).rounded() / 1000
    otherGrowthBytesPerDay = Self.whole(others)
    limitedBy = .disk
    limitBytes = fileBytes + Self.whole(room)
  }

  /// The data and the file size at which the tightest retention limit takes hold.
  private static func plateau(
    _ footprint: LedgerFootprint, perDay: Double, perBlock: Double, _ policy: RetentionPolicy
  ) -> (live: Double, file: Double)? {
    let least: Double = Double(RetentionPolicy.blocksMin) * perBlock
    func keeping(_ history: Double) -> (live: Double, file: Double) {
      let live: Double = Double(footprint.state) + max(history, least)
      return (live, 1.25 * live)
    }
    var bounds: [(live: Double, file: Double)] = []
    if let blocks = policy.blocks { bounds.append(keeping(Double(blocks) * perBlock)) }
    if let age = policy.age { bounds.append(keeping(Double(age) / Double(Duration64.day) * perDay)) }
    if let bytes = policy.bytes, let share = policy.fittingShare(of: footprint) {
      let kept: (live: Double, file: Double) = keeping(share * Double(footprint.history))
      bounds.append((kept.live, max(kept.file, Double(bytes))))
    }
    guard let live = bounds.map(\.live).min(), let file = bounds.map(\.file).min() else { return nil }
    return (live, file)
  }

  private static func whole(_ value: Double) -> Int64 { Int64(min(value, 1e18)) }

  /// One line for `status` and `doctor`.
  public var summary: String {
    let size: String = Self.text(fileBytes)
    if let daysLeft, let otherGrowth {
      return "\(size); \(otherGrowth); \(Self.text(days: daysLeft)) left until \(limit)"
    }
    guard let growth = growthBytesPerDay else { return "\(size), growth not measured yet" }
    if let plateauBytes, growth > 0 {
      return "\(size), adds \(Self.text(growth)) a day; not growing beyond about \(Self.text(plateauBytes)) (retention)"
    }
    guard let daysLeft else { return "\(size), not growing" + (plateauBytes == nil ? "" : " (retention)") }
    return "\(size), grows \(Self.text(growth)) a day; \(Self.text(days: daysLeft)) left until \(limit)"
  }

  /// Nil unless fewer than `warningDays` are left.
  public var shortage: String? {
    guard let daysLeft, daysLeft < Self.warningDays, let growth = growthBytesPerDay else { return nil }
    let causes = ["the ledger grows \(Self.text(growth)) a day", otherGrowth].compactMap(\.self)
    return "\(Self.text(days: daysLeft)) left until \(limit) and the node stops: " + causes.joined(separator: ", and ")
  }

  /// What to do about `shortage`.
  public var remedy: String {
    guard otherGrowthBytesPerDay == nil else {
      return "Add disk space, or move backups, logs and whatever else grows to another disk."
    }
    return (limitedBy == .disk ? "Add disk space" : "Raise or remove ledger.map_size")
      + ", or keep less: ledger.history = \"pruned\" with keep_age or keep_size."
  }

  private var otherGrowth: String? {
    otherGrowthBytesPerDay.map { "other files on its disk grow \(Self.text($0)) a day" }
  }

  private var limit: String {
    limitedBy == .disk ? "the disk is full" : "ledger.map_size (\(ByteSize.format(limitBytes))) is reached"
  }

  private static func text(days: Double) -> String {
    if days >= 10 { return "\(HumanText.count(whole(days))) days" }
    let tenths: Int64 = whole(max(0, days) * 10)
    let figure: String = "\(tenths / 10).\(tenths % 10) days"
    guard days < 1 else { return figure }
    return figure + " (\(HumanText.duration(whole(max(0, days) * 1440) * Duration64.minute)))"
  }

  /// "3.2 GiB"
  public static func text(_ bytes: Int64) -> String {
    let units: [(name: String, shift: Int64)] = [("TiB", 40), ("GiB", 30), ("MiB", 20)]
    guard let unit = units.first(where: { bytes >> $0.shift > 0 }) else { return "\(bytes >> 10) KiB" }
    let tenths: Int64 = ((bytes >> (unit.shift - 10)) * 10 + 512) >> 10
    return "\(tenths / 10).\(tenths % 10) \(unit.name)"
  }
}
