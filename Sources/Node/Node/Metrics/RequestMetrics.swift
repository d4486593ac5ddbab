// Requests to the API by route and status. A series appears with its first request.

import ServiceKit
import Synchronization

final class RequestMetrics: Metric {
  private static let requests: MetricFamily = .counter(
    "novation_requests_total", "Requests to the API since start, by `route` and `status`.")
  private static let seconds: MetricFamily = .histogram(
    "novation_request_seconds", NodeMetrics.works, "Time from request headers to response headers, by `route`.")

  private struct Answer: Hashable {
    var route: String
    var status: Int
  }

  /// Both series of an answer, so that a request costs one lookup at most.
  private final class AnswerSeries: Sendable {
    let answer: Answer
    let requests: Counter
    let seconds: Histogram

    init(_ answer: Answer, seconds: Histogram) {
      self.answer = answer
      requests = Counter(RequestMetrics.requests, labels: [("route", answer.route), ("status", String(answer.status))])
      self.seconds = seconds
    }
  }

  private struct State {
    var answers: [Answer: AnswerSeries] = [:]
    var routes: [String: Histogram] = [:]
    /// Under load most requests get the same answer as the one before, and comparing is cheaper than hashing the route.
    var latest: AnswerSeries?

    mutating func series(of answer: Answer) -> AnswerSeries {
      if let latest, latest.answer == answer { return latest }
      let series = answers[answer] ?? addSeries(of: answer)
      latest = series
      return series
    }

    private mutating func addSeries(of answer: Answer) -> AnswerSeries {
      let seconds = routes[answer.route] ?? Histogram(RequestMetrics.seconds, labels: [("route", answer.route)])
      let series = AnswerSeries(answer, seconds: seconds)
      answers[answer] = series
      routes[answer.route] = seconds
      return series
    }
  }

  private let state: Mutex<State> = Mutex(State())

  func answered(_ route: String, status: Int, nanoseconds: Int64) {
    let series = state.withLock { $0.series(of: Answer(route: route, status: status)) }
    series.requests.increment()
    series.seconds.recordNanoseconds(nanoseconds)
  }

  func render(into text: inout PrometheusText) {
    let now = state.withLock { $0 }
    text.add(Self.requests, series: now.answers.values.map(\.requests))
    text.add(Self.seconds, series: Array(now.routes.values))
  }
}
