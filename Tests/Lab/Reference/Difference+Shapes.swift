// Where the engine and the model disagree about the beginning of version 6's rules, and the notice of their margin.

import Clearing
import Ledger
import Primitives

extension Model {
  /// MARGIN-9
  func smileNoticeDifference(_ engine: ClearingHouse) -> String? {
    var theirs: FloorStage = engine.market.era.keepsOutcomes ? .inForce : .absent
    if let record = engine.market.rulebook.tables.smileNotice[SingletonKey()], !record.isOver {
      theirs = .announced(at: record.began)
    }
    return theirs == state.smileShapes ? nil : "notice of smile shapes: engine \(theirs), model \(state.smileShapes)"
  }
}
