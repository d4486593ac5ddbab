// What clients asked a network, what they were told, and in which order: all that a judge from outside may know.
//
// The state behind it is a set of registers: each holds the last value written to it, and 0 before the first. No value is
// written twice, so an answer says which write it saw.

public import Primitives

public struct History: Sendable {
  /// How new an answer has to be, as clients ask for it (docs/spec/protocol/consensus.md, 'Read consistency').
  public enum Consistency: String, CaseIterable, Sendable { case linearizable, causal, local, speculative }

  public enum Action: Hashable, Sendable {
    case write
    case read(Consistency)
  }

  public enum Outcome: Sendable {
    /// No answer yet, or none came in time: a write may have happened, or may happen still.
    case unknown
    case done
    /// The write will never happen.
    case refused
  }

  public struct Operation: Sendable {
    /// A client has one operation at a time.
    public let client: Int
    public let register: Int
    public let action: Action
    /// Written or read.
    public fileprivate(set) var value: Int64
    public fileprivate(set) var outcome = Outcome.unknown
    /// Places among all questions and answers of the history; `ended` is `Int.max` without an answer.
    public let began: Int
    public fileprivate(set) var ended = Int.max
    /// Where a write stands in the chain, by its receipt; the last height that a read's answer covers.
    public fileprivate(set) var height: Height = 0
    public fileprivate(set) var index: UInt32 = 0
    /// The highest height that the client had been told of before.
    public let known: Height
  }

  public private(set) var operations: [Operation] = []
  /// Writes and linearizable reads that were answered.
  public private(set) var answered = 0
  private var clock = 0

  public init() {}

  /// The number of the operation. `value` is what is written.
  public mutating func begin(
    _ action: Action, by client: Int, on register: Int, value: Int64 = 0, knowing known: Height = 0
  ) -> Int {
    clock += 1
    operations.append(
      Operation(client: client, register: register, action: action, value: value, began: clock, known: known))
    return operations.count - 1
  }

  public mutating func wrote(_ number: Int, height: Height, index: UInt32 = 0) { end(number, .done, height, index) }

  public mutating func read(_ number: Int, _ value: Int64, height: Height) {
    operations[number].value = value
    end(number, .done, height, 0)
  }

  public mutating func refused(_ number: Int) { end(number, .refused, 0, 0) }

  private mutating func end(_ number: Int, _ outcome: Outcome, _ height: Height, _ index: UInt32) {
    clock += 1
    operations[number].outcome = outcome
    operations[number].ended = clock
    operations[number].height = height
    operations[number].index = index
    let action = operations[number].action
    if outcome == .done, action == .write || action == .read(.linearizable) { answered += 1 }
  }

  /// Operations by register.
  var registers: [[Operation]] {
    var found = [[Operation]](repeating: [], count: (operations.lazy.map(\.register).max() ?? -1) + 1)
    for operation in operations { found[operation.register].append(operation) }
    return found
  }
}
