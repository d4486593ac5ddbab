// STORE-6: packed blocks. Whatever is read from a run must survive being packed again.

import CZstd
import Ledger
import Primitives
import Storage

extension FuzzTarget {
  /// An input is the number of blocks, whether the rest is compressed already, and the run.
  static let blockRun: FuzzTarget = FuzzTarget("block-run", seeds: runSeeds) { bytes in
    var script = Script(bytes)
    let (count, isFrame, rest) = (Int(script.byte()), script.byte() == 1, script.remainder())
    let frame = isFrame ? rest : zstd(ZSTD_compressBound(rest.count)) { ZSTD_compress($0, $1, rest, rest.count, 1) }
    guard let run = BlockRun(frame: frame, count: count) else { return }
    let members = (0..<count).compactMap { index in
      run.block(at: index).map { BlockRun.Member(block: $0, events: run.events(at: index)) }
    }
    _ = packed(members)
  }

  static func packed(_ members: [BlockRun.Member]) -> [UInt8] {
    guard let frame = BlockRun.compress(members[...], chain: Market.chain),
      let run = BlockRun(frame: frame, count: members.count)
    else {
      preconditionFailure("block-run: a new run cannot be read")
    }
    for (index, member) in members.enumerated() {
      precondition(member.block.transactions.count == member.block.receipts.count, "block-run: a receipt has no hash")
      precondition(run.block(at: index) == member.block && run.events(at: index) == member.events, "block-run: changed")
    }
    return frame
  }

  @Sendable private static func runSeeds() -> [[UInt8]] {
    let blocks = Traffic.recorded.storedBlocks.filter { !$0.receipts.isEmpty }
    return blocks.sorted { $0.expectedBytes < $1.expectedBytes }.prefix(3).flatMap { block -> [[UInt8]] in
      var bare = block
      (bare.batches, bare.proposal, bare.certificates, bare.receiptsProof) = ([], [], [], [])
      let members = [BlockRun.Member(block: block, events: [1]), BlockRun.Member(block: bare, events: nil)]
      let frame = packed(members)
      let plain = zstd(1 << 20) { ZSTD_decompress($0, $1, frame, frame.count) }
      // A run of ledger format 3 lacks the marker and the chain ID.
      return [[2, 1] + frame, [2, 0] + plain, [2, 0] + plain.dropFirst(4 + 32)]
    }
  }

  private static func zstd(_ capacity: Int, _ fill: (UnsafeMutableRawPointer?, Int) -> Int) -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: capacity) { buffer, count in count = fill(buffer.baseAddress, capacity) }
  }
}
