// Finds the group key of a height in a ledger without reading all its successions, of which there may be thousands.

import Execution
import Ledger
import Primitives
import Storage
import Threshold
import Wire

struct StoredSuccessions {
  private let store: LMDBStore
  private let table: TableID = SystemTables().successions.id

  init(in store: LMDBStore) { self.store = store }

  /// The succession that introduced this generation. There is none for 0, and none beyond the present key.
  func succession(_ generation: UInt32) throws(StoreError) -> ActivatedSuccession? {
    try store.record(table: table, key: GenerationKey(generation).wireBytes).flatMap {
      try? WireReader.decode(ActivatedSuccession.self, from: $0)
    }
  }

  /// That of the key which certifies the block at `height`. Generations have no gaps and rise with the height, so this doubles its
  /// step until it has gone too far, and then halves it.
  func generation(at height: Height) throws(StoreError) -> UInt32 {
    var generation: UInt32 = 0
    var step: UInt32 = 1
    while step < 1 << 30, try isActive(generation + step, at: height) {
      generation += step
      step *= 2
    }
    while step > 1 {
      step /= 2
      if try isActive(generation + step, at: height) { generation += step }
    }
    return generation
  }

  /// Nil if the group key was never replaced.
  func groupKey(at height: Height) throws(StoreError) -> PublicKey? {
    let generation = try generation(at: height)
    return try succession(max(1, generation)).flatMap { [$0].groupKey(at: height) }
  }

  private func isActive(_ generation: UInt32, at height: Height) throws(StoreError) -> Bool {
    try succession(generation).map { $0.activatedAt <= height } ?? false
  }
}
