// Requests to the API by route and status. A series appears with its first request.

import NIOConcurrencyHelpers
import ServiceKit

final class RequestMetrics: Metric {
  private static let requests: MetricFamily = .counter(
    "novation_requests_total", "Requests to the API since start, by `route` and `status`.")
  private static let seconds: MetricFamily = .histogram(
    "novation_request_seconds", NodeMetrics.works, "Time from request headers to response headers, by `route`.")

  private struct Answer: Hashable {
    var route: String
    var status: Int
  }

  private struct State {
    /// Has both series, so that a request costs one lookup.
    var answers: [Answer: (requests: Counter, seconds: Histogram)] = [:]
    var routes: [String: Histogram] = [:]
  }

  private let state: NIOLockedValueBox<State> = NIOLockedValueBox(State())

  func answered(_ route: String, status: Int, nanoseconds: Int64) {
    let series = state.withLockedValue { state in
      let answer = Answer(route: route, status: status)
      if let known = state.answers[answer] { return known }
      let made = (
        requests: Counter(Self.requests, labels: [("route", route), ("status", String(status))]),
        seconds: state.routes[route] ?? Histogram(Self.seconds, labels: [("route", route)])
      )
      state.answers[answer] = made
      state.routes[route] = made.seconds
      return made
    }
    series.requests.increment()
    series.seconds.recordNanoseconds(nanoseconds)
  }

  func render(into text: inout PrometheusText) {
    let now = state.withLockedValue { $0 }
    text.add(Self.requests, series: now.answers.values.map(\.requests))
    text.add(Self.seconds, series: Array(now.routes.values))
  }
}
