// Counters and histograms that any thread updates, and that render themselves as Prometheus text.

import ServiceKit
import Synchronization

protocol Metric: Sendable {
  func render(into text: inout PrometheusText)
}

extension PrometheusText {
  /// Renders each stored property of `owner` that is a metric, in the order of declaration.
  mutating func add(metricsOf owner: Any) {
    for property in Mirror(reflecting: owner).children { (property.value as? any Metric)?.render(into: &self) }
  }

  /// A family with these series, in the order of their labels.
  mutating func add(_ family: MetricFamily, series: [any Series]) {
    begin(family)
    for one in series.sorted(by: { $0.labels.text < $1.labels.text }) { one.addSamples(to: &self) }
  }
}

/// The samples of a family that have one set of labels. A series without labels is a whole metric.
protocol Series: Metric {
  var family: MetricFamily { get }
  var labels: MetricLabels { get }
  func addSamples(to text: inout PrometheusText)
}

extension Series {
  func render(into text: inout PrometheusText) { text.add(family, series: [self]) }
}

final class Counter: Series {
  let family: MetricFamily
  let labels: MetricLabels
  private let value: Synchronization.Atomic<Int> = Atomic(0)

  init(_ family: MetricFamily, labels: [(String, String)]) {
    self.family = family
    self.labels = MetricLabels(labels)
  }

  convenience init(_ name: String, _ help: String) { self.init(.counter(name, help), labels: []) }

  func increment(by amount: Int = 1) { value.wrappingAdd(amount, ordering: .relaxed) }

  func addSamples(to text: inout PrometheusText) {
    text.sample(family.name, labels.text, Double(value.load(ordering: .relaxed)))
  }
}

/// Of durations, in seconds.
final class Histogram: Series {
  private struct State {
    /// As in `HistogramCounts`.
    var counts: [UInt64]
    var sum: Double = 0
  }

  let family: MetricFamily
  let labels: MetricLabels
  private let state: Mutex<State>

  init(_ family: MetricFamily, labels: [(String, String)]) {
    self.family = family
    self.labels = MetricLabels(labels)
    state = Mutex(State(counts: Array(repeating: 0, count: family.bounds.count + 1)))
  }

  convenience init(_ name: String, _ bounds: [Double], _ help: String) {
    self.init(.histogram(name, bounds, help), labels: [])
  }

  var counts: HistogramCounts { HistogramCounts(bounds: family.bounds, counts: state.withLock { $0.counts }) }

  func recordNanoseconds(_ duration: Int64) {
    let seconds = Double(duration) / 1e9
    let bucket = family.bounds.firstIndex { seconds <= $0 } ?? family.bounds.count
    state.withLock { state in
      state.counts[bucket] &+= 1
      state.sum += seconds
    }
  }

  func addSamples(to text: inout PrometheusText) {
    let now = state.withLock { $0 }
    var total: UInt64 = 0
    for (bound, count) in zip(family.bounds + [.infinity], now.counts) {
      total &+= count
      text.sample(family.name + "_bucket", labels.with("le", PrometheusText.number(bound)), Double(total))
    }
    text.sample(family.name + "_sum", labels.text, now.sum)
    text.sample(family.name + "_count", labels.text, Double(total))
  }
}

/// Upper bounds of buckets, and how many values each holds and one above them all; not cumulative.
public struct HistogramCounts: Sendable {
  public var bounds: [Double]
  public var counts: [UInt64]
}

/// One counter for each of a fixed set of keys. All are exported from the start.
struct Counters<Key: Hashable & Sendable>: Metric {
  private let family: MetricFamily
  private let counters: [Key: Counter]

  /// - Parameter value: the label's value for a key.
  init(_ name: String, _ help: String, label: String, keys: [Key], value: (Key) -> String) {
    let family = MetricFamily.counter(name, help)
    self.family = family
    counters = Dictionary(uniqueKeysWithValues: keys.map { ($0, Counter(family, labels: [(label, value($0))])) })
  }

  /// Any other key is ignored.
  func increment(_ key: Key) { counters[key]?.increment() }

  func render(into text: inout PrometheusText) { text.add(family, series: Array(counters.values)) }
}

/// One histogram for each of a fixed list of label values, found by its index.
struct Histograms: Metric {
  private let family: MetricFamily
  private let histograms: [Histogram]

  init(_ name: String, _ bounds: [Double], _ help: String, label: String, values: [String]) {
    let family = MetricFamily.histogram(name, bounds, help)
    self.family = family
    histograms = values.map { Histogram(family, labels: [(label, $0)]) }
  }

  subscript(index: Int) -> Histogram { histograms[index] }

  func render(into text: inout PrometheusText) { text.add(family, series: histograms) }
}
