// A network within a run: the transactions on their way to it, and its restarts, rollbacks and halts.

import Clearing
import Consensus
import Execution
import Primitives
import Sodium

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
    let attack: Attack?
  }

  let network: SimulatedNetwork
  let books: Books
  /// Counted here from the headers, since the run began.
  private(set) var runningTime: Timestamp = 0
  /// By transaction hash.
  private(set) var requests: [Digest: (request: PortRequest, signer: PublicKey)] = [:]
  var haltedUntil: Int = 0

  private let run: Run
  private var mail: [Letter] = []
  private var seen: (height: Height, time: Timestamp)

  init(_ network: SimulatedNetwork, run: Run) {
    self.network = network
    self.run = run
    books = Books(network)
    seen = (network.height, network.clock.now)
  }

  var isHalted: Bool { run.step < haltedUntil }

  // Everybody has the same key on every network.
  var users: [Signer] { Array(network.traders[0..<5]) }
  var sponsors: [Signer] { Array(network.traders[5..<7]) }
  var stranger: Signer { network.traders[7] }
  var watcher: Signer { network.traders[8] }
  var backstop: Signer { network.traders[9] }

  // MARK: Sending

  func send(_ action: Action, by signer: Signer, after steps: Int = 0, as attack: Attack? = nil) {
    mail.append(Letter(due: run.step + steps, action: action, signer: signer, attack: attack))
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

  /// Two users meet at the mark.
  func trade(_ instrument: InstrumentID, lots: Quantity, buyer: Signer, seller: Signer) {
    guard let price = network.mark(instrument) else { return }
    send(.place(PlaceOrder(instrument: instrument, side: .sell, quantity: lots, price: price)), by: seller)
    send(
      .place(PlaceOrder(instrument: instrument, side: .buy, quantity: lots, price: price, timeInForce: .ioc)), by: buyer
    )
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
    if run.sometimes(2) {
      keepingRoot("a restart") { network.restart() }
      run.count(.restarts)
    }
    if run.sometimes(3) {
      keepingRoot("a rollback") {
        for letter in due { network.submit(letter.action, by: letter.signer) }
        network.makeBlock()
        network.rollBack()
      }
      due.removeAll { _ in run.dice.chance(30) }
      run.count(.rollbacks)
    }
    let hashes: [Digest] = due.map { network.submit($0.action, by: $0.signer) }
    let block: SimulatedBlock = network.makeBlock()
    for (letter, hash) in zip(due, hashes) {
      if case .port(let request) = letter.action { requests[hash] = (request, letter.signer.publicKey) }
      guard let attack = letter.attack else { continue }
      run.require(block.rejection(of: hash) != nil, attack.rule, "\(network.name) executed \(attack.name)")
      run.count(.attacksRefused)
    }
  }

  func upgrade() {
    run.require(network.upgrade(), "VER-3", "\(network.name) did not activate the next version")
    run.count(.upgrades)
  }

  private func keepingRoot(_ fault: String, _ body: () -> Void) {
    let root: Digest = network.root
    body()
    run.require(network.root == root, "engine", "\(fault) changed the root of \(network.name)")
  }

  /// Passes on each block that has become final since the last call.
  func forEachNewBlock(_ body: (SimulatedBlock) -> Void) {
    for block in network.blocks.suffix(Int(network.height - max(seen.height, network.genesis.base))) {
      runningTime += min(block.header.timestamp - seen.time, VirtualClock.stride)
      seen = (block.header.height, block.header.timestamp)
      run.count(.blocks)
      body(block)
    }
  }
}
