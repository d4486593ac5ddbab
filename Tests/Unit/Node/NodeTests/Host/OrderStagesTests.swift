// How the time of a transaction is divided into stages.

import Node
import Primitives
import Replica
import Testing

@Suite struct OrderStagesTests {
  private func durations(_ stages: OrderStages, ticket: UInt64, checked: Instant = 10) -> [Int64] {
    var found: [Int64] = []
    stages.measure(ticket: ticket, arrived: 0, checked: checked, final: 900, answered: 1000) { stage, nanoseconds in
      #expect(stage == found.count)
      found.append(nanoseconds)
    }
    return found
  }

  @Test func eachTransactionFollowsItsOwnBatch() {
    var stages: OrderStages = OrderStages()
    stages.sealed(1, lastTicket: 2, at: 30)
    stages.sent(1, at: 60)
    stages.advance(to: LaneProgress(proposed: 1), at: 100)
    stages.sealed(2, lastTicket: 5, at: 120)
    stages.advance(to: LaneProgress(proposed: 1, notarized: 1), at: 150)
    stages.sent(2, at: 170)
    stages.sent(1, at: 200)
    stages.advance(to: LaneProgress(proposed: 1, notarized: 1, executed: 1), at: 210)
    #expect(durations(stages, ticket: 2) == [10, 20, 30, 40, 50, 60, 690, 100])
    #expect(durations(stages, ticket: 2).count == OrderStage.allCases.count)
    #expect(durations(stages, ticket: 3) == [], "its batch is not executed")
    stages.advance(to: LaneProgress(proposed: 2, notarized: 2, executed: 2), at: 400)
    #expect(durations(stages, ticket: 3, checked: 110) == [110, 10, 50, 230, 0, 0, 500, 100])
    #expect(durations(stages, ticket: 6) == [], "it is in no batch")
  }

  @Test func anOvertakenStageTakesNoTime() {
    var stages: OrderStages = OrderStages()
    stages.sealed(1, lastTicket: 1, at: 30)
    stages.advance(to: LaneProgress(proposed: 1), at: 30)
    stages.sent(1, at: 300)
    stages.advance(to: LaneProgress(proposed: 1, notarized: 1, executed: 1), at: 500)
    #expect(durations(stages, ticket: 1) == [10, 20, 270, 0, 200, 0, 400, 100])
  }

  @Test func aForgottenBatchLendsItsTransactionsToNoOther() {
    var stages: OrderStages = OrderStages()
    stages.sealed(7, lastTicket: 1, at: 30)
    stages.sealed(8, lastTicket: 2, at: 40)
    stages.advance(to: LaneProgress(executed: 8), at: 500)
    stages.forget(through: 7)
    #expect(durations(stages, ticket: 1) == [])
    #expect(durations(stages, ticket: 2).reduce(0, +) == 1000)
    // A new committee's lane starts again.
    stages.sealed(1, lastTicket: 3, at: 600)
    stages.advance(to: LaneProgress(executed: 1), at: 700)
    #expect(durations(stages, ticket: 2) == [])
    #expect(durations(stages, ticket: 3).reduce(0, +) == 1000)
    stages.forget(through: 1)
    #expect(stages.isEmpty)
  }
}
