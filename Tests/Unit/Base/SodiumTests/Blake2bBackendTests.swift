// Every backend that this processor can run, against libsodium.

import Primitives
import Sodium
import Testing

@Suite struct Blake2bBackendTests {
  /// `Blake2bStream` always uses libsodium.
  private static func expected(_ message: [UInt8]) -> Digest {
    var stream: Blake2bStream = Blake2bStream()
    stream.update(message)
    return stream.finish()
  }

  private static func bytes(_ count: Int, _ random: inout SeededRandom) -> [UInt8] {
    (0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) }
  }

  @Test(arguments: Blake2bBackend.supported) func everyLengthAloneAndInOneBatch(backend: Blake2bBackend) {
    var random: SeededRandom = SeededRandom(seed: 1)
    let messages: [[UInt8]] = (0...520).map { Self.bytes($0, &random) } + [Self.bytes(70_001, &random)]
    let digests: [Digest] = messages.map(Self.expected)
    #expect(messages.map { message in message.withUnsafeBytes { backend.hash($0) } } == digests)
    #expect(messages.map { Blake2b.hash($0) } == digests)
    var batch: Blake2bBatch = Blake2bBatch(capacity: 0, backend: backend)
    for message in messages { message.withUnsafeBytes { batch.add($0) } }
    #expect(batch.finish() == digests)
  }

  /// Lanes end and start at different times, and the batch is reused over stale bytes.
  @Test(arguments: Blake2bBackend.supported) func batchesOfEverySizeWithMixedLengths(backend: Blake2bBackend) {
    var random: SeededRandom = SeededRandom(seed: 2)
    var batch: Blake2bBatch = Blake2bBatch(capacity: 4, backend: backend)
    for count in 0..<200 {
      var digests: [Digest] = []
      for _ in 0..<count % 20 {
        let length: UInt64 = random.below(3) == 0 ? 128 * random.below(4) : random.below(900)
        let message: [UInt8] = Self.bytes(Int(length), &random)
        switch random.below(3) {
        case 0:
          message.withUnsafeBytes { batch.add($0) }
          digests.append(Self.expected(message))
        case 1:
          message.withUnsafeBytes { batch.add(9, $0) }
          digests.append(Self.expected([9] + message))
        default:
          batch.add(domain: "novation/test/v1", message)
          digests.append(Blake2b.hash(domain: "novation/test/v1", message))
        }
      }
      #expect(batch.finish() == digests)
    }
  }

  @Test(arguments: Blake2bBackend.supported) func everyNumberOfPairs(backend: Blake2bBackend) {
    var random: SeededRandom = SeededRandom(seed: 3)
    for count in 0..<26 {
      let tag: UInt8 = UInt8(truncatingIfNeeded: random.next())
      let bytes: [[UInt8]] = (0...2 * count).map { _ in Self.bytes(32, &random) }
      let children: [Digest] = bytes.compactMap { Digest($0) }
      let digests: [Digest] = (0..<count).map { Self.expected([tag] + bytes[2 * $0] + bytes[2 * $0 + 1]) }
      // The last place shows that idle lanes write nothing.
      var results: [Digest] = Array(repeating: .zero, count: count + 1)
      children.withUnsafeBufferPointer { children in
        results.withUnsafeMutableBufferPointer { results in
          guard let child = children.baseAddress, let result = results.baseAddress else { return }
          let pairs: [Blake2bPair] = (0...count).map { Blake2bPair(children: child + 2 * $0, result: result + $0) }
          pairs.withUnsafeBufferPointer { backend.hash(pairs: UnsafeBufferPointer(rebasing: $0[..<count]), tag: tag) }
        }
      }
      #expect(results == digests + [.zero])
      #expect(Blake2b.hashAdjacentPairs(tag: tag, children) == digests)
    }
  }
}
