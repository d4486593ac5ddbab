// Fuzzing without a fuzzer, for the test suite: blind, short, and the same mutations every time.

public import Primitives

extension FuzzTarget {
  /// Runs the seeds, the empty input, and `rounds` mutations of seeds.
  public func replay(rounds: Int, mutation: ([UInt8], Int, inout SeededRandom) -> [UInt8] = mutated) {
    var random = SeededRandom(seed: 11)
    let seeds = seeds()
    precondition(!seeds.isEmpty, "\(name) has no seeds")
    for seed in seeds { run(seed) }
    run([])
    for round in 0..<rounds { run(mutation(seeds[Int(random.below(UInt64(seeds.count)))], round, &random)) }
  }

  /// Up to four bytes changed, added or taken away, or the beginning once more at the end.
  public static func mutated(_ seed: [UInt8], _ round: Int, _ random: inout SeededRandom) -> [UInt8] {
    var bytes = seed
    guard !bytes.isEmpty else { return [UInt8(truncatingIfNeeded: round)] }
    for _ in 0...random.below(4) {
      let place = Int(random.below(UInt64(bytes.count)))
      switch random.below(5) {
      case 0: bytes[place] = [0, 0xff, 0x7f, 0x80, 1][round % 5]
      case 1: bytes[place] ^= 1 << UInt8(random.below(8))
      case 2: bytes.insert(UInt8(truncatingIfNeeded: random.next()), at: place)
      case 3: bytes.remove(at: place)
      default: bytes.append(contentsOf: seed.prefix(Int(random.below(64))))
      }
      if bytes.isEmpty { return bytes }
    }
    return bytes
  }
}
