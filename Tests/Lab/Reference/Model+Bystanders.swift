// What makes the house wait before it sells a position: STOP-10 and STOP-12.

import Clearing
import Primitives

extension Model {

  /// STOP-10: what the house counts and sells of an account that is above its stop level.
  func outsideGraces(_ firm: Firm) -> Firm {
    var outside = firm
    outside.usable.removeAll { isInGrace($0.underlying) }
    return outside
  }

  /// STOP-12: the usable positions that the house may sell or tear up.
  func closable(_ firm: Firm) -> [InstrumentID] { firm.usable.filter { !hasPendingSmile($0) } }

  func awaitsSmile(_ firm: Firm) -> Bool { closable(firm) != firm.usable }
}
