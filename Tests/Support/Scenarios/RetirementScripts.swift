// The scripts of `ChangeScenario` that are about the group key (REKEY-4, REKEY-5). Machines 0 to 3 are the first set.

import Clearing
import Execution
import Governance
import Primitives
import Replica
import Simulator
import Sodium
import Threshold
import Wire

struct RetirementScripts {
  private let stage: ChangeStage
  private var simulation: Simulation { stage.simulation }

  init(_ stage: ChangeStage) { self.stage = stage }

  /// An addition reshares, a vote renews the key of the same set, and so does a removal.
  func voteForFreshKey() throws {
    let changes: [(change: ValidatorChange, generation: UInt32)] = [
      (.add(simulation.validator(stage.hosts[4])), 0), (.newGroupKey, 1), (.remove(stage.key(1)), 2),
    ]
    for (change, generation) in changes {
      try stage.expect(try stage.decide(change)[0], [.inForce], seconds: 10)
      try stage.require(stage.generation == generation, "REKEY-4: the change has the expected key", "\(change)")
    }
  }

  /// The leaver is dead and a Byzantine member signs nothing, so only two of the three shares that a certificate needs are left.
  func handOverLostKey() throws {
    stage.losesGroupKey = true
    // The change needs the leaver's approval, since the Byzantine member gives none.
    let proof = HeldProof(of: stage.hosts[4], in: simulation)
    let id = try stage.decide(stage.replacement(of: 3, by: 4))[0]
    try stage.reach("only the newcomer's proof is missing") { proof.isAwaited(at: stage.hosts[0]) }
    simulation.crash(stage.hosts[3])
    proof.release()
    try stage.expect(id, [.inForce])
    try stage.require(stage.generation == 1, "REKEY-5: a lost key does not hold a hand-over up for ever")
  }

  /// Version 6 reshares the key for a replacement. With `isUnderWay`, that hand-over ends only after the upgrade.
  func inheritExposedKey(isUnderWay: Bool) throws {
    let proof = isUnderWay ? HeldProof(of: stage.hosts[4], in: simulation) : nil
    let id = try stage.decide(stage.replacement(of: 3, by: 4))[0]
    if let proof {
      try stage.reach("only the newcomer's proof is missing") { proof.isAwaited(at: stage.hosts[0]) }
    } else {
      try stage.expect(id, [.inForce])
    }
    try stage.decide(.upgrade(Upgrade(version: 7, from: simulation.checker.height + 40)))
    try stage.reach("version 7 is active") { stage.voters.allSatisfy(\.rules.retiresGroupKeys) }
    proof?.release()
    try stage.expect(id, [.inForce])
    try stage.reach("REKEY-4: a key that past validators hold is replaced without a vote", seconds: 10) {
      stage.generation == 1
    }
    try stage.hurry(until: simulation.checker.height + 2 * simulation.options.epochBlocks)
    try stage.require(stage.generation == 1, "REKEY-4: a key that no past validator holds stays")
  }

  // MARK: Copies of old disks

  /// All founders are replaced, and copies of their disks then attack a verifier and the nodes.
  func outliveCopiedDisks() throws {
    guard let copies = RetiredShares(copying: Array(stage.hosts[..<4])) else {
      return try stage.require(false, "the founders have a group key")
    }
    for founder in 0..<4 {
      try stage.expect(try stage.decide(stage.replacement(of: founder, by: founder + 4))[0], [.inForce], seconds: 10)
    }
    try stage.require(!stage.hosts.contains(where: copies.isKept), "REKEY-5: everybody wipes the old shares")
    guard let pin = stage.pin else { return try stage.require(false, "a verifier has pinned the first key") }
    for height in [1, simulation.checker.height, simulation.checker.height + 1_000] {
      try forgeCertificate(at: height, with: copies, against: pin)
      try forgeSuccessions(at: height, with: copies, against: pin)
    }
    // The checker of certificates objects if a node keeps this one.
    let late = PeerMessage.certificate(try copies.certify(.zero, at: 2)).wireBytes
    for host in stage.hosts[5...] { simulation.schedule(.message(from: 0, late), for: host, after: 0) }
    try stage.pass(milliseconds: 100)
  }

  /// A withdrawal is proven by a certificate of a state that has it, so it is enough to forge the certificate.
  private func forgeCertificate(at height: Height, with copies: RetiredShares, against pin: KeyPin) throws {
    let forged = try copies.certify(Digest(words: (1, 2, 3, 4)), at: height)
    try stage.require(forged.verify(chain: pin.chain, groupKey: copies.groupKey), "the copies can sign")
    try stage.require(
      !forged.verify(chain: pin.chain, groupKey: pin.groupKey), "REKEY-4: old shares certify no withdrawal")
  }

  /// The forger tries to lead the verifier to its own key, from the retired key and from the present one, and back to the retired.
  private func forgeSuccessions(at height: Height, with copies: RetiredShares, against pin: KeyPin) throws {
    let own = stage.absentee.key
    let generation = stage.generation + 1
    var victim = pin
    for (oldKey, newKey) in [(copies.groupKey, own), (pin.groupKey, own), (pin.groupKey, copies.groupKey)] {
      let state = FalseSuccession(of: oldKey, by: NextKeyRecord(newKey: newKey, generation: generation))
      let certified = try state.certified { try copies.certify($0, at: height) }
      try? victim.follow(certified)
      let endorsed = copies.endorse(replacing: oldKey, by: newKey, generation: generation)
      try? victim.follow([endorsed], now: pin.time, scheme: simulation.options.signatures)
    }
    try stage.require(victim == pin, "REKEY-6: old disks move no verifier that has followed the true successions")
  }
}
