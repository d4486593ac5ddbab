// Where the validators of a network stand and how far apart that is.

public import Primitives

public struct Topology: Sendable, Hashable {
  public static let validatorsMax = 31

  public struct Validator: Sendable, Hashable {
    public var name: String
    public var region: String

    public init(name: String, region: String) {
      self.name = name
      self.region = region
    }
  }

  public struct Direction: Sendable, Hashable {
    public var from: String
    public var to: String

    public init(from: String, to: String) {
      self.from = from
      self.to = to
    }
  }

  public var validators: [Validator] = []
  /// One-way latency between regions; one direction stands for both.
  public var distances: [Direction: Instant] = [:]
  /// One-way latency within a region, the mean of what chance adds to each message, and the time of a durable write.
  public var within: Instant = 500 * Duration64.microsecond
  public var jitter: Instant = Duration64.millisecond
  public var sync: Instant = Duration64.millisecond
  /// Transactions a second on the whole network.
  public var rate = 20

  public init() {}

  /// Nil where the table does not say.
  public func distance(from: String, to: String) -> Instant? {
    from == to
      ? distances[Direction(from: from, to: to)] ?? within
      : distances[Direction(from: from, to: to)] ?? distances[Direction(from: to, to: from)]
  }

  /// Pairs of regions in use that the table leaves out.
  public var unknownDistances: [(String, String)] {
    let regions = Set(validators.map(\.region)).sorted()
    var pairs: [(String, String)] = []
    for (place, one) in regions.enumerated() {
      for other in regions[(place + 1)...] where distance(from: one, to: other) == nil { pairs.append((one, other)) }
    }
    return pairs
  }

  /// A network as its validators measure it, each a region of its own. `roundTrips`: the least from row to column; a pair
  /// that nobody has measured gets the median. Nil where none is.
  public init?(of names: [String], roundTrips: [[Instant?]]) {
    func measured(_ from: Int, _ to: Int) -> Instant? {
      roundTrips.indices.contains(from) && roundTrips[from].indices.contains(to) ? roundTrips[from][to] : nil
    }
    validators = names.map { Validator(name: $0, region: $0) }
    for from in names.indices {
      for to in names.indices where to > from {
        guard let time = [measured(from, to), measured(to, from)].compactMap({ $0 }).min() else { continue }
        distances[Direction(from: names[from], to: names[to])] = time / 2
      }
    }
    guard let median = medianDistance else { return nil }
    for (from, to) in unknownDistances { distances[Direction(from: from, to: to)] = median }
  }

  /// Of all pairs, one way; the longer of two middle values.
  public var medianDistance: Instant? { distances.values.sorted(by: >).quantile(perMille: 500) }

  /// One more, as far from everybody, one way.
  public mutating func add(_ name: String, at distance: Instant) {
    for other in validators { distances[Direction(from: name, to: other.region)] = distance }
    validators.append(Validator(name: name, region: name))
  }

  /// One-way latencies from row to column, in the order of the validators.
  var latencies: [[Instant]] {
    validators.map { from in validators.map { to in distance(from: from.region, to: to.region) ?? 0 } }
  }
}
