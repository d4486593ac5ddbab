// Cuts: proposing one, judging one, and turning one into batches (D4, D6, D7).

public import Primitives

extension Lanes {
  /// Whether a batch of any lane is held.
  public func holds(_ hash: Digest) -> Bool { lanes.contains { $0.chain.contains(hash) } }

  // MARK: - Proposing (D4)

  /// What this node would propose on a block whose cut is `parent`: equal to it if there is nothing to order.
  public func cut(over parent: LaneCut) -> LaneCut {
    var tips: [LaneTip?] = lanes.indices.map { nextTip(of: $0, after: parent.tip(of: ValidatorIndex($0))) }
    if rules.boundsBlockSize { tips = fitting(tips, over: parent) }
    var cut = LaneCut()
    for lane in lanes.indices {
      if let tip = tips[lane] {
        cut.append(tip)
      } else if let before = parent.tip(of: ValidatorIndex(lane)) {
        cut.append(LaneTip(point: before.point))
      }
    }
    return cut
  }

  /// BOUND-1: as much of the wanted tips, by lane, as one block holds. Lanes that have waited longest come first. Optimistic
  /// tips go before proven ones, which a faulty lane can make costly, and leave room for one of those.
  private func fitting(_ wanted: [LaneTip?], over parent: LaneCut) -> [LaneTip?] {
    let queue: [LaneTip] = wanted.compactMap { $0 }.sorted {
      (lanes[Int($0.lane)].lastAdvanced, $0.lane) < (lanes[Int($1.lane)].lastAdvanced, $1.lane)
    }
    let reserved: BlockLoad = queue.contains { $0.proof != nil } ? .proven(batches: BlockLoad.provenBatchesMax) : .zero
    var tips: [LaneTip?] = Array(repeating: nil, count: wanted.count)
    var load: BlockLoad = .zero
    func addOptimistic(upTo end: LanePoint, leaving reserved: BlockLoad) {
      let after: UInt64 = parent.sequence(of: end.lane)
      guard case .complete(let path) = lanes[Int(end.lane)].chain.walk(to: end, after: after) else { return }
      for held in path {
        guard (load + .held(held) + reserved).fits else { return }
        load = load + .held(held)
        tips[Int(end.lane)] = LaneTip(point: LanePoint(lane: end.lane, sequence: held.batch.sequence, hash: held.hash))
      }
    }
    for tip in queue where tip.proof == nil { addOptimistic(upTo: tip.point, leaving: reserved) }
    for tip in queue where tip.proof != nil {
      let next: BlockLoad = load + .proven(batches: tip.sequence - parent.sequence(of: tip.lane))
      if next.fits {
        (load, tips[Int(tip.lane)]) = (next, tip)
      } else if let end = optimisticTip(of: Int(tip.lane), after: parent.tip(of: tip.lane)) {
        addOptimistic(upTo: end, leaving: .zero)
      }
    }
    return tips
  }

  /// Whether `cut(over:)` would name anything new.
  public func hasWork(beyond cut: LaneCut) -> Bool {
    lanes.indices.contains { lane in
      // Asked in every step, and mostly there is nothing.
      let ordered = cut.sequence(of: ValidatorIndex(lane))
      guard lanes[lane].chain.tip.sequence > ordered || lanes[lane].proof?.point.sequence ?? 0 > ordered else {
        return false
      }
      let before = cut.tip(of: ValidatorIndex(lane))
      return firstOptimistic(of: lane, after: before) != nil || nextTip(of: lane, after: before) != nil
    }
  }

  /// Whether this node was told that everything up to `cut` is ordered.
  public func isOrdered(_ cut: LaneCut) -> Bool {
    lanes.indices.allSatisfy { cut.sequence(of: ValidatorIndex($0)) <= lanes[$0].ordered }
  }

