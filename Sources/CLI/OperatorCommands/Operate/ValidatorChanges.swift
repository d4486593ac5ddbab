// `novation validator propose|approve|withdraw|retire|rotate-key`: how operators change who decides (rules V1 to V8).

import ArgumentParser
import Clearing
import Client
import CommandKit
import Consensus
import Governance
import Platform
import Primitives
import Sodium
import Wire

/// Why a step of a change would be refused as things stand.
struct StepRefusal {
  var code: String
  var message: String
  /// Nothing in the rules: the node of a new validator is not there, or not so far.
  var isAboutNode: Bool { code == "notConnected" || code == "notSynced" }
  var failure: CommandFailure { CommandFailure(.failed, "refused: \(message)", hint: hint) }

  private var hint: String {
    switch code {
    case "tooFewValidators": "nothing was sent; add a validator before removing this one"
    case "unknownChange", "changeClosed": "nothing was sent; `novation validator status` lists the pending changes"
    case "notAuthorized":
      "nothing was sent; check that --key is the validator's operator key, or without one its identity key"
    default: "nothing was sent"
    }
  }
}

/// What the node says of a step before it is signed.
struct StepOutlook {
  let refusal: StepRefusal?
  /// A `ChangeForecastDocument`. Nil for a withdrawal, and from a node of an earlier release.
  let change: JSONValue?

  /// As `--dry-run --json` prints it.
  var members: [String: JSONValue] {
    ["refusal": refusal.map { .string($0.message) } ?? .null, "change": change ?? .null]
  }
}

extension SigningOptions {
  func outlook(of action: Action, withImpact: Bool = false) async throws -> StepOutlook {
    try submit.socket.requireSocket()
    let signer = try KeyLocator(socket: submit.socket.socket).publicKey(key.key)
    var path = RequestPath("validators", "refusal").with("action", Hex.encode(action.wireBytes)).with(
      "signer", signer.hex)
    if withImpact { path = path.with("impact", "true") }
    let answer = try await submit.socket.api.read(path, timeout: duration)
    let sentence = printable(answer.text("message"))
    let message = sentence.hasSuffix(".") ? String(sentence.dropLast()) : sentence
    return StepOutlook(
      refusal: answer["code"]?.string.map { StepRefusal(code: $0, message: message) }, change: answer["change"])
  }

  /// Shows the change and sends a step of it, unless the rules would refuse that. Returns the change's summary.
  @discardableResult func decide(_ action: Action) async throws -> String? {
    let outlook = try await outlook(of: action)
    if let refusal = outlook.refusal, !refusal.isAboutNode { throw refusal.failure }
    show(outlook)
    try await send(adding: { _ in outlook.change.map { ["change": $0] } ?? [:] }) { _ in [action] }
    return outlook.change.map { printable($0.text("summary")) }
  }

  func show(_ outlook: StepOutlook) {
    guard !submit.json.json, let change = outlook.change else { return }
    Terminal.output.write(ChangeView.render(change, Terminal.output.style))
  }

  /// The output of `--dry-run` for a step that leaves the validators as they are. It fails if the step would.
  func rehearse(_ action: Action) async throws {
    let outlook = try await outlook(of: action, withImpact: true)
    if submit.json.json { Terminal.output.line(JSONText.render(JSONValue.object(outlook.members))) }
    show(outlook)
    if let refusal = outlook.refusal { throw refusal.failure }
    next("Nothing was sent.")
  }
}

/// What every proposal takes.
struct ProposalOptions: ParsableArguments {
  @OptionGroup var signing: SigningOptions
  @Flag(help: "Show the effect of the change without submitting it.") var dryRun = false
  @Option(
    help: "With --dry-run: one-way latency from a new validator to the others, such as 40ms. (default: the median)")
  var latency: LatencyArgument?

  func validators() async throws -> JSONValue {
    try signing.submit.socket.requireSocket()
    return try await signing.submit.socket.api.read(RequestPath("validators"), timeout: signing.duration)
  }

  /// The identity key of the validator whose operator key signs, or else the signing key itself.
  func identity(in document: JSONValue) throws -> PublicKey {
    let signer = try KeyLocator(socket: signing.submit.socket.socket).publicKey(signing.key.key)
    let owner = ValidatorView.withStandbys(document).first { $0.text("operatorKey") == signer.hex }
    return owner.flatMap { PublicKey(hex: $0.text("publicKey")) } ?? signer
  }

  /// The key of the validator that `choice` names.
  func key(of choice: String, in document: JSONValue) throws -> PublicKey {
    let found = try ValidatorView.selected(choice, of: document)["validators"]?.array?.first
    guard let key = found.flatMap({ PublicKey(hex: $0.text("publicKey")) }) else {
      throw CommandFailure(.failed, "the node's response has no public key for \(printable(choice))")
    }
    return key
  }

