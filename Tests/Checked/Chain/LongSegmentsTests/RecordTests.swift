// Following a shard without executing it.

import BlockSimulator
import Clearing
import Execution
import Ledger
import Primitives
import Segments
import Shards
import Testing
import Wire

@testable import SegmentsFixtures

@Suite struct RecordTests {
  @Test func `SEG-3 an oversized segment or state is refused`() throws {
    let honest = try TestShard().endSegment()
    let zeros = [UInt8](unsafeUninitializedCapacity: SegmentLimits.segmentBytesMax + 1) { buffer, count in
      UnsafeMutableRawBufferPointer(buffer).initializeMemory(as: UInt8.self, repeating: 0)
      count = SegmentLimits.segmentBytesMax + 1
    }
    #expect(throws: SegmentFault.segmentTooLarge) { try honest.before.following(zeros, to: honest.sealed.checkpoint) }
    #expect(throws: SegmentFault.stateTooLarge) { try ShardRecords(snapshot: zeros) }
    let large = RecordChange(table: TableID(200), key: [], value: Array(zeros.prefix(SegmentLimits.stateBytesMax - 9)))
    #expect(throws: SegmentFault.stateTooLarge) { try honest.before.applying([large]) }
  }
}
