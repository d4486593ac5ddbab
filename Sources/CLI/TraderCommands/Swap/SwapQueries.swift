// `novation swap list` and `novation swap check`.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Interchain
import Ledger
import Platform
import Primitives
import Wire

struct SwapListCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "list", abstract: "List an owner's open locks.")
  @Argument(help: "A key name or a main account's ID.") var payer: String
  @OptionGroup var socket: SocketOption
  @OptionGroup var timeout: TimeoutOption
  @OptionGroup var json: JSONFlag

  func run() async throws {
    let owner: AccountID = try KeyLocator(socket: socket.socket).account(payer)
    let locks: [SwapLock] = try await socket.api.swapLocks(of: owner, timeout: timeout.timeout.duration)
    if json.json {
      return Terminal.output.line(JSONText.render(["locks": locks.map { LockDocument($0) }]))
    }
    if locks.isEmpty { return Terminal.output.line("no open locks") }
    for (place, lock) in locks.enumerated() {
      if place > 0 { Terminal.output.line("") }
      Terminal.output.show(lock.facts.render(style: Terminal.output.style))
    }
  }
}

/// SWAP-2: what the coin payer must know before it locks coins.
struct SwapCheckCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "check", abstract: "Verify a lock's proof, and print the latest safe refund time for the coins.",
    discussion: "Each hash passes once. The directory of --used remembers it, because its secret may be known later.")
  @Option(help: "Owner of the lock: a key name or a main account's ID.") var payer: String
  @Option(help: "The lock's hash.") var hash: HashArgument
  @Option(help: "The recipient that the lock must name: you.") var to: String
  @Option(help: "USD that the lock must hold at least.") var amount: MoneyArgument
  @Option(help: "Directory of the hashes that you have used.", completion: .directory) var used: String
  @Option(help: "Time that must be left on the lock.") var atLeast: String = "12h"
  @OptionGroup var pin: PinOptions
  @OptionGroup var socket: SocketOption
  @OptionGroup var timeout: TimeoutOption
  @OptionGroup var json: JSONFlag

  func validate() throws {
    if pin.given == nil { throw ValidationError("Give the network's key with --group-key or --trust.") }
    if TimeSpan.parse(atLeast) == nil { throw ValidationError("--at-least must be a duration, such as 12h.") }
  }

  func run() async throws {
    let locator: KeyLocator = KeyLocator(socket: socket.socket)
    let (owner, recipient): (AccountID, AccountID) = (try locator.account(payer), try locator.account(to))
    let terms = SwapTerms(recipient: recipient, amount: amount.value, atLeast: atLeast, hint: "do not lock any coins")
    let api = try pin.api(socket)
    let proven = try await terms.prove(hash.value, of: owner, api: api, timeout: timeout.timeout.duration)
    let (lock, now) = (proven.lock, Clock.wall)
    try terms.check(proven, at: now)
    guard let refund = lock.latestCoinRefund(at: now) else { throw terms.refusal("this machine's clock is wrong") }
    try markUsed(terms)
    let time: String = ISO8601.format(refund * Duration64.second)
    if json.json {
      return Terminal.output.line(JSONText.render(LockDocument(lock, coinRefundAt: time)))
    }
    var facts: Facts = lock.facts
    facts.add("coin refund", "\(time) at the latest")
    Terminal.output.show(facts.render(style: Terminal.output.style))
  }

  /// One empty file for each hash, so that two checks at once cannot both pass.
  private func markUsed(_ terms: SwapTerms) throws {
    let path: String = used + "/" + hash.value.hex
    guard !FileAccess.exists(path) else { throw terms.refusal("you have used this hash before") }
    try FileAccess.makeDirectory(used, mode: 0o700)
    try FileAccess.write([], to: path, mode: 0o600, isNew: true)
  }
}

extension RecordName {
  static func swapLocks(of owner: AccountID) -> RecordName {
    RecordName(SwapLocksRecord.table, AccountKey(owner))
  }
}

extension NodeAPI {
  /// On the node's word.
  func swapLocks(of owner: AccountID, timeout: Duration) async throws -> [SwapLock] {
    guard let bytes = try await records([.swapLocks(of: owner)], timeout: timeout).values.first ?? nil else {
      return []
    }
    guard let record = try? WireReader.decode(SwapLocksRecord.self, from: bytes) else {
      throw CommandFailure(.failed, "the node's record of the locks does not decode")
    }
    return record.locks
  }
}

/// A lock as `--json` prints it.
private struct LockDocument: Encodable {
  let hash: String
  let payer: String
  let recipient: String
  let amount: String
  let earliestRefund: String
  /// Only from `swap check`.
  let coinRefundAt: String?

  init(_ lock: SwapLock, coinRefundAt: String? = nil) {
    hash = lock.hash.hex
    payer = lock.payer.hex
    recipient = lock.recipient.hex
    amount = Decimal.format(lock.amount, scale: Decimal.moneyScale)
    earliestRefund = ISO8601.format(lock.earliestRefund)
    self.coinRefundAt = coinRefundAt
  }
}

extension SwapLock {
  var dollars: String { HumanText.decimal(Decimal.format(amount, scale: Decimal.moneyScale)) }

  fileprivate var facts: Facts {
    var facts: Facts = Facts()
    facts.add("hash", hash.hex)
    facts.add("amount", "\(dollars) USD")
    facts.add("recipient", recipient.hex)
    facts.add("refund", "\(HumanText.time(ISO8601.format(earliestRefund))) at the earliest")
    return facts
  }
}
