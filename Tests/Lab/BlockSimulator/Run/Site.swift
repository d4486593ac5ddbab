// A network within a run: the transactions on their way to it, and its restarts, rollbacks and halts.

import Clearing
import CommitteeKey
import Consensus
import Execution
import Primitives
import SealQueue
import Sodium
import Wire

final class Site {
  /// What an adversary tries, and the rule that must refuse it.
  struct Attack {
    let rule: String
    let name: String

    init(_ rule: String, _ name: String) { (self.rule, self.name) = (rule, name) }
  }

  private struct Letter {
    let due: Int
    let action: Action
    let signer: Signer
    var account: AccountID?
    var attack: Attack?
    var isSealed: Bool = false
  }

  let network: SimulatedNetwork
  let books: Books
  /// Counted here from the headers of the blocks that did not wait, since the run began.
  private(set) var runningTime: Timestamp = 0
  /// By transaction hash.
  private(set) var requests: [Digest: (request: PortRequest, signer: PublicKey)] = [:]
  var haltedUntil: Int = 0

  private let run: Run
  private var mail: [Letter] = []
  /// By the hash of a transaction that has no outcome yet.
  private var attacks: [Digest: Attack] = [:]
  /// For so many more steps, the locked batch gets too few shares.
  private var waitingSteps: Int = 0
  private var seenHeight: Height

  init(_ network: SimulatedNetwork, run: Run) {
    self.network = network
    self.run = run
    books = Books(network)
    seenHeight = network.height
  }

  var isHalted: Bool { run.step < haltedUntil }

  /// Whether the next block may wait, or execute transactions that were held.
  var isWaiting: Bool { network.isLocked && (waitingSteps > 0 || network.lastBlock.isWaiting) }

  /// Version 2 breaks the promises. Unless that is what the run is to show, they count from the upgrade on.
  var keepsPromises: Bool { run.options.version != nil || network.executor.nextProtocolVersion >= 3 }

  /// GAP-3
  private var isBeyondAllowance: Bool { network.house.gapExposures().contains { max($0.fall, $0.rise) > $0.allowance } }

  /// Shows `witness` every final block as soon as it is made, with the state before it.
  func watch(_ witness: @escaping (SimulatedBlock, _ before: BlockExecutor) -> Void) {
    let earlier = network.witness
    network.witness = {
      earlier?($0, $1)
      witness($0, $1)
    }
  }

  // Everybody has the same key on every network.
  var users: [Signer] { Array(network.traders[0..<5]) }
  var sponsors: [Signer] { Array(network.traders[5..<7]) }
  var stranger: Signer { network.traders[7] }
  var watcher: Signer { network.traders[8] }
  var backstop: Signer { network.traders[9] }

  /// Whether the account holds something whose price the house cannot use now.
  func lacksPrices(_ signer: Signer) -> Bool {
    let market = network.market
    return (market.instruments + [market.nearPut, market.otherFuture]).contains {
      network.lots(signer.account, $0) != 0 && (try? network.house.prices(of: [$0]))?.isFresh != true
    }
  }

  // MARK: Sending

  func send(
    _ action: Action, by signer: Signer, account: AccountID? = nil, after steps: Int = 0, as attack: Attack? = nil
  ) {
    mail.append(Letter(due: run.step + steps, action: action, signer: signer, account: account, attack: attack))
  }

  func send(_ request: PortRequest, by signer: Signer, as attack: Attack? = nil) {
    send(.port(request), by: signer, as: attack)
  }

  /// As a relayer's message travels: it may be lost, overtaken, or arrive again much later.
  func relay(_ request: PortRequest, by signer: Signer) {
    if run.sometimes(10) { return run.count(.messagesLost) }
    let delay: Int = run.sometimes(15) ? run.dice.number(in: 1...4) : 0
    if delay > 0 { run.count(.messagesDelayed) }
    send(.port(request), by: signer, after: delay)
    guard run.sometimes(15) else { return }
    run.count(.messagesRepeated)
    send(.port(request), by: signer, after: run.dice.number(in: 0...8))
  }

  /// Two users meet at the mark, the buyer mostly with a sealed order if the network has a key for them.
  func trade(_ instrument: InstrumentID, lots: Quantity, buyer: Signer, seller: Signer) {
    guard let price = network.mark(instrument) else { return }
    let isSealed = sealingKey != nil && run.dice.chance(70)
    let offer = PlaceOrder(instrument: instrument, side: .sell, quantity: lots, price: price)
    let bid = PlaceOrder(instrument: instrument, side: .buy, quantity: lots, price: price, timeInForce: .ioc)
    send(.place(offer), by: seller)
    mail.append(Letter(due: run.step, action: .place(bid), signer: buyer, isSealed: isSealed))
  }

