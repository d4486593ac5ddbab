// The file in which a simulated host keeps the state that it fetches (CKPT-5). It is appended to and never synced.

import Ledger
import Primitives
import StateSync
import Wire

struct FetchedState {
  /// The checkpoint, then chunks in the order of their arrival.
  private var parts: [(number: UInt32, bytes: [UInt8])] = []

  var chunks: Int { max(0, parts.count - 1) }

  mutating func keep(_ bytes: [UInt8], as number: UInt32) {
    if number == Checkpoint.place { parts = [] }
    parts.append((number, bytes))
  }

  /// A loss of power may take the last parts.
  mutating func loseTail(_ random: inout SeededRandom) {
    if !parts.isEmpty { parts.removeLast(min(parts.count, Int(random.below(3)))) }
  }

  /// Nil if nothing is being fetched.
  func open() -> (checkpoint: Checkpoint, archive: InMemoryArchive)? {
    guard let first = parts.first, let checkpoint = try? WireReader.decode(Checkpoint.self, from: first.bytes) else {
      return nil
    }
    let archive: InMemoryArchive = InMemoryArchive()
    for part in parts { archive.append(part.bytes, to: part.number) }
    return (checkpoint, archive)
  }
}
