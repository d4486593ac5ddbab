// What a simulation adds for sealed orders: sealing clients, faults that are aimed at a close, and the checkers. `Simulation`
// calls it at a few points, and only if `SimulationOptions.sealing` is set.

import Clearing
import CommitteeKey
import Consensus
import Execution
import Ledger
import Primitives
package import Replica
import SealQueue
import Sodium
import Threshold

package final class SealedRun {
  private let options: SealingOptions
  private var random: SeededRandom
  package let envelopes: EnvelopeMaker
  let coalition: Coalition
  package let chain: EnvelopeChecker
  private let secrecy: SecrecyChecker
  /// Made with the first commit, when the genesis state exists.
  private(set) var barrier: BarrierChecker?
  package var operators: SealingOperators = SealingOperators()
  /// A script's turn when a closing block has become final at a host, before anything that follows from it is written.
  package var onClose: ((SimulatedHost) -> Void)?
  /// A script's view of each block when it is first final.
  package var onFinal: ((FinalizedBlock) -> Void)?
  private var lastClientID: UInt64 = 0
  /// The envelope that has to be opened before the run may end.
  private var lastProbe: Digest?

  /// Nil for a run without sealed orders.
  init?(_ run: SimulationOptions, identities: Identities, random: SeededRandom) {
    guard let options: SealingOptions = run.sealing else { return nil }
    self.options = options
    self.random = random.stream(Purpose.sealedClients.rawValue)
    envelopes = EnvelopeMaker(random: random.stream(Purpose.envelopes.rawValue))
    coalition = Coalition(byzantine: Set(run.adversaries.map { identities.validators[$0.validator].publicKey }))
    chain = EnvelopeChecker(envelopes)
    secrecy = SecrecyChecker(envelopes, chain, coalition)
  }

  // MARK: Clients

  /// The key that a client of this node would seal to.
  func key(at host: SimulatedHost) -> PublicKey? {
    guard let key: ThresholdKey = host.process?.look(at: { $0.system.finalSealingKeys.active }) else { return nil }
    coalition.learn(key)
    return key.publicKey
  }

  /// The workload's next transaction as an envelope; nil if it stays plain. Some envelopes come with a forgery, and some are
  /// sealed a second time with the same client id, as after a false `sealKeyChanged` receipt.
  func seal(
    _ actions: [Action], mode: TransactionMode, by signer: Signer, at host: SimulatedHost, _ simulation: Simulation
  ) -> [UInt8]? {
    guard actions.allSatisfy(\.isSealable), random.chance(perMille: options.sealedPerMille), let key = key(at: host)
    else { return nil }
    lastClientID += 1
    let lifetime: Instant = (random.below(8) == 0 ? 100 : 5_000) * Duration64.millisecond
    func plain(client: UInt64?) -> Transaction {
      simulation.unsigned(by: signer, actions, mode: mode, client: client, lifetime: lifetime)
    }
    let envelope: MadeEnvelope = envelopes.seal(plain(client: lastClientID), to: key, by: signer)
    if random.chance(perMille: options.forgedPerMille), let forgery: Forgery = random.element(of: Forgery.allCases) {
      // The original is never sent, as if a validator had kept it back.
      return envelopes.forge(forgery, plain(client: nil), to: key, by: signer, copying: envelope).bytes
    }
    if random.below(16) == 0 {
      simulation.submit(envelopes.seal(plain(client: lastClientID), to: key, by: signer).bytes, to: host)
    }
    return envelope.bytes
  }

  // MARK: Checks

  /// A block is final for the first time.
  func sees(_ block: FinalizedBlock, from host: SimulatedHost, _ simulation: Simulation) {
    chain.sees(block.executed.result, Witness(node: host.number, height: block.header.height), simulation)
    onFinal?(block)
  }

  /// The effects of one step, before any of them is performed. The host may be down afterwards.
  func sees(_ effects: [Effect], of host: SimulatedHost, _ simulation: Simulation) {
    for case .keepSecrets(let secrets) in effects { coalition.learn(secrets: secrets, of: host.signer.publicKey) }
    guard host.isHonest else { return }
    if let close: SealLock = host.process?.look(at: { $0.clearing.sealLock }) { barrier?.sees(executed: close) }
    for case .finalized(let block) in effects where block.header.height == chain.lockedAt && host.isUp {
      onClose?(host)
      strike(host, simulation)
    }
    if host.isUp { secrecy.sees(effects, of: host, simulation) }
  }

  func sees(_ commit: LedgerCommit, of host: SimulatedHost, _ simulation: Simulation) {
    if barrier == nil, let genesis: LedgerState = simulation.founding?.state {
      barrier = BarrierChecker(envelopes, genesis: genesis)
    }
    barrier?.sees(commit, of: host, simulation)
  }

  // MARK: Faults

  private func strike(_ host: SimulatedHost, _ simulation: Simulation) {
    guard !simulation.isHealed, host.isUp, random.chance(perMille: options.strikePerMille) else { return }
    simulation.crash(host, for: random.between(10, 3_000) * Duration64.millisecond)
    if random.below(2) == 0 { Self.loseSealingShares(of: host) }
  }

  /// The host must be down. It keeps its shares of the group key.
  package static func loseSealingShares(of host: SimulatedHost) {
    guard let keeper: ShareKeeper = host.secrets.flatMap({ ShareKeeper(contents: $0) }) else { return }
    _ = keeper.committee.wipe { _ in true }
    host.secrets = keeper.contents
  }

  /// Called a few times a second.
  func tick(_ simulation: Simulation) {
    if options.isSwitched, random.below(operators.wantsSealing ? 60 : 20) == 0 { operators.wantsSealing.toggle() }
    if simulation.isEnding { operators.wantsSealing = true }
    operators.tick(simulation)
  }

  // MARK: The end of a run

  /// What a network that is healed for good still owes: a receipt for every envelope, and the opening of a new one.
  func unfinishedWork(_ simulation: Simulation) -> String? {
    guard let host: SimulatedHost = simulation.honest.first(where: { $0.process?.replica.index != nil }) else {
      return "no honest validator is up"
    }
    if let lastProbe {
      guard let receipt: TransactionOutcome = chain.receipts[lastProbe] else { return "an envelope has no receipt" }
      if let opened: Height = receipt.sealed?.openedHeight {
        return opened <= barrier?.height ?? 0 ? nil : "block \(opened) is in no ledger"
      }
    }
    guard let key: PublicKey = key(at: host) else { return "node \(host.number) has no sealing key" }
    let prober: Signer = simulation.identities.prober
    let probe: MadeEnvelope = envelopes.seal(simulation.unsigned(by: prober, [.cancel(.all)]), to: key, by: prober)
    lastProbe = probe.hash
    simulation.submit(probe.bytes, to: host)
    return "no envelope is opened"
  }
}
