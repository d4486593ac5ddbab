// `novation report daily`: the day's books, from a node's ledger.

public import ArgumentParser
import CommandKit
import Platform
import Primitives
import Reports

struct ReportCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "report", abstract: "Write the house's books from a node's ledger.",
    subcommands: [DailyReportCommand.self])
}

struct DailyReportCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "daily",
    abstract: "Write a day's statements, trial balance and custodian's total; the node may be running.",
    discussion: """
      A day is the 24 hours of market time before its cut-off. Its folder has each account's balances, movements, \
      positions, margin and debt as CSV and JSON, and a journal for hledger. Every node writes the same bytes. A day that \
      is unfinished or partly pruned is refused. See docs/spec/operations/reports.md.
      """)

  @OptionGroup var node: ConfigOption
  @Option(help: "Directory that gets a folder for the day.", completion: .directory) var into: String = "."
  @Option(help: "Day on which the cut-off lies, such as 2026-03-25. (default: the latest finished day)")
  var date: DayArgument?
  @Option(
    help: "End of the day: a time in UTC such as 17:00, a date with a time, or now for today so far. (default: 24:00)")
  var cutOff: CutOffArgument?
  @Option(help: "Write only this format. Repeatable. (default: all)") var format: [ReportFormat] = []
  @OptionGroup var json: JSONFlag

  private struct Result: Encodable {
    var path: String
    var summary: ReportSummary
  }

  func validate() throws { _ = try end() }

  func run() throws {
    let progress = Progress("report")
    let result: Result
    do {
      defer { progress.finish() }
      let (path, summary) = try DailyReport(configurationPath: node.path, progress: progress)
        .write(end(), as: Set(format.isEmpty ? ReportFormat.allCases : format), into: into)
      result = Result(path: path, summary: summary)
    } catch {
      throw error as? CommandFailure ?? CommandFailure(.failed, "\(error)")
    }
    if json.json { return Terminal.output.line(JSONText.render(result)) }
    Terminal.output.show(Self.facts(of: result).render(style: Terminal.output.style))
  }

  private func end() throws -> CutOff {
    let end = cutOff?.value ?? .latest(timeOfDay: Duration64.day)
    guard let date else { return end }
    guard case .latest(let time) = end else {
      throw ValidationError("With --date, --cut-off must be a time of day, such as 17:00.")
    }
    return .at(date.start.saturatingAdding(time))
  }

  private static func facts(of result: Result) -> Facts {
    let summary = result.summary
    var facts = Facts()
    facts.add("written to", printable(result.path))
    facts.add("from", summary.firstDay ? "the chain's first block" : HumanText.time(summary.from))
    facts.add("cut-off", HumanText.time(summary.cutOff) + (summary.finished ? "" : " (the day is not finished)"))
    facts.add("block", String(summary.height))
    facts.add("state root", summary.stateRoot)
    facts.add("accounts", HumanText.count(Int64(summary.accountCount)))
    let custody: KeyValuePairs = [
      "custodian held": summary.custodianOpening, "deposits": summary.deposits, "payouts": summary.payouts,
      "custodian holds": summary.custodianClosing, "still to pay out": summary.pendingWithdrawals,
    ]
    for (name, amount) in custody { facts.add(name, HumanText.decimal(amount) + " USD") }
    return facts
  }
}

extension ReportFormat: ExpressibleByArgument {}

struct DayArgument: TypedArgument {
  let start: Timestamp

  init(typed text: String) throws(TypedValueError) {
    let typed = try TypedTime(text)
    guard !typed.hasTimeOfDay, typed.time.isMultiple(of: Duration64.day) else {
      throw TypedValueError(text, "is more than a date; give a time or a zone with --cut-off")
    }
    start = typed.time
  }
}

struct CutOffArgument: TypedArgument {
  let value: CutOff

  init(typed text: String) throws(TypedValueError) {
    guard text != "now", text != "24:00" else {
      value = text == "now" ? .now : .latest(timeOfDay: Duration64.day)
      return
    }
    let dated = try? TypedTime(text)
    guard let typed = dated ?? (try? TypedTime("2000-01-01 " + text)), dated != nil || typed.hasTimeOfDay else {
      throw TypedValueError(text, "is not a time such as 17:00 or 2026-03-25T17:00Z, or now")
    }
    let end = typed.hasTimeOfDay ? typed.time : typed.end.saturatingAdding(1)
    guard end.isMultiple(of: Duration64.minute) else { throw TypedValueError(text, "is not a whole minute") }
    // Midnight ends a day, in any zone.
    let time = end &- (try TypedTime("2000-01-01").time)
    let isMidnight = ["00:00", "0:00", "12am"].contains { text.hasPrefix($0) }
    value = dated != nil ? .at(end) : .latest(timeOfDay: isMidnight ? time + Duration64.day : time)
  }
}
