// `GET /v1/reliability`: the Distributed System Reliability report, from this node's own measurements.

import Hummingbird
import Node
import Primitives
import Reliability

extension APIServer {
  func reliability(_ request: Request) async throws -> Response {
    APIResponse.json(try await reliabilityReport(ReliabilityQuery(request)))
  }

  func reliabilityReport(_ query: ReliabilityQuery) async throws -> ReliabilityDocument {
    let forecast: FinalityForecast? = await host.forecaster.current()
    let snapshot: ReliabilitySnapshot = try await host.readSpeculative { [host] in ReliabilitySnapshot(host, $0) }
    return try await offLoop { await reporter.report(query, snapshot, forecast) }
  }
}

/// What a report covers.
struct ReliabilityQuery: Sendable {
  /// The deadlines of every report, in milliseconds.
  static let standardDeadlines: [Int64] = [10, 50, 100, 250, 500, 1_000]
  private static let longestTarget: Int64 = 60_000

  private(set) var period: ReliabilityPeriod = .hour
  /// The deadline that the summary names; nil lets the report choose.
  private(set) var target: Int64?
  /// In ascending order.
  let deadlines: [Int64]

  /// The last hour, at these deadlines and the standard ones.
  init(deadlines: [Int64]) { self.deadlines = Set(deadlines + Self.standardDeadlines).sorted() }

  init(_ request: Request) throws(APIError) {
    var target: Int64?
    if let text: Substring = request.uri.queryParameters["target"] {
      guard let value: Int64 = Int64(text), (1...Self.longestTarget).contains(value) else {
        throw .malformed(
          "target \"\(text.prefix(40))\" is out of range", hint: "Use 1 to \(Self.longestTarget) milliseconds.")
      }
      target = value
    }
    self.init(deadlines: target.map { [$0] } ?? [])
    self.target = target
    if let text: Substring = request.uri.queryParameters["window"] {
      guard let value: ReliabilityPeriod = ReliabilityPeriod(rawValue: String(text)) else {
        throw .malformed("window \"\(text.prefix(40))\" is unknown", hint: "Use 1h or 24h.")
      }
      period = value
    }
  }
}
