// Which validator a lagging node asks for final blocks, and when.

import Primitives

/// Who is how far, and which question is open.
struct CatchUp {
  static let tipInterval: Instant = 250 * Duration64.millisecond
  /// Without an answer for this long another peer is asked.
  static let patience: Instant = Duration64.second
  /// Blocks may be in flight for this long before a node asks for what it has not finalised by itself.
  static let grace: Instant = 400 * Duration64.millisecond

  private(set) var tips: [Height]
  /// Validators that have said how far they are.
  private(set) var told = 0
  private var hasTold: [Bool]
  private var asked: (peer: Int, at: Instant)?
  /// Who was asked last: the next question goes to the next one, so that nobody can keep a node behind.
  private var lastAsked = -1
  private var heightSeen: Height = 0
  private var movedAt: Instant = 0
  /// Questions since the height grew, and when the last one was asked.
  private var questions = 0
  private var askedAt: Instant = 0

  init(validators: Int) {
    tips = [Height](repeating: 0, count: validators)
    hasTold = [Bool](repeating: false, count: validators)
  }

  var isTold: Bool { told > 0 }

  /// Highest committed height any validator claims. A claim only causes a question.
  var highest: Height { tips.max() ?? 0 }

  mutating func note(tip: Height, of peer: Int) {
    guard tips.indices.contains(peer) else { return }
    tips[peer] = max(tips[peer], tip)
    if !hasTold[peer] {
      hasTold[peer] = true
      told += 1
      invariant(told <= tips.count, "each validator is counted once")
    }
  }

  /// The height that at least one honest validator of those who tell has reached, with `f` liars among them.
  func honest(f: Int) -> Height { f < tips.count ? tips.sorted(by: >)[f] : 0 }

  mutating func answered(by peer: Int) {
    if asked?.peer == peer { asked = nil }
  }

  /// An answer was of use: executing it brings the height on, and takes its time.
  mutating func tookAnswer() { questions = max(questions, tips.count) }

  /// The peer to ask for blocks above `height`, if it is time to ask one. `isFar`: honest validators are so far ahead
  /// that waiting for blocks in flight would only lose time.
  mutating func peerToAsk(above height: Height, isFar: Bool, at now: Instant) -> Int? {
    if height > heightSeen || movedAt == 0 {
      heightSeen = max(height, heightSeen)
      movedAt = now
      questions = 0
    }
    guard highest > height else { return nil }
    if let asked {
      guard now - asked.at >= Self.patience else { return nil }
    } else if !isFar, now - movedAt < Self.grace {
      return nil
    } else if questions >= tips.count, now - askedAt < Self.grace {
      // Everybody was asked, or the answer is being executed: it would come again and again.
      return nil
    }
    let first = lastAsked + 1
    for step in 0..<tips.count {
      let peer = (first + step) % tips.count
      if tips[peer] > height {
        asked = (peer, now)
        (lastAsked, askedAt) = (peer, now)
        questions += 1
        return peer
      }
    }
    return nil
  }
}