  /// - Parameter needsNode: only where a new validator's node is there and follows.
  func propose(_ change: ValidatorChange, _ document: JSONValue, needsNode: Bool = false) async throws {
    let action = Action.proposeChange(change)
    if dryRun, change.market != nil { return try await signing.rehearse(action) }
    guard !dryRun else { return forecast(change, document, try await signing.outlook(of: action)) }
    if needsNode { try await waitForNode(action) }
    try await signing.decide(action)
    // The proposal stands even if this read fails.
    guard let number = try? await validators()["changes"]?.array?.last?.text("id") else { return }
    let count = document["validators"]?.array?.count ?? 0
    signing.next(
      """
      Change \(number) needs approval from \(VoteRules(n: count).quorum) validators. Your proposal counts as \
      one; the others run `novation validator approve \(number)`.
      """
    )
  }

  /// It may have been started just now.
  private func waitForNode(_ action: Action) async throws {
    let deadline = Clock.monotonic + min(10, signing.submit.timeout.timeout.value) * Duration64.second
    while let refusal = try await signing.outlook(of: action).refusal, refusal.isAboutNode {
      guard Clock.monotonic < deadline else {
        throw CommandFailure(
          .failed, "refused: \(refusal.message)", hint: "nothing was sent; use --unseen to propose it anyway")
      }
      try await Task.sleep(for: .milliseconds(500))
    }
  }

  private func forecast(_ change: ValidatorChange, _ document: JSONValue, _ outlook: StepOutlook) {
    let forecast = ProposalForecast(change, document, latency: latency?.value)
    if signing.submit.json.json {
      let document = outlook.members.merging(forecast.document.object ?? [:]) { $1 }
      return Terminal.output.line(JSONText.render(JSONValue.object(document)))
    }
    signing.show(outlook)
    Terminal.output.write(forecast.table.render(style: Terminal.output.style))
    let (needed, count) = (forecast.outlooks[0].rules.quorum, forecast.outlooks[0].rules.n)
    Terminal.output.line("\(needed) of \(count) validators must approve; nothing was sent.")
    Terminal.output.line(forecast.remark)
    if let refusal = outlook.refusal {
      Terminal.output.line("The proposal would currently be refused: \(refusal.message)")
    }
  }
}

extension SigningOptions {
  /// What happens now, for people.
  func next(_ text: String) {
    if !submit.json.json { Terminal.output.line(text) }
  }
}

/// What an operator says of a validator.
struct OperatorOptions: ParsableArguments {
  @Option(name: .customLong("operator"), help: "Name of the validator's operator.") var operatorName: String?
  @Option(help: "Hosting network or data centre.") var network: String?
  @Option(help: "Country where the validator runs.") var country: String?
  @Option(help: "Software version that the validator runs.") var nodeVersion: String?

  func validate() throws {
    for text in [operatorName, network, country, nodeVersion] where (text?.utf8.count ?? 0) > OperatorData.bytesMax {
      throw ValidationError(
        """
        --operator, --network, --country and --node-version allow at most \(OperatorData.bytesMax) bytes each, \
        but one has \(text?.utf8.count ?? 0).
        """)
    }
  }

  /// What is not given stays as it is.
  func data(over present: JSONValue? = nil) -> OperatorData {
    func text(_ new: String?, _ name: String) -> String { new ?? present?.text(name) ?? "" }
    return OperatorData(
      operatorName: text(operatorName, "operatorName"), network: text(network, "network"),
      country: text(country, "country"), version: text(nodeVersion, "version"))
  }
}

/// A time of up to ten seconds.
struct LatencyArgument: ExpressibleByArgument {
  var value: Instant

  init?(argument: String) {
    guard let value = TimeSpan.parse(argument), (1...10 * Duration64.second).contains(value) else { return nil }
    self.value = value
  }
}

/// HOST:PORT of a validator.
struct AddressArgument: ExpressibleByArgument {
  var value: SocketAddressText

  init?(argument: String) {
    guard let value = SocketAddressText(argument), value.port > 0 else { return nil }
    self.value = value
  }
}

