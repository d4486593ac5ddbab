// Whether one order of all operations, in which each takes effect between its question and its answer, explains a history.
//
// For registers that take each value once this is decided exactly, in the time of a sort (Gibbons and Korach, "Testing
// Shared Memories", SIAM J. Comput. 26, 1997; in these words Golab, Li and Shah, PODC 2011): a write and the reads of its
// value are a cluster. From the first end of one of them to the last beginning of another, the register has that value, if
// the one is before the other: a forward zone. Else there is some moment between them at which it does: a backward zone.
// The history is linearizable if no read ends before its write begins, no two forward zones overlap, and no backward zone
// lies within a forward one. Registers are judged one by one, for linearizability is local (Herlihy and Wing, 1990).

extension History {
  /// Why the history is not linearizable; nil where it is. Of the reads, those that asked for one of `levels` count.
  public func nonlinearizable(_ levels: Set<Consistency> = [.linearizable]) -> String? {
    for (register, operations) in registers.enumerated() {
      if let fault = Zones(operations, levels).fault { return "register \(register): \(fault)" }
    }
    return nil
  }
}

private struct Zones {
  /// The register has `value` from `low` to `high`, or, if it is a backward zone, at some moment between them.
  struct Zone {
    var value: Int64
    var low: Int
    var high: Int
  }

  private(set) var fault: String?
  private var forward: [Zone] = []
  private var backward: [Zone] = []

  init(_ operations: [History.Operation], _ levels: Set<History.Consistency>) {
    // The value that is there before everything, then each write.
    var clusters: [Int64: (began: Int, firstEnd: Int, lastBeginning: Int, isRead: Bool)] = [0: (0, 0, 0, false)]
    for write in operations where write.action == .write && write.outcome != .refused {
      clusters[write.value] = (write.began, write.ended, write.began, false)
    }
    for read in operations where read.outcome == .done {
      guard case .read(let level) = read.action, levels.contains(level) else { continue }
      guard var cluster = clusters[read.value], cluster.began < read.ended else {
        fault = "client \(read.client) read \(read.value) before anybody wrote it"
        return
      }
      cluster.firstEnd = min(cluster.firstEnd, read.ended)
      cluster.lastBeginning = max(cluster.lastBeginning, read.began)
      cluster.isRead = true
      clusters[read.value] = cluster
    }
    for (value, cluster) in clusters {
      // A write without an answer that nobody has seen need not have happened.
      if cluster.firstEnd == .max { continue }
      if cluster.firstEnd < cluster.lastBeginning {
        forward.append(Zone(value: value, low: cluster.firstEnd, high: cluster.lastBeginning))
      } else if value != 0 {
        backward.append(Zone(value: value, low: cluster.lastBeginning, high: cluster.firstEnd))
      }
    }
    forward.sort { $0.low < $1.low }
    backward.sort { $0.low < $1.low }
    fault = overlap() ?? inclusion()
  }

  private func overlap() -> String? {
    for (one, next) in zip(forward, forward.dropFirst()) where next.low < one.high {
      return "\(one.value) was read after \(next.value) was there, and \(next.value) after that"
    }
    return nil
  }

  private func inclusion() -> String? {
    var place = 0
    for zone in backward {
      while place < forward.count, forward[place].high < zone.low { place += 1 }
      guard place < forward.count else { return nil }
      let around = forward[place]
      if around.low < zone.low, zone.high < around.high {
        return "\(around.value) was read after \(zone.value) had taken its place"
      }
    }
    return nil
  }
}
