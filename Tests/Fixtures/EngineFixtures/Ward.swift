import Audits
import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

/// A committee whose blocks say who ordered them.
final class Ward {
  let chamber: Chamber
  /// Blocks of an epoch.
  let epoch: Height = 40
  var market: Market { chamber.market }
  var house: ClearingHouse { market.house }
  var keys: [PublicKey] { chamber.keys }
  var view: UInt64 = 0
  /// The blocks that a resharing takes.
  let handover: Height = 4
  /// The keys that take no part in a resharing. One that brings them in or keeps them fails.
  var absent: [PublicKey] = []

  init(_ count: Int = 4, declared: [OperatorData] = []) {
    chamber = Chamber(count, declared: declared)
  }

  /// One block; the leaders of views rotate, and those in `down` neither lead nor speak. `report`: who finds whom late.
  func block(
    down: Set<Int> = [], mute: Set<Int> = [], _ transactions: [Transaction] = [], release: Bool = true
  ) {
    let n = house.validators.count
    var skipped: [ValidatorIndex] = []
    view += 1
    while down.contains(Int(view % UInt64(n))) {
      skipped.append(ValidatorIndex(view % UInt64(n)))
      view += 1
    }
    let height = market.height + 1
    let spoke = (0..<n).filter { !down.contains($0) && !mute.contains($0) }.map { ValidatorIndex($0) }
    let conduct = BlockConduct(
      leader: ValidatorIndex(view % UInt64(n)), skipped: skipped, spoke: spoke, endsEpoch: (height + 1) % epoch == 0)
    apply(conduct, transactions, release: release)
  }

  func apply(_ conduct: BlockConduct?, _ transactions: [Transaction] = [], release: Bool = true) {
    market.height += 1
    let steps = stepsOfHandover()
    market.time += 10 * Duration64.millisecond
    market.house.apply(
      BlockInput(
        height: market.height, timestamp: market.time, transactions: transactions.map { market.input($0) },
        membership: steps, conduct: conduct), into: &market.result)
    let violations = market.house.checkInvariants()
    #expect(violations.isEmpty, "\(violations)")
    #expect(house.validators.count >= 4)
    if release { market.house.releaseBlock() }
  }

  private var scheduled: [ChangeRecord] { house.changes.map(\.record).filter { $0.scheduledAt != nil } }

  /// Those among `absent` that the resharing under way waits for.
  private var awaitedInVain: [PublicKey] {
    var successors = house.validators
    for record in scheduled { _ = successors.take(record.change) }
    return successors.map(\.key).filter(absent.contains)
  }

  /// CHANGE-2: one change at a time begins at once, and ends a few blocks later.
  private func stepsOfHandover() -> [MembershipStep] {
    if let since = scheduled.first?.scheduledAt {
      guard market.height >= since + handover else { return [] }
      let missed = awaitedInVain
      guard !missed.isEmpty else { return [.adopt] }
      return [missed.allSatisfy(keys.contains) ? .retry(absent: missed) : .failAttempt(.absent(missed))]
    }
    guard let next = house.validatorsAfterNextChange else { return [] }
    return next.map(\.key) == keys ? [.scheduleNext, .adopt] : [.scheduleNext]
  }

  /// The blocks in which the change whose turn it is begins and ends.
  func attempt(down: Set<Int> = []) { for _ in 0...handover { block(down: down) } }

  /// To the last block of the epoch; `reporters` say in the middle that everybody in `late` is.
  func epoch(down: Set<Int> = [], mute: Set<Int> = [], reporters: [Int] = [], late: [Int] = []) {
    repeat {
      var words: [Transaction] = []
      if market.height % epoch == epoch / 2 {
        words = reporters.map { word(of: $0, on: late.filter { [reporter = $0] in $0 != reporter }) }
      }
      block(down: down, mute: mute, words)
    } while !isEnd
  }

  /// The next block begins an epoch.
  var isEnd: Bool { (market.height + 1) % epoch == 0 }
  func align() { while !isEnd { block() } }
  /// All that stand, also those that do not count.
  func shown(_ place: Int) -> HealthFaults { house.health(of: keys[place])?.faults ?? [] }

  func word(of place: Int, on late: [Int], committee: Epoch? = nil) -> Transaction {
    let report = LatenessReport(
      committee: committee ?? house.committeeNumber, late: late.sorted().map { ValidatorIndex($0) })
    return market.transaction(keys[place], [.report(report)])
  }

  func act(_ signer: PublicKey, _ action: Action, down: Set<Int> = []) -> RejectionCode? {
    block(down: down, [market.transaction(signer, [action])])
    let outcome = market.result.outcomes[0]
    return outcome.rejection ?? outcome.errors.first?.code
  }

  func nominate(_ number: UInt64, declaring data: OperatorData = OperatorData(), by places: [Int]) {
    var candidate = Chamber.new(number)
    candidate.data = data
    for place in places { #expect(act(keys[place], .standby(.nominate(candidate))) == nil) }
  }

  /// Nominated by a quorum, and ready.
  func standBy(_ number: UInt64, declaring data: OperatorData = OperatorData()) {
    let n = keys.count
    nominate(number, declaring: data, by: Array(0..<((n + (n - 1) / 3) / 2 + 1)))
    #expect(act(key(number), .standby(.rejoin)) == nil)
  }

  func standby(_ key: PublicKey) -> StandbyRecord? { house.standbys.first { $0.validator.key == key } }
  func faults(_ place: Int) -> HealthFaults { house.faults(of: keys[place]) }
}
