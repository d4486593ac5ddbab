import APIModel
import Platform
import Primitives
import Testing
import VaultServices

@Suite struct VaultKeyTests {
  private static let now: Timestamp = 1_000 * Duration64.minute

  private static func key(_ generation: UInt64) -> PublicKey { PublicKey(words: (generation + 1, 0, 0, 0)) }

  /// A network at generation 3, whose first key was lost.
  private func standing(
    of key: PublicKey, next: PublicKey? = nil, isRetired: Bool? = false, retiredAt: Timestamp? = nil
  ) throws -> VaultKey {
    let successions = (UInt64(1)...3).map { generation in
      """
      {"generation": \(generation), "oldKey": "\(Self.key(generation - 1).hex)", "newKey": "\(Self.key(generation).hex)",
      "height": 1, "activatedAt": 2, "committee": [], "signatures": [] \(generation == 1 ? "" : #", "certified": "00""#)}
      """
    }
    let text = """
      {"chainId": "", "groupKey": "\(Self.key(3).hex)", "generation": 3, "state": "active", "committee": [],
      "successions": [\(successions.joined(separator: ","))], "height": 9, "stateRoot": "", "consistency": "linearizable"}
      """
    let keys = try #require(JSONText.parse(KeysDocument.self, Array(text.utf8)))
    return VaultKey(key, among: keys, next: next, isRetired: isRetired, retiredAt: retiredAt)
  }

  @Test("a routine succession raises no warning, whether the vault or the network has it first")
  func routine() throws {
    let justRetired = Self.now - Duration64.minute
    for key in [
      try standing(of: Self.key(3)), try standing(of: Self.key(4), next: Self.key(4)),
      try standing(of: Self.key(1), retiredAt: justRetired),
    ] {
      #expect(VaultWarning.warning(about: key, at: Self.now) == nil)
    }
  }

  @Test("a vault that stays behind raises a warning, also if the node no longer knows since when")
  func lagging() throws {
    for retiredAt in [Self.now - 10 * Duration64.minute, nil] {
      let key = try standing(of: Self.key(2), retiredAt: retiredAt)
      #expect(key == .behind(since: retiredAt))
      #expect(VaultWarning.warning(about: key, at: Self.now)?.subject == .groupKey)
    }
  }

  @Test("what only the guardian can mend raises a warning at once")
  func stuck() throws {
    #expect(try standing(of: Self.key(0), retiredAt: Self.now) == .stranded)
    #expect(try standing(of: Self.key(2), isRetired: nil, retiredAt: Self.now) == .stranded)
    #expect(try standing(of: Self.key(2), isRetired: true, retiredAt: Self.now) == .rolledBack)
    #expect(try standing(of: Self.key(3), isRetired: true) == .rolledBack)
    for key in [VaultKey.stranded, .rolledBack] {
      #expect(VaultWarning.warning(about: key, at: Self.now)?.subject == .groupKey)
    }
  }

  @Test("a key that the network never had is grave")
  func forged() throws {
    let key = try standing(of: Self.key(9), next: Self.key(4))
    #expect(VaultWarning.warning(about: key, at: Self.now)?.subject.isGrave == true)
  }
}

@Suite struct AttesterPaceTests {
  private static let interval: Instant = 6 * Duration64.second

  @Test("an attester hurries through a backlog while the network keeps up, and no longer")
  func backlog() {
    var pace = AttesterPace(interval: Self.interval)
    func pause(next: UInt64, hasBacklog: Bool = true, second: Instant) -> Instant {
      pace.pause(booksTime: 0, nextDeposit: next, hasBacklog: hasBacklog, now: second * Duration64.second)
    }
    #expect(pause(next: 1, hasBacklog: false, second: 0) == Self.interval)
    #expect(pause(next: 1, second: 6) < Duration64.second)
    #expect(pause(next: 1, second: 17) < Duration64.second)
    #expect(pause(next: 1, second: 18) == Self.interval)
    #expect(pause(next: 65, second: 24) < Duration64.second)
    #expect(pause(next: 129, hasBacklog: false, second: 25) == Self.interval)
  }

  @Test("an attester rests for its validator's sake, for at most a minute")
  func rest() {
    var pace = AttesterPace(interval: Self.interval)
    #expect(
      pace.pause(booksTime: 2 * Duration64.second, nextDeposit: 1, hasBacklog: true, now: 0) == 8 * Duration64.second)
    #expect(AttesterPace.rest(afterReading: 10 * Duration64.minute) == Duration64.minute)
  }
}
