// SHARD-1: admission, bonds and places.

import BlockSimulator
import Clearing
import Execution
import Governance
import Interchain
import Ledger
import Primitives
import Shards
import Sodium
import Testing
import Wire

@Suite struct AdmissionTests {
  private func other(_ number: Int, like terms: ShardTerms) -> ShardTerms {
    var other = terms
    (other.name, other.chain) = ("shard-\(number)", digest(number))
    return other
  }

  @Test func aQuorumOfValidatorsAdmitsAShard() {
    let world = World(.founded)
    let (validators, approval) = (world.anchor.validators, ShardAction.approve(terms: world.terms.hash))
    expect(world.send(.register(world.terms), by: world.alice), is: .notAuthorized)
    expect(world.send(approval, by: validators[0]), is: .unknownShard)
    expect(world.send(.register(world.terms), by: validators[0]), is: nil)
    expect(world.send(approval, by: validators[0]), is: .alreadyVoted)
    expect(world.send(approval, by: world.alice), is: .notAuthorized)
    expect(world.send(approval, by: validators[1]), is: nil)
    expect(world.send(.deposit(shard: world.id, amount: 1), by: world.alice), is: .unknownShard)
    expect(world.send(approval, by: validators[2]), is: nil)
    expect(world.record.status, is: .bonding)
    expect(world.registry.directory.shard(named: "east"), is: world.id)
    #expect(world.registry.directory.proposals.isEmpty)
    expect(world.send(approval, by: validators[3]), is: .alreadyDecided)
    var twin = world.terms
    twin.chain = digest(1)
    expect(world.send(.register(twin), by: validators[0]), is: .alreadyExists)
    (twin.chain, twin.name) = (world.id, "west")
    expect(world.send(.register(twin), by: validators[0]), is: .alreadyExists)
    world.audit()
  }

  @Test func `OPERATOR-1 OPERATOR-5: a stolen identity key admits no shard, also on a resumed chain`() {
    let world = World(.founded)
    let (validators, approval) = (world.anchor.validators, ShardAction.approve(terms: world.terms.hash))
    let (stolen, held) = (validators[0], world.alice)
    expect(world.send(.register(world.terms), by: stolen), is: nil)
    expect(world.anchor.send(.proposeChange(.operatorKey(held.publicKey, of: stolen.publicKey)), by: stolen), is: nil)
    world.anchor.restart()
    for validator in validators[1...2] { expect(world.send(approval, by: validator), is: nil) }
    expect(world.send(approval, by: stolen), is: .notAuthorized)
    #expect(world.registry.directory.shard(named: "east") == nil)
    expect(world.send(approval, by: held), is: nil)
    expect(world.record.status, is: .bonding)
    world.anchor.resume()
    expect(world.send(.register(other(1, like: world.terms)), by: stolen), is: .notAuthorized)
    expect(world.send(.register(other(1, like: world.terms)), by: held), is: nil)
  }

  @Test func theApprovalOfAFormerValidatorDoesNotCount() {
    let world = World(.founded)
    world.send(.register(world.terms), byAll: world.anchor.validators.prefix(2))
    let newcomer = world.anchor.replaceValidator(at: 1)
    world.anchor.fund(newcomer.account, 1)
    expect(world.send(.register(world.terms), by: world.anchor.validators[2]), is: nil)
    expect(world.registry.shard(world.id), is: nil)
    expect(world.send(.approve(terms: world.terms.hash), by: newcomer), is: nil)
    #expect(world.registry.shard(world.id) != nil)
  }

  @Test func unsoundTermsAreRefused() {
    let world = World(.founded)
    let spoilers: [(inout ShardTerms) -> Void] = [
      { $0.name = "" }, { $0.name = "East" }, { $0.name = "9" }, { $0.name = "a\u{1b}[2J" }, { $0.committee = [] },
      { $0.committee[1] = $0.committee[0] }, { $0.bond = 0 }, { $0.bond = .max }, { $0.stake = -1 },
      { $0.dailyAllowance = 0 }, { $0.periods.halt = 31 }, { $0.periods.verdict = .max }, { $0.periods.tick = .min },
      { $0.chain = world.anchor.chain },
    ]
    for spoil in spoilers {
      var terms = world.terms
      spoil(&terms)
      #expect(world.send(.register(terms), by: world.anchor.validators[0]) == .badTerms, "\(terms)")
    }
  }

