// How the queue of batches becomes the background judge's jobs.

import Books
import Node
import Primitives
import Testing

@Suite struct BatchAgendaTests {
  private final class Follower {
    let cases: [BatchCase]
    var agenda = BatchAgenda()
    var loaded: [UInt8] = []

    init() throws { cases = try (0..<3).map(JudgedBatches.invalid) }

    /// The books of the jobs; nil if nothing changed.
    func follow(_ pending: [PendingBatch]) -> [Int]? {
      let jobs = agenda.follow(pending) {
        loaded.append($0.book)
        return $0.isVoid ? nil : cases[Int($0.book)]
      }
      if let jobs { #expect(jobs.map(\.due) == pending.filter { !$0.isVoid }.map(\.due)) }
      return jobs?.compactMap { job in cases.firstIndex { $0.digest == job.batch.digest } }
    }
  }

  private let queue = (UInt8(0)..<3).map {
    PendingBatch(book: $0, sheet: 1, admitted: 0, due: Int64($0 + 1) * 4 * Duration64.second, parts: 1, digest: .zero)
  }

  @Test func eachBatchIsLoadedOnce() throws {
    let follower = try Follower()
    #expect(follower.follow([]) == nil)
    #expect(follower.follow(queue) == [0, 1, 2])
    #expect(follower.follow(queue) == nil)
    #expect(follower.follow(Array(queue[1...])) == [1, 2])
    #expect(follower.loaded == [0, 1, 2])
  }

  @Test func aVoidedBatchIsDroppedAndARollbackRestoresIt() throws {
    let follower = try Follower()
    var voided = queue
    voided[1].isVoid = true
    #expect(follower.follow(queue) == [0, 1, 2])
    #expect(follower.follow(voided) == [0, 2])
    #expect(follower.follow(queue) == [0, 1, 2])
    #expect(follower.follow([]) == [])
  }
}
