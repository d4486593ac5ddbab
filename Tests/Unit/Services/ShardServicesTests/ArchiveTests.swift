// An archive's files: what survives a kill, what damage does, and when old files go.

import Execution
import Foundation
import InterchainServices
import Platform
import Primitives
import Segments
import Shards
import Testing

@Suite struct ArchiveTests {
  private let scratch = Scratch()
  private let chain: Chain

  init() throws { chain = try Chain.shared.get() }

  @Test func reopeningFindsTheStateAndRemovesWhatAKillLeft() throws {
    try chain.fill(scratch.archive("a"), 1...5)
    for name in ["segment-6.123.tmp", "notes.tmp", "segment-07"] {
      try FileAccess.write([1, 2, 3], to: scratch.path("a/" + name), mode: 0o600)
    }
    let archive = try scratch.archive("a")
    #expect(archive.tip == chain.states[5].checkpoint)
    #expect(try archive.state(at: chain.id(5)).records.snapshot == chain.states[5].records.snapshot)
    #expect(try archive.genesis() == chain.genesis)
    #expect(FileAccess.names(in: archive.directory).filter { $0.hasSuffix(".tmp") } == ["notes.tmp"])
    #expect(archive.items.count == 6)
  }

  @Test func oneProcessWritesAtATime() throws {
    let first = try scratch.archive("a")
    try chain.fill(first, 1...1)
    #expect(throws: CommandFailure.self) { try scratch.archive("a") }
    #expect(ShardArchive(reading: first.directory).items == [.genesis, .segment(1)])
  }

  @Test func everyFlippedBitAndEveryTruncationIsNoticed() throws {
    let sealed = try #require(chain.segments[1])
    let bytes = try ArchiveFile(.segment(1), of: sealed.checkpoint, payload: sealed.bytes).bytes
    #expect(try ArchiveFile(bytes: bytes).payload == sealed.bytes)
    for index in bytes.indices {
      var flipped = bytes
      flipped[index] ^= 1 << UInt8(index % 8)
      #expect((try? ArchiveFile(bytes: flipped)) == nil && (try? ArchiveFile(bytes: Array(bytes[..<index]))) == nil)
    }
  }

  @Test(arguments: [0, 60, -1]) func aDamagedOrMisplacedFileCountsAsAbsent(_ offset: Int) throws {
    try chain.fill(scratch.archive("a"), 1...4)
    try scratch.damage("a/segment-2", at: offset)
    try FileAccess.move(scratch.path("a/segment-4"), to: scratch.path("a/segment-5"))
    let archive = try scratch.archive("a")
    #expect(throws: ArchiveFault.self) { try archive.state(at: chain.id(3)) }
    #expect(archive.tip?.number == 1)
    #expect(archive.checkpoint(5) == nil)
    #expect(try archive.state(at: chain.id(3), from: chain.states[2]).checkpoint.number == 3)
  }

  @Test func aFileThatCouldNotBeReadForAWhileComesBack() throws {
    let archive = try scratch.archive("a")
    try chain.fill(archive, 1...1)
    try FileAccess.move(scratch.path("a/segment-1"), to: scratch.path("away"))
    #expect(throws: ArchiveFault.self) { try archive.payload(of: .segment(1)) }
    try FileAccess.move(scratch.path("away"), to: scratch.path("a/segment-1"))
    #expect(archive.items == [.genesis])
    archive.recover()
    #expect(archive.tip?.number == 1)
  }

  @Test func changesThatDoNotGiveTheRootAreRefusedNotRefetched() throws {
    let archive = try scratch.archive("a")
    try chain.fill(archive, 1...1)
    var sealed = try #require(chain.segments[2])
    sealed.checkpoint.stateRoot = .zero
    try archive.store(segment: sealed.bytes, of: sealed.checkpoint)
    #expect(throws: RefusedSegment.self) { try archive.state(at: sealed.checkpoint.id) }
    #expect(archive.segment(sealed.checkpoint.id) != nil)
  }

  @Test func compactionKeepsTheAcceptedStateAndAllThatFollows() throws {
    let archive = try scratch.archive("a")
    let history = try chain.history(archive)
    var written: Set<UInt64> = []
    for number in 1...40 {
      let accepted = max(0, number - 5)
      try chain.fill(archive, UInt64(number)...UInt64(number))
      try history.compact(chain.states[number], accepted: UInt64(accepted))
      written.formUnion(archive.snapshots)
      #expect(archive.snapshots.count <= 2)
      #expect((accepted + 1...number).allSatisfy { archive.segment(chain.id($0)) != nil })
      if number % 4 == 0 { #expect(try archive.state(at: chain.id(accepted)).checkpoint.id == chain.id(accepted)) }
    }
    #expect(written == [16, 32])
    #expect(archive.items == [.genesis, .snapshot(32)] + (33...40).map { .segment($0) })
    #expect(FileAccess.names(in: archive.directory).count == 10)
  }

  /// The blocks are many segment periods apart, as after jumps of the clock.
  @Test func retentionKeepsAcceptedSegmentsUntilTheyAreOld() throws {
    let archive = try scratch.archive("a")
    let history = try chain.history(archive)
    try chain.fill(archive, 1...40)
    for number in [16, 32, 40] {
      try history.compact(
        chain.states[number], accepted: UInt64(number), keeping: 10 * chain.terms.periods.segment)
    }
    #expect(archive.snapshots == [16, 32] && (17...40).allSatisfy { archive.segment(chain.id($0)) != nil })
    #expect(archive.segment(chain.id(16)) == nil)
  }

  @Test func aDamagedSnapshotReplacesNothing() throws {
    let archive = try scratch.archive("a")
    let history = try chain.history(archive)
    try chain.fill(archive, 1...16)
    try history.compact(chain.states[16], accepted: 10)
    try scratch.damage("a/snapshot-16")
    #expect(throws: ArchiveFault.self) { try history.compact(chain.states[16], accepted: 16) }
    #expect(try archive.state(at: chain.id(16)).checkpoint.number == 16)
    try history.compact(chain.states[16], accepted: 16)
    #expect(archive.items == [.genesis, .snapshot(16)])
  }
}
