// Validators who join, leave, fall silent and misbehave, in a house without trading.
//
//   committee seed=N version=N [to=N]
//
// The run also plays the key schedule, which tells the engine when an approved change begins and how it ends.

import Clearing
import Governance
import Ledger
import Primitives

struct CommitteeRun {
  private let seed: UInt64
  private let versions: ClosedRange<ProtocolVersion>

  init(_ settings: inout RunSettings) throws(RunFault) {
    seed = try settings.seed()
    versions = try settings.versions()
  }

  func play(_ recorder: Recorder) throws(RunFault) {
    var committee = UnrulyCommittee(seed: seed, version: versions.lowerBound)
    let blocks = 240
    for number in 0..<blocks where !recorder.hasDiverged {
      let result = committee.makeBlock(upgradingUpTo: versions.due(at: number, of: blocks))
      recorder.record(result, after: committee.house)
    }
    let version = committee.house.protocolVersion
    guard version == versions.upperBound else { throw RunFault("it ends at version \(version)") }
  }
}

private struct UnrulyCommittee {
  private static let blocksPerEpoch: Height = 12
  /// Seven of them found the network.
  private static let candidates: [Validator] = (0..<16).map { (number: UInt64) in
    let data = OperatorData(operatorName: "operator \(number % 5)", network: "network \(number % 3)", country: "DE")
    return Validator(name: "v\(number)", key: key(100 + number), host: "v\(number)", port: 1, data: data)
  }

  private(set) var house: ClearingHouse
  private var random: SeededRandom
  private var time: Timestamp = 1_767_600_000 * Duration64.second
  private var nonces: UInt64 = 0
  private var inputs: [TransactionInput] = []
  /// It neither leads nor speaks.
  private var silent: PublicKey?

  private static func key(_ number: UInt64) -> PublicKey { PublicKey(words: (0xabcd, 0, 1, number)) }

  init(seed: UInt64, version: ProtocolVersion) {
    random = SeededRandom(seed: seed)
    let founders = Array(Self.candidates.prefix(7))
    let genesis = MarketGenesis(
      network: "test", time: time, underlyings: [UnderlyingTerms(symbol: "BTC")], custodian: Self.key(1),
      listingAuthority: Self.key(2), validators: founders.map(\.key),
      accounts: Self.candidates.map { FundedAccount(account: AccountID($0.key), amount: 1_000_000_000_000) })
    house = ClearingHouse(genesis: genesis, chain: .zero, validators: founders, version: version)
    house.canChangeValidators = true
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
  }

  mutating func makeBlock(upgradingUpTo version: ProtocolVersion) -> BlockResult {
    time += random.below(25) == 0 ? pick([1, 30, 400]) * Duration64.hour : Duration64.second
    let height = house.height + 1
    if height % (3 * Self.blocksPerEpoch) == 1 { silent = pick(house.validators).key }
    if house.protocolVersion < version, house.upgrade == nil {
      decide(.upgrade(Upgrade(version: house.protocolVersion + 1, from: height + 3)))
    } else {
      act()
    }
    let block = BlockInput(
      height: height, timestamp: time, transactions: inputs, membership: membership(), conduct: conduct(at: height),
      detectsOutages: true)
    inputs = []
    var result = BlockResult()
    house.apply(block, into: &result)
    house.releaseBlock()
    return result
  }

  // MARK: What the host tells the engine

  private mutating func membership() -> [MembershipStep] {
    let decided = house.changes.map(\.record).filter { $0.approvedAt != nil && $0.change.isOfCommittee }
    guard !decided.isEmpty, random.below(3) == 0 else { return [] }
    let isPrompt = house.protocolVersion >= 5
    guard decided.contains(where: { $0.scheduledAt != nil }) else { return [isPrompt ? .scheduleNext : .schedule] }
    guard random.below(5) == 0 else { return [.adopt] }
    let absent = decided.compactMap(\.change.newKey)
    return [
      isPrompt ? pick([.failAttempt(.absent(absent)), .failAttempt(.tooFewDealings), .retry(absent: absent)]) : .fail
    ]
  }

  private mutating func conduct(at height: Height) -> BlockConduct {
    let seats = house.validators.indices.map { ValidatorIndex($0) }
    let missing = seats.filter { house.validators[Int($0)].key == silent }
    let present = seats.filter { !missing.contains($0) }
    return BlockConduct(
      leader: pick(present), skipped: missing, spoke: [pick(present), pick(present), pick(present)],
      endsEpoch: height.isMultiple(of: Self.blocksPerEpoch))
  }

  // MARK: What the validators send

  private mutating func act() {
    let member = pick(house.validators)
    let anybody = pick(Self.candidates)
    switch random.below(40) {
    case 0: decide(.add(anybody))
    case 1: decide(.remove(member.key))
    case 2: decide(.address(member.key, host: "moved", port: 2))
    case 3: send(.proposeChange(.remove(pick(house.validators).key)), by: member.key)
    case 4...7: for validator in house.validators { send(.standby(.nominate(anybody)), by: validator.key) }
    case 8...9: send(.standby(.rejoin), by: anybody.key)
    case 10...13: send(.postBond(amount: 1_000_000_000), by: anybody.key)
    case 14...17: send(.releaseBond(amount: 1_000_000), by: anybody.key)
    case 18...21:
      let late = ValidatorIndex(random.below(UInt64(house.validators.count)))
      send(.report(LatenessReport(committee: house.committeeNumber, late: [late])), by: member.key)
    case 22: reportDoubleVote(by: member.key)
    default: break
    }
  }

  /// The offender belongs to the present committee or the one before it.
  private mutating func reportDoubleVote(by reporter: PublicKey) {
    let committee = house.committeeNumber - min(house.committeeNumber, random.below(2))
    guard let keys = house.committeeKeys(committee) else { return }
    let verdict = EvidenceVerdict(
      offender: pick(keys), place: house.height, versions: [house.version(ofCommittee: committee)])
    let report = EvidenceReport(kind: .doubleVote, committee: committee, keys: keys, proof: [1])
    send(.reportEvidence(report), by: reporter, evidence: verdict)
  }

  private mutating func decide(_ change: ValidatorChange) {
    let id = house.statistics.nextChange
    for (seat, validator) in house.validators.enumerated() {
      send(seat == 0 ? .proposeChange(change) : .approveChange(id), by: validator.key)
    }
  }

  private mutating func send(_ action: Action, by signer: PublicKey, evidence: EvidenceVerdict? = nil) {
    nonces += 1
    let transaction = Transaction(
      chain: house.chain, signer: signer, nonce: Nonce.make(time: time, random: nonces), expiry: time, actions: [action]
    )
    inputs.append(
      TransactionInput(
        hash: Digest(words: (nonces, 0, 0, 0)), transaction: transaction, signatureValid: true, evidence: evidence))
  }

  private mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(random.below(UInt64(values.count)))] }
}
