// One-way delays between validators, derived from round trips (PREDICT-2 of docs/spec/operations/reliability.md).

import Primitives

struct LinkMatrix: Sendable {
  let count: Int
  private let delays: [Instant]

  /// Nanoseconds, or `never`. Zero from a validator to itself.
  subscript(from: Int, to: Int) -> Instant { delays[from * count + to] }

  private init(count: Int, _ delay: (Int, Int) -> Instant) {
    self.count = count
    delays = (0..<count * count).map { $0 / count == $0 % count ? 0 : delay($0 / count, $0 % count) }
  }

  /// The same links, with these validators cut off.
  func without(_ down: Set<Int>) -> LinkMatrix {
    LinkMatrix(count: count) { down.contains($0) || down.contains($1) ? never : self[$0, $1] }
  }

  /// How many validators, itself included, `validator` exchanges messages with.
  func reach(of validator: Int) -> Int { (0..<count).count { self[validator, $0] < never } }

  /// A matrix for each second, and one of each link's least delay. A link that is unknown in a second takes the median of all
  /// answered round trips. Nil if a committee of several validators has none.
  static func measured(_ input: ForecastInput) -> (seconds: [LinkMatrix], least: LinkMatrix)? {
    let count: Int = input.names.count
    guard count > 1 else { return ([LinkMatrix(count: count) { _, _ in 0 }], LinkMatrix(count: count) { _, _ in 0 }) }
    func roundTrip(_ second: [[Instant?]], _ from: Int, _ to: Int) -> Instant? {
      guard second.indices.contains(from), second[from].indices.contains(to) else { return nil }
      return second[from][to].map { $0 == .max ? never : $0.bounded }
    }
    func answered(_ from: Int, _ to: Int) -> [Instant] {
      input.seconds.compactMap { roundTrip($0, from, to) }.filter { $0 < never }
    }
    let all: [Instant] = (0..<count).flatMap { (from: Int) in (0..<from).flatMap { answered(from, $0) } }
    guard !all.isEmpty else { return nil }
    let usual: Instant = all.percentile(50)
    // Each round trip is the slower of two, and the median of the longer of two waits is the 71st percentile of one.
    let wait: Instant = input.local.echoWait.percentile(71).bounded
    let seconds: [LinkMatrix] = input.seconds.map { (second: [[Instant?]]) in
      LinkMatrix(count: count) { (from: Int, to: Int) in
        let time: Instant = roundTrip(second, from, to) ?? usual
        return time < never ? max(time - wait, time / 8) / 2 : never
      }
    }
    return (seconds, LinkMatrix(count: count) { (answered($0, $1).min() ?? usual) / 2 })
  }
}
