// What a replica counts for status and metrics.

import Clearing
import Execution

extension Replica {
  public struct Counters: Sendable {
    /// Work of the executor, including blocks that were rolled back.
    public struct Executed: Sendable {
      public var blocks: UInt64 = 0
      public var transactions: UInt64 = 0
      public var actions: UInt64 = 0

      mutating func add(_ block: OrderedBlock) {
        blocks &+= 1
        transactions &+= UInt64(block.transactions.count)
        for input in block.transactions { actions &+= UInt64(input.transaction?.actions.count ?? 0) }
      }
    }

    public var executed: Executed = Executed()
    public var transactions: UInt64 = 0
    public var actions: UInt64 = 0
    public var rollbacks: UInt64 = 0
    /// Vote lists on states that were not checked while catching up, for the group had signed them.
    public var voteListsSpared: UInt64 = 0
    public var caughtUpBlocks: UInt64 = 0
    /// Committees that took over while this node ran.
    public var committees: UInt64 = 0
    public var malformedMessages: UInt64 = 0
    /// Reports of misbehaviour that this node has sent (J8).
    public var evidenceReported: UInt64 = 0
    /// Own shares that were repaired, and answers to other validators' repair requests.
    public var sharesRepaired: UInt64 = 0
    public var repairsAnswered: UInt64 = 0
    /// Of observers: messages that they must not send or beyond their allowance, transactions taken and not taken, and
    /// how many were dismissed.
    public var observerMessagesRefused: UInt64 = 0
    public var observerTransactions: UInt64 = 0
    public var observerTransactionsRefused: UInt64 = 0
    public var observersDismissed: UInt64 = 0
  }
}
