// How long the way to each other validator and back takes, as this node measures it: what it says of them once an epoch (rule
// H4 of docs/spec/protocol/validators.md). It also decides whom this node finds too slow to lead (TUNE-9).
//
// Each second a node asks every other one for an echo, which leaves when all is durable that the other one has promised
// before: so a slow network, a slow processor and a slow disk count alike. Nobody but the two takes part. That is why this
// may cost a validator its place, unlike the time of its votes, which whoever leads before it can bring about.

import Clearing
public import Primitives
public import Wire

/// What a validator asks every other one each second, and what it has measured so far.
public struct Echo: Sendable, Hashable, WireCodable {
  /// The sender's monotonic clock; the answer is the same number.
  public var sent: Instant
  /// The least round trip to each member of the committee, in microseconds; 0 for the sender itself and where it has none.
  /// A sender without link reports also gives 0 for a member that has stopped answering (SHARE-8). Nobody's health is judged
  /// by another's word.
  public var measured: [UInt32]

  public init(sent: Instant, measured: [UInt32]) {
    self.sent = sent
    self.measured = measured
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(sent)
    writer.write(UInt32(truncatingIfNeeded: measured.count))
    for time in measured { writer.write(time) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    sent = try reader.read()
    measured = []
    for _ in 0..<(try reader.readCount(limit: Limits.maxValidators)) { measured.append(try reader.read()) }
  }
}

struct RoundTrips: Sendable {
  /// Between two questions.
  static let interval: Instant = Duration64.second
  /// The latest answers of each validator that are remembered, and how many tell enough.
  private static let remembered = 16
  /// How long a delay may show in them: until it is over, and they are all replaced.
  static let memory: Instant = 2 * Instant(remembered) * interval
  private static let needed = 8
  private static let questionsRemembered: Int = 64
  private static let factor: Instant = 10

  private struct Path: Sendable {
    var times: [Instant] = []
    /// When the question of the last answer left, and when the other one's last question was answered.
    var askedAt: Instant = -1
    var answeredAt: Instant?
    /// What the other one has measured.
    var measured: [UInt32] = []

    /// Half of the answers took this long or longer; nil while there are few.
    var median: Instant? { times.count >= needed ? times.sorted()[times.count / 2] : nil }
  }

  private var paths: [Path]
  /// When the latest questions left, oldest first.
  private var questions: [Instant] = []

  init(validators: Int) { paths = [Path](repeating: Path(), count: validators) }

  /// Another committee is measured from now on; what this node knows of its members stays known.
  mutating func succeed(_ former: [PublicKey], by keys: [PublicKey]) {
    paths = keys.map { key in
      var path = former.firstIndex(of: key).map { paths[$0] } ?? Path()
      path.measured = []
      return path
    }
  }

  /// What to ask everybody, where it is time to.
  mutating func ask(at now: Instant) -> Echo? {
    if let askedAt = questions.last, now - askedAt < Self.interval { return nil }
    if questions.count == Self.questionsRemembered { questions.removeFirst() }
    questions.append(now)
    return Echo(sent: now, measured: measured)
  }

  /// By place in the committee, as in `Echo`.
  var measured: [UInt32] {
    paths.map { UInt32(clamping: ($0.times.min() ?? 0) / Duration64.microsecond) }
  }

  /// By place in the committee; nil where there are few answers.
  var medians: [Instant?] { paths.map(\.median) }

  /// `measured`, as another member says it.
  func measured(by peer: Int) -> [UInt32] { paths.indices.contains(peer) ? paths[peer].measured : [] }

  /// Whether to answer a question; a peer that asks too often is not answered.
  mutating func hear(_ echo: Echo, from peer: ValidatorIndex, at now: Instant) -> Bool {
    guard paths.indices.contains(Int(peer)) else { return false }
    if let last = paths[Int(peer)].answeredAt, now - last < Self.interval / 4 { return false }
    paths[Int(peer)].answeredAt = now
    paths[Int(peer)].measured = echo.measured
    return true
  }

  /// The answer to what was asked at `sent`. Only a question that really left counts, so a liar can make itself look slower,
  /// but not nearer.
  mutating func take(_ sent: Instant, from peer: ValidatorIndex, at now: Instant) {
    guard paths.indices.contains(Int(peer)), sent > paths[Int(peer)].askedAt, questions.contains(sent) else { return }
    paths[Int(peer)].askedAt = sent
    paths[Int(peer)].times.append(now - sent)
    if paths[Int(peer)].times.count > Self.remembered { paths[Int(peer)].times.removeFirst() }
  }

  /// Whose answers take, half of them, longer than `floor` and than ten times what is usual; ascending.
  func late(above floor: Instant) -> [ValidatorIndex] {
    let medians = medians
    let known = medians.compactMap { $0 }.sorted()
    // Else it is this node that is apart. The lower one of two in the middle: f quick liars do not make others look slow.
    guard known.count * 2 >= paths.count - 1, let usual = known.dropLast(known.count / 2).last else { return [] }
    let limit = max(floor, usual.multiplied(by: Self.factor) ?? .max)
    return medians.indices.filter { medians[$0].map { $0 > limit } ?? false }
      .map { ValidatorIndex(truncatingIfNeeded: $0) }
  }
}
