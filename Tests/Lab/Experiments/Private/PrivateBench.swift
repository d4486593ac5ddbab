// `novation-lab bench private` without a network: what proofs cost on this machine.

public import Benchmarks
import Books
public import Platform
import Primitives

public struct PrivateBench: BenchResult, Codable, Sendable {
  public static let standardClients: [Int] = [8, 32, 320]
  public static let clients: ClosedRange<Int> = 1...BookLimits.seats

  public var rangeProof: RangeProofSpeed
  public var books: [BookCost]

  /// Smaller books come first, so that the peak memory after each is its own.
  public static func measure(clients: [Int], progress: @Sendable (String) -> Void) async throws -> PrivateBench {
    progress("one range proof")
    var report: PrivateBench = PrivateBench(rangeProof: try RangeProofSpeed.measure(), books: [])
    for count in Set(clients).sorted() {
      report.books.append(try await BookCost.measure(clients: count, progress: progress))
    }
    return report
  }

  public func render(style: Style) -> String {
    var facts: Facts = Facts()
    facts.add("one unit", "\(Self.rounded(rangeProof.unitMicroseconds, places: 1)) µs: libsodium verifies a signature")
    facts.add("verify 64 bits", "\(Self.rounded(rangeProof.verifyUnits, places: 1)) units (\(rangeProof.backend))")
    facts.add("prove 64 bits", "\(Self.rounded(rangeProof.proveUnits, places: 0)) units")
    var table: TextTable = TextTable([
      .init("clients", .right), .init("proofs", .right), .init("batch bytes", .right), .init("verify s", .right),
      .init("prove s", .right), .init("on cores", .right), .init("peak MB", .right),
    ])
    for book in books {
      let cells: [String] = [
        "\(book.clients)", "\(book.rangeProofs)", HumanText.count(Int64(book.batchBytes)),
        Self.rounded(book.verifySeconds, places: 3), Self.rounded(book.proveSeconds, places: 1), "\(book.cores)",
        book.peakBytes.map { "\($0 / 1_000_000)" } ?? "-",
      ]
      table.add(cells.map { .init($0) })
    }
    return facts.render(style: style) + "\n" + table.render(style: style)
  }

  /// Of a figure that is not negative.
  static func rounded(_ value: Double?, places: Int) -> String {
    let scale: Int64 = (0..<places).reduce(1) { scale, _ in scale * 10 }
    guard let value, let scaled = Int64(exactly: (value * Double(scale)).rounded()) else { return "-" }
    return HumanText.count(scaled / scale) + (places == 0 ? "" : "." + String(scale + scaled % scale).dropFirst())
  }
}
