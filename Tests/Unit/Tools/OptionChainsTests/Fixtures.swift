// A small option chain whose right values are known, and ways to write it to files.

import CZlib
import Glibc
import OptionChains
import Platform
import Pricing
import Primitives
import Testing

/// Cells by column, which tests change before they write them.
struct Table {
  static let time = "2026-04-07T10:15:00Z"
  static let expiry = "2026-04-24T08:00:00Z"
  static let forward = 70_250.5
  static let index = 70_100.25
  static let strikes = [62_000.0, 66_000, 70_000, 74_000, 78_000]

  var header = ChainColumn.allCases.map(\.rawValue)
  var rows: [[String]] = []

  /// Calls and puts in coin, at their Black-76 prices, with quotes 4 % to either side.
  init(time: String = Table.time, volatility: Double = 0.55) {
    for strike in Self.strikes {
      for isCall in [true, false] {
        let mark = Self.value(isCall: isCall, strike: strike, volatility: volatility, time: time) / Self.forward
        rows.append([
          time, "BTC-24APR26-\(Int(strike))-\(isCall ? "C" : "P")", isCall ? "call" : "put", "\(strike)", Self.expiry,
          Self.fixed(mark * 0.96), Self.fixed(mark * 1.04), Self.fixed(mark), "\(Self.forward)", "\(volatility)", "BTC",
          "\(Self.index)",
        ])
      }
    }
  }

  static func fixed(_ value: Double) -> String { Decimal.format(Int64((value * 1e9).rounded()), scale: 9) }

  static func value(isCall: Bool, strike: Double, volatility: Double = 0.55, time: String = Table.time) -> Double {
    let years = Double(instant(expiry) - instant(time)) / 1e9 / 31_536_000
    let total = volatility * sqrt(years)
    let d1 = log(forward / strike) / total + total / 2
    let call = forward * erfc(-d1 / sqrt(2)) / 2 - strike * erfc((total - d1) / sqrt(2)) / 2
    return isCall ? call : call - forward + strike
  }

  func changing(_ columns: ChainColumn..., row: Int? = nil, to change: (String) -> String) -> Table {
    var table = self
    for place in columns.compactMap({ header.firstIndex(of: $0.rawValue) }) {
      for number in rows.indices where row == nil || row == number {
        table.rows[number][place] = change(rows[number][place])
      }
    }
    return table
  }

  func scaling(_ column: ChainColumn, row: Int? = nil, by factor: Double) -> Table {
    changing(column, row: row) { Self.fixed((Double($0) ?? .nan) * factor) }
  }

  func inDollars(row: Int? = nil) -> Table {
    [.bid, .ask, .mark].reduce(self) { $0.scaling($1, row: row, by: Self.forward) }
  }

  func changingNumbers(to change: (String) -> String) -> Table {
    changing(.strike, .bid, .ask, .mark, .forward, .volatility, .index, to: change)
  }

  func without(_ columns: ChainColumn...) -> Table {
    var table = self
    let kept = header.indices.filter { !columns.map(\.rawValue).contains(header[$0]) }
    table.header = kept.map { header[$0] }
    table.rows = rows.map { row in kept.map { row[$0] } }
    return table
  }

  func lines(_ separator: String = ",") -> [String] { ([header] + rows).map { $0.joined(separator: separator) } }

  func text(_ separator: String = ",") -> String { lines(separator).joined(separator: "\n") + "\n" }
}

func instant(_ text: String) -> Timestamp { ISO8601.parse(text) ?? 0 }

/// A directory that is removed with the value.
final class Scratch {
  let path: String

  init() {
    var template = Array("/tmp/novation-chains.XXXXXX".utf8CString)
    precondition(mkdtemp(&template) != nil)
    path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  @discardableResult func write(_ bytes: some Collection<UInt8>, as name: String = "chain.csv") -> String {
    let descriptor = open("\(path)/\(name)", O_WRONLY | O_CREAT | O_TRUNC, 0o600)
    precondition(Glibc.write(descriptor, Array(bytes), bytes.count) == bytes.count)
    close(descriptor)
    return "\(path)/\(name)"
  }

  deinit {
    for name in FileAccess.names(in: path) { unlink("\(path)/\(name)") }
    rmdir(path)
  }
}

/// One gzip member.
func gzip(_ text: some Collection<UInt8>) throws -> [UInt8] {
  let scratch = Scratch()
  defer { withExtendedLifetime(scratch) {} }
  let file = gzopen(scratch.path + "/member", "wb")
  gzwrite(file, Array(text), UInt32(text.count))
  gzclose(file)
  return try FileAccess.read(scratch.path + "/member", limit: 1 << 24)
}

struct Reading {
  var snapshots: [ChainSnapshot] = []
  var summary: ChainSummary

  init(paths: [String], _ format: ChainFormat = ChainFormat(), limits: ChainLimits = ChainLimits()) throws(CSVError) {
    var snapshots: [ChainSnapshot] = []
    summary = try ChainReader.read(paths, format: format, limits: limits) { snapshots.append($0) }
    self.snapshots = snapshots
  }

  /// The path is left out of errors.
  init(bytes: [UInt8], _ format: ChainFormat = ChainFormat(), limits: ChainLimits = ChainLimits()) throws(CSVError) {
    let scratch = Scratch()
    do {
      try self.init(paths: [scratch.write(bytes)], format, limits: limits)
      withExtendedLifetime(scratch) {}
    } catch {
      throw CSVError(String(error.description.dropFirst(scratch.path.count + 1)))
    }
  }

  init(_ text: String, _ format: ChainFormat = ChainFormat(), limits: ChainLimits = ChainLimits()) throws(CSVError) {
    try self.init(bytes: Array(text.utf8), format, limits: limits)
  }

  var options: [ChainSnapshot.Option] { snapshots.flatMap(\.expiries).flatMap(\.options) }

  /// Compares with the values that `Table` was made from.
  func expectCleanValues(index: Double = Table.index, sourceLocation: SourceLocation = #_sourceLocation) {
    var isRight = snapshots.map(\.time) == [instant(Table.time)] && snapshots[0].index == [index]
    isRight = isRight && summary.symbols == ["BTC"] && options.count == 10
    isRight = isRight && snapshots[0].expiries.allSatisfy { $0.forward == Table.forward }
    isRight = isRight && snapshots[0].expiries.map(\.expiry) == [instant(Table.expiry)]
    for (number, option) in options.enumerated() where isRight {
      let (strike, isCall) = (Table.strikes[number / 2], number % 2 == 0)
      let value = Table.value(isCall: isCall, strike: strike)
      let pairs = [
        (option.bid, value * 0.96), (option.mark, value), (option.ask, value * 1.04), (option.volatility, 0.55),
      ]
      isRight = option.strike == Int64(strike * 1e6) && option.kind == (isCall ? .call : .put)
      isRight = isRight && pairs.allSatisfy { abs(($0.0 ?? 0) / $0.1 - 1) < 1e-6 }
    }
    #expect(isRight, "\(snapshots)", sourceLocation: sourceLocation)
  }
}

/// The message with which `read` is refused.
func refusal(_ read: () throws -> Any) -> String {
  do {
    _ = try read()
    return "accepted"
  } catch {
    return "\(error)"
  }
}

func format(_ change: (inout ChainFormat) -> Void) -> ChainFormat {
  var format = ChainFormat()
  change(&format)
  return format
}