  /// How many lanes hold batches beyond `cut`. Nil if one of these batches fails `test`, is not held, or is one of many.
  public func countLanes(beyond cut: LaneCut, holdingOnly test: (LaneBatch) -> Bool) -> Int? {
    var count: Int = 0
    for lane in lanes.indices {
      let ordered: UInt64 = cut.sequence(of: ValidatorIndex(lane))
      let held: UInt64 = max(ordered, lanes[lane].chain.tip.sequence)
      guard lanes[lane].proof?.point.sequence ?? 0 <= held, held - ordered <= 4 else { return nil }
      for before in ordered..<held {
        guard let point = lanes[lane].chain.point(at: before + 1), let next = lanes[lane].chain[point.hash],
          test(next.batch)
        else { return nil }
      }
      if held > ordered { count += 1 }
    }
    return count
  }

  /// How many lanes hold a batch beyond `cut` that passes `test`.
  public func countLanes(beyond cut: LaneCut, holdingAny test: (LaneBatch) -> Bool) -> Int {
    lanes.indices.count { lane in
      let ordered = cut.sequence(of: ValidatorIndex(lane))
      return (ordered..<max(ordered, lanes[lane].chain.tip.sequence)).contains { before in
        lanes[lane].chain.point(at: before + 1).flatMap { lanes[lane].chain[$0.hash] }.map { test($0.batch) } ?? false
      }
    }
  }

  /// The lane's tip for a cut, or nil if it cannot advance.
  private func nextTip(of lane: Int, after before: LaneTip?) -> LaneTip? {
    let sequence = before?.sequence ?? 0
    let optimistic = optimisticTip(of: lane, after: before)
    let reach: UInt64 = rules.boundsBlockSize ? BlockLoad.provenBatchesMax : LaneLimits.batchesPerCut
    guard let proof = lanes[lane].proof, proof.point.sequence > max(sequence, optimistic?.sequence ?? 0),
      proof.point.sequence - sequence <= reach,
      // A held tip that is further than this lane's share of the cut can wait.
      optimistic == nil || !lanes[lane].chain.isMain(proof.point)
    else { return optimistic.map { LaneTip(point: $0) } }
    return LaneTip(point: proof.point, proof: proof)
  }

  /// The batch that follows in the lane, where it can be ordered without a proof.
  private func firstOptimistic(of lane: Int, after before: LaneTip?) -> LanePoint? {
    guard isInGoodStanding(ValidatorIndex(lane)) else { return nil }
    let start = before?.point ?? LanePoint(lane: ValidatorIndex(lane), sequence: 0, hash: .zero)
    // On another branch than the parent's, only a proof helps.
    return lanes[lane].chain.isMain(start) ? lanes[lane].chain.point(at: start.sequence + 1) : nil
  }

  private func optimisticTip(of lane: Int, after before: LaneTip?) -> LanePoint? {
    guard let first = firstOptimistic(of: lane, after: before) else { return nil }
    let chain = lanes[lane].chain
    let furthest = min(chain.tip.sequence, first.sequence - 1 + LaneLimits.batchesPerCut)
    let share = settings.cutBytes / lanes.count
    var bytes = 0
    var best: LanePoint?
    for sequence in first.sequence...furthest {
      guard let point = chain.point(at: sequence), let held = chain[point.hash] else { break }
      bytes += held.bytes
      if best != nil && bytes > share { break }
      best = point
    }
    return best
  }

  // MARK: - Judging (D4, D7)

  /// What a voter may say of `cut`, proposed in `view` by `leader` on a block whose cut is `parent`. Omission is told only
  /// in the view that was entered last. Verifies proofs not seen before, each once.
  public mutating func verdict(
    _ cut: LaneCut, over parent: LaneCut, view: View, leader: ValidatorIndex
  ) -> LaneVerdict {
    if let fault = fault(of: cut, over: parent) { return .invalid(fault) }
    var missing: [MissingBatch] = []
    var load: BlockLoad = .zero
    for tip in cut.tips {
      let after = parent.sequence(of: tip.lane)
      guard tip.proof == nil else {
        load = load + .proven(batches: tip.sequence - after)
        continue
      }
      switch lanes[Int(tip.lane)].chain.walk(to: tip.point, after: after) {
      case .complete(let path): load = path.reduce(load) { $0 + .held($1) }
      case .missing(let point): missing.append(MissingBatch(point: point, after: after))
      case .broken: return .invalid(.badChain(tip.lane))
      }
    }
    // BOUND-1: missing batches can only add to the load.
    if rules.boundsBlockSize, !load.fits, !Mutant.has(.blockSizeUnchecked) { return .invalid(.tooLarge) }
    if !missing.isEmpty { return .missing(missing) }
    if rules.boundsBlockSize, load.isCrowded { return .available }
    if let lane = omission(in: cut, over: parent, view: view, leader: leader) { return .omission(lane) }
    return .available
  }

