// What clients see, judged from outside: the judge against an exhaustive search, and networks under faults against the judge.

import TestSupport
import Foundation
import Primitives
import Simulator
import Testing

@Suite struct HistoryTests {
  /// `NOVATION_CAMPAIGN=100`: as many times the operations.
  private static let campaign = max(
    1, ProcessInfo.processInfo.environment["NOVATION_CAMPAIGN"].flatMap { Int($0) } ?? 1)

  /// Odd seeds have an observer that is asked as well, even ones a Byzantine validator.
  @Test(arguments: TestVolume.first(2, of: 1...4 as ClosedRange<UInt64>)) func historiesUnderFaultsAreLinearizable(
    seed: UInt64
  ) {
    let operations = 2_500 * Self.campaign
    let report = Simulation(.histories(seed: seed, operations: operations)).run()
    #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)\n\(report.options)")
    #expect(report.history.answered >= operations && report.healings > 0 && !report.faults.isEmpty)
    // The judge bites: what nodes show of themselves is older than what others were told, and taken for more than it is.
    let fault = report.history.nonlinearizable([.linearizable, .local])
    #expect(fault?.contains("was read after") == true, "no local read was stale")
  }

  @Test func aRunIsAFunctionOfItsSeed() {
    let runs = (0..<2).map { _ in Simulation(.histories(seed: 5, operations: 300)).run() }
    #expect(runs[0].traceHash == runs[1].traceHash)
    #expect(runs[0].history.knossos.map { $0.text } == runs[1].history.knossos.map { $0.text })
  }

  // MARK: The judge

  /// Wing and Gong's search: some order of what is left explains every read.
  private static func explains(_ rest: [History.Operation], from value: Int64) -> Bool {
    let needed = rest.filter { $0.outcome == .done }
    guard let firstEnd = needed.map(\.ended).min() else { return true }
    for (place, operation) in rest.enumerated() where operation.began < firstEnd {
      if operation.action != .write, operation.value != value { continue }
      var others = rest
      others.remove(at: place)
      if explains(others, from: operation.action == .write ? operation.value : value) { return true }
    }
    return false
  }

  /// Three clients at one register, whose answers are drawn from what was ever written.
  private static func chance(_ random: inout SeededRandom) -> History {
    var history = History()
    var open: [Int?] = [nil, nil, nil]
    var written: Int64 = 0
    for _ in 0..<12 {
      let client = Int(random.below(3))
      guard let number = open[client] else {
        let isWrite = random.below(2) == 0
        if isWrite { written += 1 }
        open[client] = history.begin(
          isWrite ? .write : .read(.linearizable), by: client, on: 0, value: isWrite ? written : 0)
        continue
      }
      open[client] = nil
      if history.operations[number].action != .write {
        history.read(number, max(0, written - Int64(random.below(3))), height: 1)
      } else if random.below(8) != 0 {
        history.wrote(number, height: 1)
      }
    }
    return history
  }

  @Test func theJudgeAgreesWithAnExhaustiveSearch() {
    var random = SeededRandom(seed: 1)
    var verdicts = [true: 0, false: 0]
    for _ in 0..<TestVolume.choose(quick: 2_000, full: 10_000) {
      let history = Self.chance(&random)
      let isLinearizable = Self.explains(
        history.operations.filter { $0.action == .write || $0.outcome == .done }, from: 0)
      #expect((history.nonlinearizable() == nil) == isLinearizable, "\(history.knossos)")
      verdicts[isLinearizable, default: 0] += 1
    }
    #expect(verdicts.values.allSatisfy { $0 > TestVolume.choose(quick: 100, full: 1_000) }, "\(verdicts)")
  }

  /// One client that writes 1 and 2, and one that is answered `value` at `height` afterwards.
  private func afterTwoWrites(
    _ level: History.Consistency, _ value: Int64, height: Height, knowing: Height = 0
  ) -> History {
    var history = History()
    for (value, height) in [(1, 5), (2, 7)] as [(Int64, Height)] {
      history.wrote(history.begin(.write, by: 0, on: 0, value: value), height: height)
    }
    history.read(history.begin(.read(level), by: 1, on: 0, knowing: knowing), value, height: height)
    return history
  }

  @Test func eachLevelPromisesWhatItSays() {
    // An old state is an answer where nobody asked for more, if it is one that was there.
    #expect(afterTwoWrites(.local, 1, height: 6).brokenPromise == nil)
    #expect(afterTwoWrites(.local, 1, height: 7).brokenPromise != nil)
    #expect(afterTwoWrites(.local, 0, height: 4).brokenPromise == nil)
    #expect(afterTwoWrites(.causal, 1, height: 6, knowing: 6).brokenPromise == nil)
    #expect(afterTwoWrites(.causal, 1, height: 6, knowing: 7).brokenPromise != nil)
    #expect(afterTwoWrites(.linearizable, 1, height: 6).nonlinearizable() != nil)
    #expect(afterTwoWrites(.linearizable, 2, height: 7).nonlinearizable() == nil)
    #expect(afterTwoWrites(.speculative, 1, height: 8).brokenPromise == nil)
    #expect(afterTwoWrites(.speculative, 3, height: 8).brokenPromise != nil)
  }

  /// Two nodes that show two values at one height, and one that comes back.
  @Test func allNodesShowOneChain() {
    func shown(_ reads: [(Int64, Height)]) -> String? {
      var history = History()
      // Nobody was told of these writes.
      for value in [1, 2] as [Int64] { _ = history.begin(.write, by: Int(value), on: 0, value: value) }
      for (value, height) in reads {
        history.read(history.begin(.read(.local), by: 0, on: 0), value, height: height)
      }
      return history.brokenPromise
    }
    #expect(shown([(1, 4), (2, 5), (1, 4)]) == nil)
    #expect(shown([(1, 4), (2, 4)]) != nil)
    #expect(shown([(1, 4), (2, 5), (1, 6)]) != nil)
  }

  @Test func knossosReadsIt() {
    var history = History()
    let lost = history.begin(.write, by: 0, on: 3, value: 1)
    let unseen = history.begin(.write, by: 1, on: 3, value: 2)
    let read = history.begin(.read(.linearizable), by: 2, on: 3)
    history.read(read, 1, height: 1)
    history.refused(history.begin(.write, by: 0, on: 3, value: 3))
    #expect(lost == 0 && unseen == 1)
    let files = history.knossos
    #expect(files.map { $0.register } == [3])
    #expect(
      files[0].text == """
        {:process 0, :type :invoke, :f :write, :value 0}
        {:process 0, :type :ok, :f :write, :value 0}
        {:process 1, :type :invoke, :f :write, :value 1}
        {:process 3, :type :invoke, :f :read, :value nil}
        {:process 3, :type :ok, :f :read, :value 1}
        {:process 4, :type :invoke, :f :write, :value 3}
        {:process 4, :type :fail, :f :write, :value 3}

        """)
  }
}
