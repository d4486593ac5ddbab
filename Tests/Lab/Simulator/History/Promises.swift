// What every answer promises besides linearizability, by the heights that it names: all nodes show one chain, a client never
// goes back behind what it was told, and speculation shows nothing that nobody has asked for.

import Primitives

extension History {
  /// The first promise that was not kept; nil where all were.
  public var brokenPromise: String? {
    for (register, operations) in registers.enumerated() {
      if let fault = Self.fault(in: operations) { return "register \(register): \(fault)" }
    }
    return nil
  }

  private static func fault(in operations: [Operation]) -> String? {
    var writes: [Int64: Operation] = [:]
    for write in operations where write.action == .write { writes[write.value] = write }
    var final: [Operation] = []
    for read in operations where read.outcome == .done {
      guard case .read(let level) = read.action else { continue }
      let who = "client \(read.client)'s \(level.rawValue) read of \(read.value) at height \(read.height)"
      let write = writes[read.value]
      if read.value != 0, write.map({ $0.began < read.ended }) != true { return "\(who): nobody wrote it before" }
      guard level != .speculative else { continue }
      if write?.outcome == .refused { return "\(who): the write was refused" }
      if level != .local, read.height < read.known { return "\(who): it knew of height \(read.known)" }
      final.append(read)
    }
    return offChain(final, writes)
  }

  /// Reads of final states in the order of their heights: each shows the last write up to there.
  private static func offChain(_ reads: [Operation], _ writes: [Int64: Operation]) -> String? {
    let told = writes.values.filter { $0.outcome == .done }.sorted { ($0.height, $0.index) < ($1.height, $1.index) }
    var next = 0
    var last: (value: Int64, height: Height) = (0, 0)
    var gone: Set<Int64> = []
    for read in reads.sorted(by: { $0.height < $1.height }) {
      while next < told.count, told[next].height <= read.height { next += 1 }
      let newest = next > 0 ? told[next - 1] : nil
      let who = "client \(read.client) read \(read.value) at height \(read.height)"
      // Only a write of which nobody was told may have come after the newest that somebody was told of.
      if writes[read.value]?.outcome != .unknown, read.value != newest?.value ?? 0 {
        return "\(who), where \(newest?.value ?? 0) was the last"
      }
      if read.value != last.value {
        if read.height == last.height { return "\(who), and somebody \(last.value)" }
        gone.insert(last.value)
        if gone.contains(read.value) { return "\(who), which had been replaced before" }
      }
      last = (read.value, read.height)
    }
    return nil
  }
}
