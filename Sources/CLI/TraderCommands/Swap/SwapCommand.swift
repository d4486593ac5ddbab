// `novation swap`, and its subcommands that move dollars.

import ArgumentParser
import Clearing
import Client
import CommandKit
import Interchain
import Platform
import Primitives
import Sodium

struct SwapCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "swap", abstract: "Exchange dollars for coins on another chain, atomically.",
    discussion: """
      The dollar payer locks cash to the hash of a secret. The other party checks that lock and locks coins to the \
      same hash. Claiming the coins reveals the secret, which then claims the dollars. See docs/swaps.md.

        novation swap lock --to bob --amount 500 --secret-file swap.secret --key alice
        novation swap claim --payer alice --secret-file revealed.secret --revealed --key bob
      """,
    subcommands: [
      Lock.self, SwapListCommand.self, SwapCheckCommand.self, SwapScriptCommand.self, Claim.self, Refund.self,
    ]
  )

  struct Lock: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "lock", abstract: "Lock cash for a recipient until a deadline.")
    @Option(help: "Recipient: a key name, a sub-account such as bob/1, or an account ID.") var to: String
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @Option(help: "New file for the secret, which this command chooses.", completion: .file()) var secretFile: String?
    @Option(help: "SHA-256 hash of a secret that the other party chose.") var hash: HashArgument?
    @Option(
      name: .customLong("for"),
      help: "Time until a refund is possible, from 1h to 7d. (default with --secret-file: 48h)")
    var span: String?
    @OptionGroup var signing: OwnerSigningOptions

    /// `swap claim` wants an hour to be left on a lock. One of over a week outlasts the other side's, whose owner can take both.
    private static let usualSpans: ClosedRange<Timestamp> = 3600 * Duration64.second...7 * Duration64.day

    private var duration: Timestamp? {
      TimeSpan.parse(span ?? "48h").flatMap { SwapLocks.durations.contains($0) ? $0 : nil }
    }

    func validate() throws {
      if amount.value <= 0 { throw ValidationError("--amount is \(amount), but must be above zero.") }
      if (secretFile == nil) == (hash == nil) { throw ValidationError("Give either --secret-file or --hash.") }
      if hash != nil, span == nil {
        throw ValidationError(
          """
          With --hash, give --for: at most half the time until the coins can be refunded. If your lock outlasts \
          theirs, the secret's holder can take both.
          """)
      }
      guard let duration else { throw ValidationError("--for must be from 1s to 30d, such as 48h.") }
      if !Self.usualSpans.contains(duration), signing.submit.isStrict {
        throw ValidationError(
          """
          --for is under 1h or over 7d, so the lock may end before the coins are confirmed, or after their refund. Check \
          its unit, or add --no-strict.
          """)
      }
    }

    func run() async throws {
      let recipient: AccountID = try KeyLocator(socket: signing.submit.socket.socket).account(to)
      if let hash { try await requireNoSecret(hash.value) }
      var locked: Digest = .zero
      try await signing.send(adding: { _ in ReceiptFacts(members: ["hash": locked.hex]) }) { _ in
        // Last of all, so that a wrong key or an unreachable node leaves no file behind.
        locked = try hash?.value ?? SwapSecret.create(at: secretFile ?? "")
        let lock: SwapAction = .lock(recipient: recipient, hash: locked, amount: amount.value, duration: duration ?? 0)
        return [.port(lock.request)]
      }
      if !signing.submit.json.json { Terminal.output.line("hash \(locked.hex)") }
    }

    /// A secret looks like a hash, and a lock would publish it.
    private func requireNoSecret(_ given: Digest) async throws {
      let payer = AccountID(try KeyLocator(socket: signing.submit.socket.socket).publicKey(signing.key.key))
      let locks = try await signing.submit.api().swapLocks(of: payer, timeout: signing.duration)
      let itsHash: Digest = SHA256.hash(given.bytes)
      guard locks.contains(where: { $0.hash == itsHash }) else { return }
      throw CommandFailure(
        .failed, "nothing was signed: the value of --hash is the secret of one of your open locks",
        hint: "give the hash that the other party has told you; every swap needs a new one")
    }
  }

  struct Claim: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "claim", abstract: "Pay a lock to its recipient by publishing the secret.",
      discussion: """
        Nothing is sent unless a proof under the network's key shows that the lock pays you --amount and has time \
        left. A secret that is public already needs no such care, and --revealed takes the place of --amount.
        """)
    @Option(help: "Owner of the lock: a key name or a main account's ID.") var payer: String
    @Option(help: "File with the secret, as 64 hexadecimal digits.", completion: .file()) var secretFile: String
    @Option(help: "USD that the lock must hold at least.") var amount: MoneyArgument?
    @Flag(help: "The secret is public already: claim whatever the lock holds, at any time.") var revealed: Bool = false
    @Option(help: "The recipient that the lock must name. (default: the signing account)") var to: String?
    @Option(help: "Time that must be left on the lock. (default: 1h)") var atLeast: String?
    @OptionGroup var signing: OwnerSigningOptions

    func validate() throws {
      guard (amount != nil) != revealed else {
        throw ValidationError(
          "A claim publishes the secret. Give either the agreed --amount, or --revealed if the secret is public already."
        )
      }
      guard let amount else {
        if to != nil || atLeast != nil { throw ValidationError("--to and --at-least need --amount.") }
        return
      }
      if amount.value <= 0 { throw ValidationError("--amount is \(amount), but must be above zero.") }
      if signing.submit.noWait { throw ValidationError("--amount and --no-wait cannot be used together.") }
      if signing.submit.pin.given == nil {
        throw ValidationError("With --amount, give the network's key with --group-key or --trust.")
      }
      if let atLeast, TimeSpan.parse(atLeast) == nil {
        throw ValidationError("--at-least must be a duration, such as 1h.")
      }
    }

    /// Even a rejected claim publishes the secret, so every check comes before it is sent.
    func run() async throws {
      let locator = KeyLocator(socket: signing.submit.socket.socket)
      let owner = try locator.account(payer)
      let secret = try SwapSecret.read(from: secretFile)
      let hash: Digest = SHA256.hash(secret.bytes)
      let claim: Action = .port(SwapAction.claim(owner: owner, hash: hash, preimage: secret).request)
      guard let amount else {
        try await requireLock(hash, of: owner)
        try await signing.send { _ in [claim] }
        return
      }
      let recipient: AccountID = try to.map { try locator.account($0) } ?? signing.account()
      let terms = SwapTerms(
        recipient: recipient, amount: amount.value, atLeast: atLeast ?? "1h",
        hint: "this command sent nothing; keep the secret to yourself")
      let api = try signing.submit.api()
      let proven = try await terms.prove(hash, of: owner, api: api, timeout: signing.duration)
      // The node has the secret from here on, and must not be believed about the payment.
      var signing = signing
      signing.submit.proven = true
      try await signing.send { _ in
        // Last of all, because the key's password prompt can take any time.
        try terms.check(proven, at: Clock.wall)
        return [claim]
      }
    }

    private func requireLock(_ hash: Digest, of owner: AccountID) async throws {
      let locks = try await signing.submit.api().swapLocks(of: owner, timeout: signing.duration)
      guard locks.contains(where: { $0.hash == hash }) else {
        throw CommandFailure(
          .failed, "the payer has no open lock for the secret in \(printable(secretFile)), whose hash is \(hash.hex)",
          hint: "this command sent nothing, but an earlier claim may have settled it; see `novation swap list`")
      }
    }
  }

  struct Refund: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "refund", abstract: "Return a lock to its payer after the deadline.")
    @Option(help: "The lock's hash.") var hash: HashArgument
    @Option(help: "Owner of the lock: a key name or a main account's ID. (default: the key's)") var payer: String?
    @OptionGroup var signing: OwnerSigningOptions

    func run() async throws {
      let locator: KeyLocator = KeyLocator(socket: signing.submit.socket.socket)
      let owner: AccountID =
        try payer.map { try locator.account($0) } ?? AccountID(try locator.publicKey(signing.key.key))
      try await signing.send { _ in [.port(SwapAction.refund(owner: owner, hash: hash.value).request)] }
    }
  }
}

struct HashArgument: TypedArgument {
  let value: Digest

  init(typed text: String) throws(TypedValueError) {
    guard let value = Digest(hex: TypedID.digits(text)) else {
      throw TypedValueError(text, "is not 64 hexadecimal digits")
    }
    self.value = value
  }
}
