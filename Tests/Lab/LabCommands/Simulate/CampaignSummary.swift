// What simulated runs leave behind, and what many of them add up to.

import Platform
import Primitives
import Simulator

/// One finished run, as `--json` prints it and the campaign's file keeps it: nothing of the wall clock is in it.
struct RunRecord: Codable, Sendable {
  var seed: UInt64
  var violations: Int
  var violationList: [String]
  var traceHash: String
  var events: UInt64
  var messages: UInt64
  var validators: Int
  var seconds: Double
  var height: UInt64
  var views: UInt64
  var nullifiedViews: UInt64
  var healings: UInt64
  var restarts: UInt64
  var transactions: UInt64
  var receipts: UInt64
  /// Receipts of executed transactions, the others by rejection code, and trades. Older campaign files lack these.
  var accepted: UInt64?
  var acceptedShare: Double?
  var rejections: [String: UInt64]?
  var trades: UInt64?
  var reads: UInt64
  /// Transactions that the reference model has cleared as well.
  var judged: UInt64
  /// Committees that took over, and what they changed: validators that came in, left and took another key; and of those
  /// that left, how many a rule replaced for their health.
  var committees: UInt64
  var memberChanges: UInt64
  var keysReplaced: UInt64
  var validatorsReplaced: UInt64
  var p50Milliseconds: Double?
  var p99Milliseconds: Double?
  /// Older campaign files lack it.
  var fallback: FallbackRecord?
  var faults: [String: UInt64]
  var marks: [String: UInt64]
  var options: [String]
  var command: String

  init(_ report: SimulationReport) {
    seed = report.options.seed
    violations = report.violations.count
    violationList = report.violations.map { "\($0)" }
    traceHash = String(report.traceHash, radix: 16)
    events = report.events
    messages = report.messages
    validators = report.options.validators
    seconds = Double(report.elapsed / Duration64.millisecond) / 1000
    height = report.height
    views = report.views
    nullifiedViews = report.nullifiedViews
    healings = report.healings
    restarts = report.restarts
    transactions = report.transactions
    receipts = report.receipts
    accepted = report.accepted
    acceptedShare = Self.share(accepted: report.accepted, rejections: report.rejections)
    rejections = report.rejections
    trades = report.trades
    reads = report.reads
    judged = report.judged
    committees = report.successions
    memberChanges = report.turnover.changes
    keysReplaced = report.turnover.rekeyed
    validatorsReplaced = report.turnover.replaced
    let milliseconds = { (time: Instant) in Double(time / Duration64.microsecond) / 1000 }
    p50Milliseconds = report.latency(perMille: 500).map(milliseconds)
    p99Milliseconds = report.latency(perMille: 990).map(milliseconds)
    fallback = FallbackRecord(report.fallback)
    faults = Dictionary(uniqueKeysWithValues: report.faults.map { ($0.key.rawValue, $0.value) })
    marks = [:]
    for mark in Mark.allCases where report.marks[mark] > 0 { marks["\(mark)"] = report.marks[mark] }
    options = report.options.description.split(separator: "\n").map(String.init)
    command = report.command
  }
}

extension RunRecord {
  /// Tells it from all other runs; thousands of Twins scenarios share their command.
  var name: String { "\(command) \(seed)" }

  /// From 0 to 1; nil without any receipt.
  private static func share(accepted: UInt64, rejections: [String: UInt64]) -> Double? {
    let receipts: UInt64 = rejections.values.reduce(accepted, +)
    return receipts == 0 ? nil : Double(accepted * 1_000 / receipts) / 1_000
  }

  /// Takes in another run; seed, hash and options stay those of the first.
  mutating func add(_ run: RunRecord) {
    violations += run.violations
    violationList += run.violationList
    events += run.events
    messages += run.messages
    seconds += run.seconds
    height = max(height, run.height)
    views += run.views
    nullifiedViews += run.nullifiedViews
    healings += run.healings
    restarts += run.restarts
    transactions += run.transactions
    receipts += run.receipts
    accepted = (accepted ?? 0) + (run.accepted ?? 0)
    rejections = (rejections ?? [:]).merging(run.rejections ?? [:]) { $0 + $1 }
    acceptedShare = Self.share(accepted: accepted ?? 0, rejections: rejections ?? [:])
    trades = (trades ?? 0) + (run.trades ?? 0)
    reads += run.reads
    judged += run.judged
    committees += run.committees
    memberChanges += run.memberChanges
    keysReplaced += run.keysReplaced
    validatorsReplaced += run.validatorsReplaced
    fallback = (fallback ?? FallbackRecord()).adding(run.fallback ?? FallbackRecord())
    faults.merge(run.faults) { $0 + $1 }
    marks.merge(run.marks) { $0 + $1 }
  }
}

/// What many runs add up to.
struct CampaignSummary: Encodable {
  /// What all runs together have to reach; nil where they are no campaign.
  let marks: [Mark]?
  private(set) var runs: [RunRecord] = []
  private var total: RunRecord?