  private var sealingKey: PublicKey? { network.executor.system.sealingKeys.active?.publicKey }

  @discardableResult private func submit(_ letter: Letter) -> Digest {
    var sent = network.transaction([letter.action], by: letter.signer, account: letter.account)
    if letter.isSealed, let key = sealingKey,
      let envelope = try? sent.sealed(to: key, seed: SecretBytes(copying: network.root.bytes))
    {
      sent = envelope
      sent.signature = letter.signer.sign(sent.signingBytes)
    }
    return network.submit(bytes: sent.wireBytes)
  }

  // MARK: Blocks

  /// Makes this step's block, unless the network is halted.
  func advance() {
    if !isHalted, run.sometimes(2) {
      haltedUntil = run.step + run.dice.number(in: 1...4)
      run.count(.halts)
    }
    guard !isHalted else { return }
    var due: [Letter] = mail.filter { $0.due <= run.step }
    mail.removeAll { $0.due <= run.step }
    if run.sometimes(2) { restart() }
    let bundles = waitingSteps > 0 && !run.isCalm ? waitingSteps % 2 : .max
    if run.sometimes(3) {
      rollBack {
        for letter in due { submit(letter) }
        network.makeBlock(bundles: bundles)
      }
      due.removeAll { _ in run.dice.chance(30) }
    }
    for letter in due {
      let hash = submit(letter)
      if case .port(let request) = letter.action { requests[hash] = (request, letter.signer.publicKey) }
      attacks[hash] = letter.attack
    }
    planWait(after: network.makeBlock(bundles: bundles))
  }

  private func planWait(after block: SimulatedBlock) {
    waitingSteps = block.isWaiting ? max(0, waitingSteps - 1) : 0
    guard run.has(.waitingBlocks), network.isLocked, !block.isWaiting, run.sometimes(50) else { return }
    waitingSteps = run.dice.number(in: 1...4)
    if run.dice.chance(4) { network.sealers.forgetShares() }
  }

  func restart() {
    guard run.options.restarts else { return }
    keepingRoot("a restart") { network.restart() }
    run.count(.restarts)
  }

  /// Takes back the one block that `make` makes. No witness hears of it, so whatever survives it shows as a difference.
  func rollBack(_ make: () -> Void) {
    let witness = network.witness
    network.witness = nil
    keepingRoot("a rollback") {
      make()
      network.rollBack()
    }
    network.witness = witness
    run.count(.rollbacks)
  }

  /// With a sealing key, the block that approves the upgrade also closes a batch, and the activation block may wait.
  func upgrade() {
    network.drainEnvelopes()
    if sealingKey != nil { submit(Letter(due: 0, action: .cancel(.all), signer: stranger, isSealed: true)) }
    let waits = run.has(.waitingBlocks) && run.dice.chance(50)
    run.require(
      network.upgrade(bundles: waits ? 0 : .max), "VER-3", "\(network.name) did not activate the next version")
    run.count(.upgrades)
    if network.lastBlock.isWaiting { run.count(.upgradesWhileWaiting) }
  }

  /// RESUME-3, SEAL-11: the fees of envelopes return without events.
  func resume() {
    for envelope in network.house.market.seals.envelopes {
      books.move(envelope.fee, from: .sealFees, to: envelope.label.account)
    }
    if network.isLocked { run.count(.resumptionsWhileLocked) }
    network.resume()
    run.count(.resumptions)
  }

  private func keepingRoot(_ fault: String, _ body: () -> Void) {
    let root: Digest = network.root
    body()
    run.require(network.root == root, "engine", "\(fault) changed the root of \(network.name)")
  }

  /// Passes on each block that has become final since the last call.
  func forEachNewBlock(_ body: (SimulatedBlock) -> Void) {
    for block in network.blocks.suffix(Int(network.height - max(seenHeight, network.genesis.base))) {
      if !block.isWaiting { runningTime += block.step }
      seenHeight = block.header.height
      run.count(.blocks)
      if block.isWaiting { run.count(.waitingBlocks) }
      for outcome in block.executed.result.outcomes {
        if outcome.rejection == .insufficientMargin, isBeyondAllowance { run.count(.refusalsBeyondAllowance) }
        guard let attack = attacks.removeValue(forKey: outcome.hash) else { continue }
        run.require(block.rejection(of: outcome.hash) != nil, attack.rule, "\(network.name) executed \(attack.name)")
        run.count(.attacksRefused)
      }
      body(block)
    }
  }
}
