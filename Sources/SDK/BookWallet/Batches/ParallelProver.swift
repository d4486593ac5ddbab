// Runs a prover's independent range proofs on several cores.

import Glibc
public import ZeroKnowledge

public enum ParallelProver {
  /// Bounds the prover's threads and memory on a large server.
  public static let coresMax: Int = 32
  public static var cores: Int { min(max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN))), coresMax) }

  /// The batch's proof. At most `cores` range proofs are under way at a time, which bounds the memory.
  public static func prove(
    _ prover: BookProver, cores: Int = ParallelProver.cores, progress: (_ done: Int, _ total: Int) -> Void = { _, _ in }
  ) async -> [UInt8] {
    let total: Int = prover.jobCount
    var proofs: [[UInt8]] = Array(repeating: [], count: total)
    await withTaskGroup(of: (job: Int, proof: [UInt8]).self) { group in
      var waiting: Range<Int>.Iterator = (0..<total).makeIterator()
      for _ in 0..<max(1, cores) {
        if let job: Int = waiting.next() { group.addTask { (job, prover.prove(job: job)) } }
      }
      var done: Int = 0
      for await result in group {
        if let job: Int = waiting.next() { group.addTask { (job, prover.prove(job: job)) } }
        proofs[result.job] = result.proof
        done += 1
        progress(done, total)
      }
    }
    return Array(proofs.joined())
  }
}
