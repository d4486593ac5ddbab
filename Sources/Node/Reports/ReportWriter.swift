// Writes the same rows in each format, one account at a time.

import Clearing
import Governance
import Primitives
import Statements

public enum ReportFormat: String, CaseIterable, Sendable { case csv, json, journal }

final class ReportWriter {
  private static let cash: [String] = ["opening"] + CashMovement.Kind.allCases.map { "\($0)" } + ["closing"]
  private static let accountColumns: [String] =
    ["address"] + cash + ["equity", "initialMargin", "maintenanceMargin", "outageAddOn", "payoutDebt", "funding"]
  private static let positionColumns: [String] = ["instrument", "quantity", "markPrice", "value"]
  private static let balanceColumns: [String] = ["name"] + cash + ["debit", "credit"]
  private static let correctionColumns: [String] = [
    "time", "booking", "bookedAddress", "bookedAmount", "address", "amount",
  ]

  private let summaryFile: ReportFile
  private let accounts: ReportFile?
  private let positions: ReportFile?
  private let balances: ReportFile?
  private let custody: ReportFile?
  private let json: ReportFile?
  private let journal: JournalFile?
  private var instruments: [InstrumentID: (name: String, mark: Price?, markText: String)] = [:]
  /// The day's corrections, by `correctionColumns`.
  private var corrections: [[String]] = []

  init(_ day: ReportDay, formats: Set<ReportFormat>, in folder: ReportFolder) throws {
    func table(_ name: String, _ columns: [String]) throws -> ReportFile? {
      let file = formats.contains(.csv) ? try folder.file(name) : nil
      try file?.row(columns)
      return file
    }
    summaryFile = try folder.file(ReportFolder.summaryName)
    accounts = try table("accounts.csv", ["account"] + Self.accountColumns)
    positions = try table("positions.csv", ["address"] + Self.positionColumns)
    balances = try table("trial-balance.csv", Self.balanceColumns)
    custody = try table("custody.csv", ["height", "time", "kind", "address", "amount", "reference"])
    json = formats.contains(.json) ? try folder.file("report.json") : nil
    journal = formats.contains(.journal) ? JournalFile(file: try folder.file("books.journal"), date: day.date) : nil
  }

  /// Lists those that change what the custodian holds.
  func addCustody(_ movements: [CashMovement], of events: [Event], _ height: Height, _ time: Timestamp) throws {
    let outside = SystemAccount.external.id
    let corrected = noteCorrections(in: events, at: time)
    for movement in movements where movement.from == outside || movement.to == outside {
      let received = movement.from == outside ? movement.amount : 0 &- movement.amount
      let (kind, account, reference): (String, AccountID, String) =
        switch events[movement.event].kind {
        case .deposit(let account, _, let reference) where corrected.contains(reference):
          ("correction", account, Self.text(of: reference))
        case .deposit(let account, _, let reference):
          (received > 0 ? "deposit" : "reversal", account, Self.text(of: reference))
        case .withdrawalClosed(let number, let account, _, _): ("payout", account, String(number))
        default: ("sentHome", movement.from, "")
        }
      try custody?.row([String(height), ISO8601.format(time), kind, account.address, dollars(received), reference])
    }
  }

  /// Returns the references that a block has corrected. No other deposit of that block can have one of them.
  private func noteCorrections(in events: [Event], at time: Timestamp) -> Set<Digest> {
    var references: Set<Digest> = []
    for event in events {
      guard case .marketChange(let decision) = event.kind, decision.state == .inForce,
        let correction = decision.change.correction
      else { continue }
      references.insert(correction.reference)
      let figures = [correction.booked, correction.corrected].flatMap { [$0.account.address, dollars($0.amount)] }
      corrections.append([ISO8601.format(time), correction.subject] + figures)
    }
    return references
  }

  private func addCorrections() throws {
    json?.add("\"corrections\":[")
    for (place, cells) in corrections.enumerated() {
      json?.add(place > 0 ? ",{" : "{")
      json?.members(Self.correctionColumns, cells)
      json?.add("}")
      try journal?.note(correction: zip(Self.correctionColumns, cells).map { "\($0) \($1)" })
    }
    try json?.line("],")
  }

