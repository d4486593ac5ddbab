// Clients that do one thing at a time, at any node, and write down what they asked and what they were told.
//
// A register is the limit that an account has set for its own quotes in one underlying: one command sets it, nothing else
// changes it, and everybody may read it.

import Clearing
import Execution
import Ledger
public import Primitives
import Replica
import Sodium

/// Clients whose every operation is recorded and judged.
public struct ClientOptions: Sendable {
  public var count = 0
  /// Mean pause between an answer and the next question.
  public var pause: Instant = 20 * Duration64.millisecond
  /// The run ends when so many writes and linearizable reads were answered.
  public var operations = Int.max

  public init() {}
}

/// One operation of a client: what comes for an earlier one is for nobody.
package struct Errand: Hashable {
  let client: Int
  let number: Int
}

struct Clients {
  /// An operation without an answer is given up after this.
  static let patience = 2 * Duration64.second
  /// As the node's own door: it looks again while its state is not as new as the client's.
  static let lookAgain = 5 * Duration64.millisecond

  /// The operation of each that is under way, and the highest height that it was told of.
  var current: [Int?]
  var known: [Height]
  var lastValue: Int64 = 0
  var random: SeededRandom

  init(_ options: SimulationOptions, random: SeededRandom) {
    current = Array(repeating: nil, count: options.clients.count)
    known = Array(repeating: 0, count: options.clients.count)
    self.random = random.stream(Purpose.clients.rawValue)
  }

  mutating func action() -> History.Action {
    switch random.below(20) {
    case 0...7: .write
    case 8...15: .read(.linearizable)
    case 16, 17: .read(.causal)
    case 18: .read(.local)
    default: .read(.speculative)
    }
  }
}

extension Simulation {
  func scheduleClients() {
    for client in clients.current.indices {
      schedule(.ask(client, after: nil), after: Duration64.second + Instant(client) * Duration64.millisecond)
    }
  }

  /// The client's next operation, unless the one before was answered and has a successor already.
  func ask(_ client: Int, after last: Int?) {
    guard clients.current[client] == last else { return }
    let start = Int(clients.random.below(UInt64(hosts.count)))
    let host = hosts.indices.map { hosts[(start + $0) % hosts.count] }.first { $0.isUp && $0.isHonest }
    let register = Int(clients.random.below(UInt64(identities.traders.count * load.index.count)))
    let action = clients.action()
    if action == .write { clients.lastValue += 1 }
    let number = report.history.begin(
      action, by: client, on: register, value: action == .write ? clients.lastValue : 0, knowing: clients.known[client])
    clients.current[client] = number
    schedule(.ask(client, after: number), after: Clients.patience)
    guard let host else { return }
    let errand = Errand(client: client, number: number)
    switch action {
    case .write: submit(write(clients.lastValue, to: register), to: host, for: errand)
    case .read(.linearizable): readLinearizable(at: host, for: errand)
    case .read(.causal): readCausal(at: host, life: host.life, for: errand)
    case .read(.local): answer(errand, from: host)
    case .read(.speculative): answer(errand, from: host, isFinal: false)
    }
  }

  private func write(_ value: Int64, to register: Int) -> [UInt8] {
    let (trader, underlying) = register.quotientAndRemainder(dividingBy: load.index.count)
    let limits = Protection(underlying: UInt8(underlying), window: Duration64.second, quantity: value)
    return transaction(by: identities.traders[trader], [.protect(limits)])
  }

  func readCausal(at host: SimulatedHost, life: UInt32, for errand: Errand) {
    guard clients.current[errand.client] == errand.number, host.life == life else { return }
    if host.process?.replica.finalHeight ?? 0 >= clients.known[errand.client] { return answer(errand, from: host) }
    schedule(.look(host.number, life: life, errand), after: Clients.lookAgain)
  }

  // MARK: Answers

  /// What the register holds at this node: in its final state, as the node's host reads it, or in what is executed.
  func answer(_ errand: Errand, from host: SimulatedHost, isFinal: Bool = true) {
    if isFinal, host.process?.replica.hasSpeculation == true {
      host.process?.replica.discardSpeculation()
      schedule(.tick, for: host, after: 0)
    }
    guard host.isUp, clients.current[errand.client] == errand.number else { return }
    let register = report.history.operations[errand.number].register
    let (trader, underlying) = register.quotientAndRemainder(dividingBy: load.index.count)
    let key = ProtectionKey(AccountID(identities.traders[trader].publicKey), UInt8(underlying))
    // To ask the optional itself would copy kilobytes.
    let height = (isFinal ? host.process?.replica.finalHeight : host.process?.replica.executedTip.height) ?? 0
    let value = host.process?.replica.clearing.trading.tables.protections[key]?.limits.quantity ?? 0
    report.history.read(errand.number, value, height: height)
    if isFinal { clients.known[errand.client] = max(clients.known[errand.client], height) }
    rest(errand)
  }

  /// The write is final.
  func answer(_ errand: Errand, _ receipt: Receipt) {
    guard clients.current[errand.client] == errand.number else { return }
    if receipt.outcome.status == .executed {
      report.history.wrote(errand.number, height: receipt.height, index: receipt.index)
    } else {
      report.history.refused(errand.number)
    }
    clients.known[errand.client] = max(clients.known[errand.client], receipt.height)
    rest(errand)
  }

  private func rest(_ errand: Errand) {
    schedule(.ask(errand.client, after: errand.number), after: clients.random.exponential(options.clients.pause) + 1)
  }

  func judgeHistory() {
    if let fault = report.history.nonlinearizable() { violate("histories are linearizable", fault) }
    if let fault = report.history.brokenPromise { violate("reads meet their consistency level", fault) }
  }
}
