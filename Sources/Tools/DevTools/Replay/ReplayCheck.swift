// What `replay --check` prints: how the files were understood, and the devnet that can replay them.

import Clearing
public import Platform
import Primitives

public struct ReplayCheck: Codable, Sendable {
  /// An underlying in the first snapshot that has it. The prices let a reader spot a wrong unit.
  public struct Underlying: Codable, Sendable {
    public var symbol: String
    public var index: String
    public var expiries: Int
    public var options: Int
    /// The median, as a fraction.
    public var volatility: String?
    /// The sum of all marks, in USD.
    public var totalMark: String
  }

  public var marketFrom: String
  public var marketTo: String
  public var snapshots: Int
  public var underlyings: [Underlying]
  public var skipped: [Recording.Skipped]
  public var notes: [String]
  /// The command that starts a matching network.
  public var devnet: String

  init(_ recording: Recording, devnet: String) {
    marketFrom = ReplaySession.text(recording.snapshots.first?.time ?? 0)
    marketTo = ReplaySession.text(recording.snapshots.last?.time ?? 0)
    snapshots = recording.snapshots.count
    underlyings = recording.symbols.indices.compactMap { Self.underlying($0, of: recording) }
    skipped = recording.skipped
    notes = recording.notes
    self.devnet = devnet
  }

  private static func underlying(_ number: Int, of recording: Recording) -> Underlying? {
    func text(_ value: Double, scale: Int, unit: Double) -> String {
      Decimal.format(Int64(exactly: (value * unit).rounded()) ?? .max, scale: scale)
    }
    guard let snapshot: MarketSnapshot = recording.snapshots.first(where: { $0.index[number] != nil }) else {
      return nil
    }
    let expiries: [RecordedExpiry] = snapshot.expiries.filter { $0.underlying == number }
    let options: [RecordedOption] = expiries.flatMap(\.options)
    let volatilities: [Double] = options.compactMap(\.volatility).sorted()
    return Underlying(
      symbol: recording.symbols[number], index: text(snapshot.index[number] ?? 0, scale: 2, unit: 100),
      expiries: expiries.count, options: options.count,
      volatility: volatilities.dropFirst(volatilities.count / 2).first.map { text($0, scale: 4, unit: 10_000) },
      totalMark: text(options.compactMap(\.mark).reduce(0, +), scale: 0, unit: 1))
  }

  public func render(style: Style) -> String {
    var table: TextTable = TextTable([
      .init("first snapshot"), .init("index", .money), .init("expiries", .right), .init("options", .right),
      .init("median volatility", .decimal), .init("sum of marks USD", .right),
    ])
    for item in underlyings {
      table.add([
        .init(item.symbol), .init(item.index), "\(item.expiries)", "\(item.options)", .init(item.volatility ?? "-"),
        .init(item.totalMark),
      ])
    }
    let span: String =
      snapshots == 1
      ? "1 snapshot at \(marketFrom)"
      : "\(HumanText.count(Int64(snapshots))) snapshots from \(marketFrom) to \(marketTo)"
    // The command is continued with backslashes, so that it can be pasted.
    let command: String = TextLayout.wrap("  " + printable(devnet), width: style.width - 2, indent: 4)
      .joined(separator: " \\\n")
    return "\(span) UTC\n\n\(table.render(style: style))\n"
      + "Start a matching network, then run replay at once:\n\(command)\n"
  }
}