  @Test func shortPeriodsAndSmallBondsAreForTestNetworksOnly() {
    let world = World(.founded, network: "main")
    expect(world.vote(.register(world.terms)), is: .badTerms)
    world.terms.periods = ShardPeriods()
    let spoilers: [(inout ShardTerms) -> Void] = [
      { $0.bond = dollars(999) }, { $0.stake = dollars(999) }, { $0.periods.challenge -= 1 }, { $0.periods.halt -= 1 },
      { $0.periods.verdict -= 1 }, { $0.periods.tick = seconds(9) }, { $0.periods.segment = seconds(20) },
      { $0.periods.tick = seconds(200) },
    ]
    for spoil in spoilers {
      var terms = world.terms
      spoil(&terms)
      #expect(terms.fault(isTestNetwork: false) != nil && terms.fault(isTestNetwork: true) == nil, "\(terms)")
    }
    expect(world.vote(.register(world.terms)), is: nil)
  }

  @Test func oneValidatorCannotCrowdOutTheProposalsOfOthers() {
    let world = World(.founded)
    world.send(.register(world.terms), by: world.anchor.validators[1])
    for number in 0..<12 { world.send(.register(other(number, like: world.terms)), by: world.anchor.validators[0]) }
    expect(world.registry.directory.proposals.map(\.name), is: ["east"] + (4..<12).map { "shard-\($0)" })
    expect(world.registry.proposal(other(3, like: world.terms).hash), is: nil)
  }

  @Test func aShardOpensWhenAQuorumIsBonded() {
    let world = World(.admitted)
    let bond = ShardAction.bond(shard: world.id)
    expect(world.send(bond, byAll: world.committee.prefix(2) + [world.alice]), is: nil)
    expect(world.send(bond, by: world.committee[0]), is: .alreadyExists)
    expect(world.send(.deposit(shard: world.id, amount: 1), by: world.alice), is: .notBonded)
    expect(world.plan(), is: .blocked(.notBonded))
    expect(world.send(.unbond(shard: world.id), by: world.committee[0]), is: nil)
    expect(world.send(bond, by: world.committee[2]), is: nil)
    expect(world.record.status, is: .bonding)
    expect(world.send(bond, by: world.committee[3]), is: nil)
    expect(world.record.status, is: .open)
    expect(world.send(.unbond(shard: world.id), by: world.committee[1]), is: .bondLocked)
    expect(world.send(.unbond(shard: world.id), by: world.alice), is: nil)
    expect(world.send(.unbond(shard: world.id), by: world.alice), is: .notBonded)
    expect(world.anchor.cash(world.alice.account), is: dollars(1_000_000))
    expect(world.anchor.cash(.escrow), is: 3 * World.bond)
    world.audit()
  }

  @Test func aShardThatIsNeverBondedGivesUpItsPlace() throws {
    let world = World(.admitted)
    world.send(.bond(shard: world.id), by: world.committee[0])
    // A day of blocks is too many, so the admission is backdated: `since` follows the terms, status and closure.
    try world.patchRecord(at: world.terms.wireBytes.count + 2, with: world.record.since - ShardLimits.bondingPeriod)
    world.anchor.makeBlock()
    #expect(world.record.status == .finished && world.record.closure == .unbonded)
    #expect(world.registry.directory.active.isEmpty)
    expect(world.send(.bond(shard: world.id), by: world.committee[1]), is: .shardClosed)
    expect(world.send(.unbond(shard: world.id), by: world.committee[0]), is: nil)
    world.audit()
  }

  @Test func theNinthShardWaitsForAPlace() {
    let world = World()
    for number in 1..<8 { expect(world.vote(.register(other(number, like: world.terms))), is: nil) }
    var ninth = other(8, like: world.terms)
    expect(world.vote(.register(ninth)), is: .limitReached)
    world.halt()
    ninth.name = "east"
    expect(world.vote(.register(ninth)), is: nil)
    expect(world.registry.directory.shard(named: "east"), is: ninth.chain)
    expect(world.registry.directory.shard(named: world.id.hex), is: world.id)
    world.audit()
  }
}

extension World {
  /// Overwrites eight bytes of the shard's record on the anchor.
  func patchRecord(at offset: Int, with value: Int64) throws {
    let name = RecordName.shard(id)
    var bytes = try #require(anchor.value(name))
    bytes.replaceSubrange(offset..<offset + 8, with: TotalRecord(value).wireBytes)
    anchor.overwrite([RecordChange(table: name.table, key: name.key, value: bytes)])
  }
}