  /// Without `debts`, their column stays empty.
  func write(
    _ summary: ReportSummary, _ books: DayBooks, at state: CutOffState, _ valuer: Valuer, debts: [AccountID: Amount]?,
    progress: (Int) -> Void
  ) throws {
    try summaryFile.row(["name", "value"])
    try json?.line("{")
    for (name, value, isText) in summary.fields {
      try summaryFile.row([name, value])
      try json?.line("\"\(name)\":\(isText ? "\"\(value)\"" : value),")
    }
    try journal?.begin(summary)
    try addCorrections()
    try addTrialBalance(of: books)
    try json?.line("\"accounts\":[")
    var done = 0
    try books.forEachClient(at: state, valuer) { statement, margin in
      done += 1
      try add(statement, margin, valuer, debt: debts?[statement.account, default: 0])
      try json?.line(done < summary.accountCount ? "," : "")
      if done.isMultiple(of: 500) { progress(done) }
    }
    try json?.line("]}")
    try journal?.end()
  }

  private func addTrialBalance(of books: DayBooks) throws {
    let empty = Statement(account: .zero, closing: 0)
    var (creditors, debtors, total) = (empty, empty, empty)
    var lines: [(name: String, statement: Statement)] = []
    for statement in books.statements {
      total.addCash(of: statement)
      if statement.isHouse {
        lines.append((JournalFile.name(of: statement), statement))
        try journal?.add(statement)
      } else if statement.closing < 0 {
        debtors.addCash(of: statement)
      } else {
        creditors.addCash(of: statement)
      }
    }
    lines += [(JournalFile.clients + " in credit", creditors), (JournalFile.clients + " in debit", debtors)]
    var (debits, credits): (Amount, Amount) = (0, 0)
    try json?.line("\"trialBalance\":[")
    for (name, statement) in lines.sorted(by: { $0.name < $1.name }) {
      let (debit, credit) = (max(0, 0 &- statement.closing), max(0, statement.closing))
      (debits, credits) = (debits &+ debit, credits &+ credit)
      try addBalance([name] + Self.cash(of: statement) + [dollars(debit), dollars(credit)], then: "},")
    }
    try addBalance(["total"] + Self.cash(of: total) + [dollars(debits), dollars(credits)], then: "}],")
  }

  private func addBalance(_ cells: [String], then ending: String) throws {
    try balances?.row(cells)
    json?.add("{")
    json?.members(Self.balanceColumns, cells)
    try json?.line(ending)
  }

  private func add(_ statement: Statement, _ margin: Requirement, _ valuer: Valuer, debt: Amount?) throws {
    let (hex, address) = (statement.account.hex, statement.account.address)
    let margins = [margin.equity, margin.initial, margin.maintenance, margin.outageAddOn].map(dollars)
    let cells = [address] + Self.cash(of: statement) + margins + [debt.map(dollars) ?? "", dollars(statement.funding)]
    // A spreadsheet would take some IDs for numbers.
    try accounts?.row(["0x" + hex] + cells)
    try journal?.add(statement)
    if let debt, debt > 0 { try journal?.note(debt: debt, of: statement) }
    json?.add("{\"account\":\"\(hex)\",")
    json?.members(Self.accountColumns, cells)
    json?.add(",\"positions\":[")
    for (place, position) in statement.positions.enumerated() {
      let cells = self.cells(of: position, valuer)
      try positions?.row([address] + cells)
      json?.add(place > 0 ? ",{" : "{")
      json?.members(Self.positionColumns, cells)
      json?.add("}")
    }
    json?.add("]}")
  }

  private func cells(of position: Valuer.Position, _ valuer: Valuer) -> [String] {
    let (name, mark, markText) = instruments[position.instrument] ?? describe(position.instrument, valuer)
    let total = valuer.fundingTotal(of: position.instrument)
    let value = mark.map { dollars(total.book($0 / Limits.pricePerLot).value(of: position.lots) &- position.entry) }
    return [name, Decimal.format(position.lots, scale: Decimal.quantityScale), markText, value ?? ""]
  }

  @inline(never)
  private func describe(_ id: InstrumentID, _ valuer: Valuer) -> (name: String, mark: Price?, markText: String) {
    let mark = valuer.mark(of: id)
    let found = (InstrumentName.format(id, underlyings: valuer.underlyings), mark, mark.map(dollars) ?? "")
    instruments[id] = found
    return found
  }

  /// `attest deposit` makes a reference of its source's index and its number.
  private static func text(of reference: Digest) -> String {
    if reference == BookingCorrection.reference(ofPayout: reference.words.3) { return "payout \(reference.words.3)" }
    guard case (0, 0, let source, let number) = reference.words else { return "0x" + reference.hex }
    return source == 0 ? String(number) : "\(number) of source \(source)"
  }

  private static func cash(of statement: Statement) -> [String] {
    ([statement.opening] + statement.movements + [statement.closing]).map(dollars)
  }
}
