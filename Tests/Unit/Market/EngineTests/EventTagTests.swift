// The registry of event tags against the bytes that version 1 released.

import Clearing
import Testing
import Wire

@Suite struct EventTagTests {
  @Test func `Released tags keep their numbers`() {
    let released: [UInt8] = Array(0...28) + [30, 31, 32, 37, 38, 39, 44, 45]
    #expect(Set(released).isSubset(of: EventTag.allCases.map(\.rawValue)))
  }

  @Test(arguments: EventTag.allCases) func `Every tag decodes to its own event and encodes back`(tag: EventTag) throws {
    // Fields of zeros are valid in every event; the one length that decodes is the event's.
    let candidates: [[UInt8]] = (1..<300).map { [tag.rawValue] + Array(repeating: 0, count: $0) }
    let bytes: [UInt8] = try #require(candidates.first { (try? WireReader.decode(EventKind.self, from: $0)) != nil })
    let event: EventKind = try WireReader.decode(EventKind.self, from: bytes)
    #expect(event.tag == tag && event.wireBytes == bytes)
  }

  @Test func `A byte that is no tag is refused`() {
    for byte in UInt8.min...UInt8.max where EventTag(rawValue: byte) == nil {
      for count in 0..<100 {
        #expect((try? WireReader.decode(EventKind.self, from: [byte] + Array(repeating: 0, count: count))) == nil)
      }
    }
  }
}
