// How the queue of batches is divided into urgent ones and later ones.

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

    /// The books of the urgent and of the later batches; nil if nothing changed.
    func follow(_ pending: [PendingBatch], at now: Timestamp) -> [[Int]]? {
      let hasChanged = agenda.follow(pending, at: now) {
        loaded.append($0.book)
        return $0.isVoid ? nil : cases[Int($0.book)]
      }
      let digests = cases.map(\.digest)
      return hasChanged
        ? [agenda.urgent, agenda.later].map { $0.compactMap { digests.firstIndex(of: $0.digest) } } : nil
    }
  }

  private let queue = (UInt8(0)..<3).map {
    PendingBatch(book: $0, sheet: 1, admitted: 0, due: Int64($0 + 1) * 4 * Duration64.second, parts: 1, digest: .zero)
  }

  @Test func aBatchBecomesUrgentShortlyBeforeItIsDue() throws {
    let follower = try Follower()
    let change = queue[0].due - BatchAgenda.lead
    #expect(follower.follow([], at: 0) == nil)
    #expect(follower.follow(queue, at: 0) == [[], [0, 1, 2]])
    #expect(follower.agenda.nextChange == change)
    #expect(follower.follow(queue, at: change - 1) == nil)
    #expect(follower.follow(queue, at: change) == [[0], [1, 2]])
    #expect(follower.follow(queue, at: change) == nil)
    #expect(follower.follow(Array(queue[1...]), at: queue[0].due) == [[], [1, 2]])
    #expect(follower.loaded == [0, 1, 2])
  }

  @Test func aNodeThatStartsLateFindsItsWork() throws {
    let follower = try Follower()
    #expect(follower.follow(queue, at: queue[1].due) == [[0, 1], [2]])
    #expect(follower.follow(queue, at: .max) == [[0, 1, 2], []])
    #expect(follower.agenda.nextChange == nil)
  }

  @Test func aVoidedBatchIsDroppedAndARollbackRestoresIt() throws {
    let follower = try Follower()
    var voided = queue
    voided[1].isVoid = true
    #expect(follower.follow(queue, at: 0) == [[], [0, 1, 2]])
    #expect(follower.follow(voided, at: 0) == [[], [0, 2]])
    #expect(follower.follow(queue, at: 0) == [[], [0, 1, 2]])
    #expect(follower.follow([], at: 0) == [[], []])
  }
}