  /// What is wrong with a cut for everybody.
  private mutating func fault(of cut: LaneCut, over parent: LaneCut) -> LaneCutFault? {
    for before in parent.tips where cut.sequence(of: before.lane) < before.sequence {
      return .behindParent(before.lane)
    }
    for tip in cut.tips {
      guard Int(tip.lane) < lanes.count else { return .unknownLane(tip.lane) }
      let before = parent.tip(of: tip.lane)
      if let before, before.sequence == tip.sequence {
        if before.hash != tip.hash { return .behindParent(tip.lane) }
        if tip.proof != nil { return .idleProof(tip.lane) }
        continue
      }
      let advance = tip.sequence - (before?.sequence ?? 0)
      guard tip.sequence > 0, advance <= LaneLimits.batchesPerCut else { return .tooFar(tip.lane) }
      if let proof = tip.proof, proof.point != tip.point || !isGood(proof) { return .badProof(tip.lane) }
    }
    return nil
  }

  private func omission(in cut: LaneCut, over parent: LaneCut, view: View, leader: ValidatorIndex) -> ValidatorIndex? {
    guard view == self.view, leader != index else { return nil }
    for lane in lanes.indices where !lanes[lane].isForked {
      let sequence: UInt64 = cut.sequence(of: ValidatorIndex(lane))
      // BOUND-1: a leader that gives each lane a share of the block may stop short of a proof.
      if rules.boundsBlockSize, sequence > parent.sequence(of: ValidatorIndex(lane)) { continue }
      if lanes[lane].omissionFloor > sequence { return ValidatorIndex(lane) }
    }
    return nil
  }

  // MARK: - Executing (D6)

  /// What a block orders: lanes from (view mod n) on, in each the batches after the parent's tip, ascending. Nil if one is
  /// missing (see `missing(after:upTo:)`).
  public func batches(after parent: LaneCut, upTo cut: LaneCut, view: View) -> [HeldBatch]? {
    var batches: [HeldBatch] = []
    let n = lanes.count
    let first = Mutant.has(.lanesOrderedByHolder) ? Int(index ?? 0) : Int(view % UInt64(n))
    for offset in 0..<n {
      let lane = ValidatorIndex((first + offset) % n)
      guard let tip = cut.tip(of: lane), tip.sequence > parent.sequence(of: lane) else { continue }
      guard case .complete(let path) = lanes[Int(lane)].chain.walk(to: tip.point, after: parent.sequence(of: lane))
      else { return nil }
      batches.append(contentsOf: path)
    }
    return batches
  }

  /// What `batches(after:upTo:view:)` lacks: at most one batch of each lane, the rest shows when it came.
  public func missing(after parent: LaneCut, upTo cut: LaneCut) -> [MissingBatch] {
    var missing: [MissingBatch] = []
    for tip in cut.tips where Int(tip.lane) < lanes.count {
      let after = parent.sequence(of: tip.lane)
      guard tip.sequence > after else { continue }
      if case .missing(let point) = lanes[Int(tip.lane)].chain.walk(to: tip.point, after: after) {
        missing.append(MissingBatch(point: point, after: after))
      }
    }
    return missing
  }

  // MARK: - What is held

  /// The end of the lane's chain that this node holds.
  public func tip(of lane: ValidatorIndex) -> LanePoint? {
    guard Int(lane) < lanes.count else { return nil }
    let tip = lanes[Int(lane)].chain.tip
    return tip.sequence > 0 ? tip : nil
  }

  public func batch(lane: ValidatorIndex, hash: Digest) -> LaneBatch? {
    Int(lane) < lanes.count ? lanes[Int(lane)].chain[hash]?.batch : nil
  }
}
