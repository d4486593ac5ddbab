// The changes that operators also propose from version 5 on: replacements of any member, whether it is up, down or Byzantine,
// rotations that move the address, moves alone, and newcomers that never run.

import Governance
import Primitives
import Replica
import Sodium

struct PromptProposals {
  private var random: SeededRandom
  /// Gives each absent newcomer and each new address a name of its own.
  private var serial: UInt64 = 0

  init(random: SeededRandom) { self.random = random.stream(Purpose.promptProposals.rawValue) }

  /// None, one or two changes for one turn of the operators. They need not fit the set or each other.
  mutating func draw(for members: [Validator], _ simulation: Simulation) -> [ValidatorChange] {
    let count = random.element(of: [0, 0, 0, 1, 1, 2]) ?? 0
    return (0..<count).compactMap { _ in drawOne(for: members, simulation) }
  }

  private mutating func drawOne(for members: [Validator], _ simulation: Simulation) -> ValidatorChange? {
    serial += 1
    let dead = members.filter { member in simulation.machines(of: member.key).allSatisfy { !simulation.hosts[$0].isUp }
    }
    guard let member = random.element(of: dead.isEmpty || random.below(2) == 0 ? members : dead),
      var newcomer = drawNewcomer(outside: members, simulation)
    else { return nil }
    switch random.below(8) {
    case 0: return .address(member.key, host: "address \(serial)", port: 1)
    case 1, 2: return .replaceKeyAndAddress(member.key, by: newcomer.key, host: "address \(serial)", port: 1)
    case 3:
      (newcomer.name, newcomer.host) = (member.name, member.host)
      return .replace(member.key, by: newcomer)
    default: return .replace(member.key, by: newcomer)
    }
  }

  private mutating func drawNewcomer(outside members: [Validator], _ simulation: Simulation) -> Validator? {
    if random.chance(perMille: simulation.options.handovers?.absentPerMille ?? 0) {
      let key = Identities.signer(10_000 + serial, simulation.options.signatures).publicKey
      return Validator(name: "absent \(serial)", key: key, host: "absent \(serial)", port: 1)
    }
    let outside = simulation.hosts.filter { host in host.isUp && !members.contains { $0.key == host.signer.publicKey } }
    return random.element(of: outside).map(simulation.validator)
  }
}
