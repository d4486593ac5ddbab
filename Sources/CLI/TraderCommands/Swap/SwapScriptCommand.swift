// `novation swap script`.

import ArgumentParser
import CommandKit
import Interchain
import Platform
import Primitives

struct SwapScriptCommand: ParsableCommand {
  /// What `--json` prints.
  private struct Document: Encodable {
    let address: String
    let script: String
    let hash: String
    let claimAddress: String
    let refundAddress: String
    let refundTime: Int64
  }

  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "script", abstract: "Print the script and address that lock coins to a hash.",
    discussion: "It needs no node. Both parties run it with the same values, and must get the same address.")
  @Option(help: "SHA-256 hash of the secret.") var hash: HashArgument
  @Option(help: "Address of the key that claims the coins with the secret.") var claim: KeyAddressArgument
  @Option(help: "Address of the key that takes them back after the deadline.") var refund: KeyAddressArgument
  @Option(help: "The deadline, such as 2026-03-26T09:00:00Z.") var refundAt: TimeArgument
  @Flag(help: "The coins are locked already: allow a deadline that is past, near or far, as for a refund.")
  var locked: Bool = false
  @OptionGroup var json: JSONFlag

  func run() throws {
    guard claim.value.prefix == refund.value.prefix else {
      throw ValidationError("--claim and --refund are addresses of different chains.")
    }
    guard claim.value.program != refund.value.program else {
      throw ValidationError("--claim and --refund are the same address, but each party needs its own.")
    }
    let seconds: Int64 = refundAt.value / Duration64.second
    guard let lock = CoinLock(hash: hash.value, claim: claim.value, refund: refund.value, refundTime: seconds) else {
      throw ValidationError("--refund-at must be between 1986 and 2105.")
    }
    if !locked { try requireUsual(deadline: seconds * Duration64.second) }
    if json.json {
      let document = Document(
        address: lock.address.description, script: Hex.encode(lock.script), hash: hash.value.hex,
        claimAddress: claim.value.description, refundAddress: refund.value.description, refundTime: seconds)
      return Terminal.output.line(JSONText.render(document))
    }
    var facts: Facts = Facts()
    facts.add("address", lock.address.description)
    facts.add("refund", "after \(ISO8601.format(seconds * Duration64.second))")
    facts.add("script", Hex.encode(lock.script))
    Terminal.output.show(facts.render(style: Terminal.output.style))
  }

  /// With a near deadline, the coins' payer could take them back before a claim confirms; spend_swap.py has the same three
  /// hours. A far one outlasts the dollars' lock, whose owner could then take both.
  private func requireUsual(deadline: Timestamp) throws {
    let now = Clock.wall
    guard deadline <= now + 7 * Duration64.day else {
      throw CommandFailure(
        .failed, "the refund time \(ISO8601.format(deadline)) is over 7 days away, so the dollars' lock may end first",
        hint: "copy it from `novation swap check`, or add --locked for coins that are locked already")
    }
    guard deadline < now + 3 * Duration64.hour else { return }
    let state = deadline <= now ? "has passed" : "is less than 3 hours away"
    throw CommandFailure(
      .failed, "the refund time \(ISO8601.format(deadline)) \(state), which is too late for a swap",
      hint: "agree on a later one, or add --locked to spend coins that are locked already")
  }
}

struct KeyAddressArgument: TypedArgument {
  let value: SegwitAddress

  init(typed text: String) throws(TypedValueError) {
    guard let value = SegwitAddress(text), value.program.count == 20 else {
      throw TypedValueError(text, "is not a key's bech32 address, such as ltc1q... or bc1q..., or has a typing error")
    }
    self.value = value
  }
}