extension ValidatorCommand {
  struct Propose: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "propose",
      abstract:
        "Propose a change of the validators, the protocol or the market, with a validator's voting key.",
      discussion: """
          novation validator propose add frankfurt2 PUBLICKEY 10.0.0.7:7001 --key identity.key
          novation validator propose remove frankfurt1 --key identity.key --dry-run
        """,
      subcommands: [
        Add.self, Remove.self, ReplaceKey.self, OperatorKey.self, Address.self, Data.self, Upgrade.self, Parameter.self,
        Underlying.self,
        Custodian.self, ListingAuthority.self, Payment.self, RiskManager.self, Confirm.self, Lift.self,
      ])

    struct Add: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Add a validator.",
        discussion:
          """
          Start its node first, in the validator role. The node follows the chain until it joins, and must take \
          part in key generation.
          """
      )
      @Argument(help: "Unique validator name.") var name: String
      @Argument(help: "Public identity key (64 hexadecimal digits).") var publicKey: String
      @Argument(help: "Address at which peers reach the validator: HOST:PORT.") var address: AddressArgument
      @Flag(help: "Propose it even if its node is not connected to this one or has not caught up.")
      var unseen = false
      @OptionGroup var about: OperatorOptions
      @OptionGroup var options: ProposalOptions

      func run() async throws {
        let new = Governance.Validator(
          name: name, key: try PublicKey(argument: publicKey), host: address.value.host, port: address.value.port,
          data: about.data())
        try await options.propose(.add(new), try await options.validators(), needsNode: !unseen)
      }
    }

    struct Remove: AsyncParsableCommand {
      static let configuration = CommandConfiguration(commandName: "remove", abstract: "Remove a validator.")
      @Argument(help: "Name, index or public key.") var validator: String
      @OptionGroup var options: ProposalOptions

      func run() async throws {
        let document = try await options.validators()
        try await options.propose(.remove(options.key(of: validator, in: document)), document)
      }
    }

    struct ReplaceKey: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "replace-key", abstract: "Replace a validator's identity key.",
        discussion: "Its operator starts a node with the new key at the same address when the change takes effect.")
      @Argument(help: "Name, index or public key.") var validator: String
      @Argument(help: "The new identity key: 64 hexadecimal digits.") var publicKey: String
      @OptionGroup var options: ProposalOptions

      func run() async throws {
        let document = try await options.validators()
        try await options.propose(
          .replaceKey(options.key(of: validator, in: document), by: try PublicKey(argument: publicKey)), document)
      }
    }

    struct Address: AsyncParsableCommand {
      static let configuration = CommandConfiguration(commandName: "address", abstract: "Change a validator's address.")
      @Argument(help: "Name, index or public key.") var validator: String
      @Argument(help: "Address at which peers reach the validator: HOST:PORT.") var address: AddressArgument
      @OptionGroup var options: ProposalOptions

      func run() async throws {
        let document = try await options.validators()
        try await options.propose(
          .address(options.key(of: validator, in: document), host: address.value.host, port: address.value.port),
          document)
      }
    }

    struct Data: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "data", abstract: "Change a validator's operator details.")
      @Argument(help: "Name, index or public key.") var validator: String
      @OptionGroup var about: OperatorOptions
      @OptionGroup var options: ProposalOptions

      func run() async throws {
        let document = try await options.validators()
        let present = try ValidatorView.selected(validator, of: document)["validators"]?.array?.first
        try await options.propose(
          .data(options.key(of: validator, in: document), about.data(over: present)), document)
      }
    }

    struct Upgrade: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "upgrade", abstract: "Schedule a protocol upgrade at a block height.",
        discussion: """
          Every node must run a release that supports the new version by that height; `novation validator list` \
          shows which do. The upgrade must be approved while at least half of the blocks from proposal to \
          activation remain. An upgrade approved later replaces it.
          """)
      @Argument(help: "The next protocol version.") var version: UInt32
      @Option(name: .customLong("from"), help: "Activation height: the first block under the new version.") var height:
        UInt64
      @OptionGroup var options: ProposalOptions

      func run() async throws {
        let upgrade = Governance.Upgrade(version: version, from: height)
        try await options.propose(.upgrade(upgrade), try await options.validators())
      }
    }
  }

  struct Approve: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "approve", abstract: "Approve a proposed change.")
    @Argument(help: "Change number.") var change: UInt64
    @Flag(help: "Show the change, and the accounts that it would leave short of margin, without approving it.")
    var dryRun: Bool = false
    @OptionGroup var signing: SigningOptions

    func run() async throws {
      guard !dryRun else { return try await signing.rehearse(.approveChange(change)) }
      if let summary = try await signing.decide(.approveChange(change)) {
        signing.next("You approved change \(change): \(summary).")
      }
      signing.next("`novation validator status` shows what it is waiting for, and `novation status` a running notice.")
    }
  }

  struct Withdraw: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "withdraw", abstract: "Withdraw a change that this validator has proposed.",
      discussion:
        """
        A change can be withdrawn until key resharing starts for it, and an upgrade until it activates. After \
        that, propose another change to undo it.
        """)
    @Argument(help: "Change number.") var change: UInt64
    @OptionGroup var signing: SigningOptions

    func run() async throws { try await signing.decide(.withdrawChange(change)) }
  }

  struct Retire: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "retire", abstract: "Propose removing this validator from the set.",
      discussion: "The node continues as an observer once the change takes effect.")
    @OptionGroup var options: ProposalOptions

    func run() async throws {
      let own = try options.identity(in: await options.validators())
      try await options.propose(.remove(own), try await options.validators())
    }
  }

  struct RotateKey: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "rotate-key", abstract: "Propose a new identity key for this validator.",
      discussion: "An operator key stays. A node with the new key must be running before the next epoch.")
    @Argument(help: "The new identity key: 64 hexadecimal digits.") var publicKey: String
    @OptionGroup var options: ProposalOptions

    func run() async throws {
      let own = try options.identity(in: await options.validators())
      try await options.propose(
        .replaceKey(own, by: try PublicKey(argument: publicKey)), try await options.validators())
    }
  }
}