  enum CodingKeys: String, CodingKey {
    case seeds, violations, failed, clusterHours, events, messages, views, nullifiedViews, healings, restarts, receipts
    case reads, judged, committees, memberChanges, keysReplaced, validatorsReplaced, faults, marks, missingMarks
    case accepted, acceptedShare, rejections, trades, fallback
  }

  init(marks: [Mark]?) { self.marks = marks }

  mutating func add(_ run: RunRecord) {
    runs.append(run)
    if total == nil { total = run } else { total?.add(run) }
  }

  var hours: Double { (total?.seconds ?? 0) / 3600 }
  var violations: Int { total?.violations ?? 0 }
  var missingMarks: [String] { (marks ?? []).map { "\($0)" }.filter { (total?.marks[$0] ?? 0) == 0 } }

  var line: String {
    "\(runs.count) runs, \(Double(Int(hours * 100)) / 100) cluster-hours, "
      + "\(HumanText.count(Int64(total?.events ?? 0))) events, \(violations) violations"
  }

  func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(runs.count, forKey: .seeds)
    try container.encode(violations, forKey: .violations)
    try container.encode(runs.filter { $0.violations > 0 }, forKey: .failed)
    try container.encode(hours, forKey: .clusterHours)
    try container.encode(total?.events ?? 0, forKey: .events)
    try container.encode(total?.messages ?? 0, forKey: .messages)
    try container.encode(total?.views ?? 0, forKey: .views)
    try container.encode(total?.nullifiedViews ?? 0, forKey: .nullifiedViews)
    try container.encode(total?.healings ?? 0, forKey: .healings)
    try container.encode(total?.restarts ?? 0, forKey: .restarts)
    try container.encode(total?.receipts ?? 0, forKey: .receipts)
    try container.encode(total?.accepted ?? 0, forKey: .accepted)
    try container.encodeIfPresent(total?.acceptedShare, forKey: .acceptedShare)
    try container.encode(total?.rejections ?? [:], forKey: .rejections)
    try container.encode(total?.trades ?? 0, forKey: .trades)
    try container.encode(total?.reads ?? 0, forKey: .reads)
    try container.encode(total?.judged ?? 0, forKey: .judged)
    try container.encode(total?.committees ?? 0, forKey: .committees)
    try container.encode(total?.memberChanges ?? 0, forKey: .memberChanges)
    try container.encode(total?.keysReplaced ?? 0, forKey: .keysReplaced)
    try container.encode(total?.validatorsReplaced ?? 0, forKey: .validatorsReplaced)
    try container.encode(total?.fallback ?? FallbackRecord(), forKey: .fallback)
    try container.encode(total?.faults ?? [:], forKey: .faults)
    try container.encode(total?.marks ?? [:], forKey: .marks)
    try container.encode(missingMarks, forKey: .missingMarks)
  }

  /// For people.
  func render(style: Style) -> String {
    guard let total else { return "nothing was run\n" }
    var text = ""
    if runs.count == 1 { text += total.options.joined(separator: "\n") + "\n\n" }
    var table = TextTable([.init(""), .init("", .right)])
    func add(_ name: String, _ value: UInt64) { table.add([.init(name), .init(HumanText.count(Int64(value)))]) }
    add("runs", UInt64(runs.count))
    table.add([.init("cluster-hours"), .init(String(Double(Int(hours * 1000)) / 1000))])
    add("events", total.events)
    add("messages delivered", total.messages)
    add("views", total.views)
    add("views nullified", total.nullifiedViews)
    add("healings", total.healings)
    add("restarts", total.restarts)
    add("transactions acknowledged", total.receipts)
    if let share = total.acceptedShare {
      table.add([.init("of these accepted"), .init("\((share * 1_000).rounded() / 10) %")])
    }
    add("trades", total.trades ?? 0)
    add("linearizable reads", total.reads)
    add("transactions checked against the model", total.judged)
    if total.committees > 0 {
      add("reconfigurations", total.committees)
      add("validators added, removed or rekeyed", total.memberChanges)
      add("of these rekeyed", total.keysReplaced)
      add("of these replaced as unhealthy", total.validatorsReplaced)
    }
    for (name, value) in total.fallback?.rows ?? [] { table.add([.init(name), .init(value)]) }
    for (name, count) in total.faults.sorted(by: { $0.key < $1.key }) { add("fault: \(name)", count) }
    for (name, count) in total.marks.sorted(by: { $0.key < $1.key }) { add("reached: \(name)", count) }
    table.add([.init("violations"), .init("\(violations)", violations == 0 ? .green : .red)])
    if runs.count == 1 { table.add([.init("trace hash"), .init(total.traceHash)]) }
    text += table.render(style: style)
    if runs.count == 1, violations == 0 { text += "\nrun it again: \(total.command)\n" }
    for run in runs where run.violations > 0 {
      for violation in run.violationList { text += "seed \(run.seed): \(violation)\n" }
      text += "  \(run.command)\n"
    }
    return text
  }
}
