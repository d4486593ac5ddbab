// Attempts to gain by the default of somebody else, or to hide from one's own: each of these once succeeded.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct DefaultAttackTests: DefaultAttackFixture {
  // MARK: Work

  /// Sixty-four who take a part of six hundred positions each.
  @Test func `LIQ-8: the backstop moves only so many positions in a block`() {
    let moved = moves(lots: 100)
    #expect(moved.contains { $0 > 10_000 } && moved.allSatisfy { $0 < 32_768 + 600 })
  }
}
