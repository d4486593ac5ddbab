// `novation genesis`: what all nodes of a network agree on before its first block.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Execution
import Governance
import Platform
import Primitives

struct GenesisCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "genesis", abstract: "Build a network's genesis file from its validators' public keys.",
    discussion: """
      Create the file, add each validator's public key and address and any funded accounts, check it, and give \
      the same file to every node. Its hash is the chain ID, so any difference defines a different network.
      """,
    subcommands: [Create.self, Add.self, Show.self, Check.self, GenesisInstall.self, GenesisResume.self])

  static func warn(about file: GenesisFile) {
    for warning in [file.safeguardWarning, file.allowanceWarning, file.sealingWarning].compactMap(\.self) {
      Terminal.error.line(Terminal.error.style(.yellow, "warning:") + " " + warning)
    }
  }

  struct Create: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "create", abstract: "Create a genesis file; with validators, print its chain ID.")

    @Argument(help: "File to write.") var file: String
    @Option(help: "Name of the network.") var name: String
    @Option(help: "Network type; \"test\" allows a custom market clock.") var network = "main"
    @Option(help: "Time of the genesis block, such as 2026-03-02T08:00Z. (default: now)") var time: TimeArgument?
    @Option(help: "Market time at genesis; test networks only.") var clockStart: TimeArgument?
    @Option(help: "Market seconds per real second; test networks only.") var clockRate: Int64?
    @Option(
      name: .customLong("underlying"),
      help: "Symbol of an underlying, such as SOL, or SHIB1M for a million coins per contract; repeat for more.")
    var underlyings: [String] =
      ["BTC", "ETH"]
    @Option(help: "Who credits deposits, unless there is a vault: a public key, a name in the keystore, or agent:NAME.")
    var custodian: String?
    @Flag(
      help:
        "Keep the money in a USDC vault on Ethereum, with withdrawal limits. It cannot be added later. (experimental)")
    var vault: Bool = false
    @Option(help: "Who lists instruments: a public key, a name in the keystore, or agent:NAME.") var listingAuthority:
      String
    @Option(
      name: .customLong("validator"),
      help: ArgumentHelp(
        "The joining line that `novation init` printed, or NAME=PUBLICKEY@HOST:PORT; repeat for more.",
        valueName: "validator"),
      transform: Self.validator)
    var validators: [GenesisFile.Validator] = []
    @Flag(
      inversion: .prefixedNo, exclusivity: .exclusive,
      help: """
        Set the recommended price limits, trading band, surface checks, custody limits and listing rules, and list \
        perpetuals. (default: protected, unless it is a test network)
        """)
    var protected: Bool?
    @Option(help: ArgumentHelp("Opening balance of the insurance fund, which must be paid in.", valueName: "usd"))
    var insurance: MoneyArgument?
    @Option(help: ArgumentHelp("Opening capital of the house, which must be paid in.", valueName: "usd"))
    var houseCapital: MoneyArgument?
    @Flag(inversion: .prefixedNo, exclusivity: .exclusive, help: "Accept sealed orders.") var sealing: Bool = true
    @Option(help: ArgumentHelp("Fee for each 256 bytes of a sealed order. (default: 0.01)", valueName: "usd"))
    var sealingFee: MoneyArgument?
    @Option(help: ArgumentHelp("Minimum time between two sealed batches. (default: 20ms)", valueName: "time"))
    var sealingWindow: String?
    @Flag(help: "Replace an existing file.") var force = false

    func validate() throws {
      if custodian == nil, !vault { throw ValidationError("Give --custodian, or --vault for a network without one.") }
      _ = try sealingTerms()
    }

    @Sendable private static func validator(_ text: String) throws -> GenesisFile.Validator {
      guard let at = text.lastIndex(of: "@"), let equals = text[..<at].lastIndex(of: "=") else {
        guard text.contains(":"), !text.contains("=") else {
          throw ValidationError("Expected the joining line that `novation init` printed, or NAME=PUBLICKEY@HOST:PORT.")
        }
        let line = try JoiningLine(text)
        return GenesisFile.Validator(name: line.name, key: line.key.hex, address: line.address.description)
      }
      return GenesisFile.Validator(
        name: String(text[..<equals]), key: try PublicKey.spelledOut(String(text[equals..<at].dropFirst())),
        address: String(text[at...].dropFirst()))
    }

    private func sealingTerms() throws -> GenesisFile.Sealing? {
      guard sealing else {
        if sealingFee == nil, sealingWindow == nil { return nil }
        throw ValidationError("--sealing-fee and --sealing-window cannot be used with --no-sealing.")
      }
      let fees: ClosedRange<Int64> = Parameter.sealingFeeMicros.terms.range
      if let sealingFee, !fees.contains(sealingFee.value) {
        let most: String = HumanText.decimal(Decimal.format(fees.upperBound, scale: Decimal.moneyScale))
        throw ValidationError("--sealing-fee is \(sealingFee), but must be from 0 to \(most) USD.")
      }
      let windows: ClosedRange<Int64> = Parameter.sealingWindowMilliseconds.terms.range
      let window: Int64? = try sealingWindow.map { text in
        guard let span: Int64 = TimeSpan.parse(text), span % Duration64.millisecond == 0,
          windows.contains(span / Duration64.millisecond)
        else {
          throw ValidationError(
            "--sealing-window is \"\(text)\", but must be whole milliseconds from 0ms to \(windows.upperBound)ms.")
        }
        return span / Duration64.millisecond
      }
      return GenesisFile.Sealing(
        windowMilliseconds: window, fee: sealingFee.map { Decimal.format($0.value, scale: Decimal.moneyScale) })
    }

    func run() throws {
      try explained {
        let second = Duration64.second
        var created = try GenesisFile.create(
          name: name, network: network, time: time?.value ?? Clock.wall / second * second,
          clockStart: clockStart?.value, clockRate: clockRate, underlyings: underlyings.map { $0.uppercased() },
          // A genesis names a custodian even where that key can do nothing (CUSTODY-1).
          custodian: PublicKey.spelledOut(custodian ?? listingAuthority),
          listingAuthority: PublicKey.spelledOut(listingAuthority))
        created.sealing = try sealingTerms()
        if protected ?? (network != "test") {
          created.protectPrices()
          created.protectWithdrawals()
          created.listingRules = created.underlyings.map(ListingRuleDocument.recommended)
          created.listPerpetuals()
        }
        if vault {
          created.protectWithdrawals()
          created.custody?.sources = [NetworkTerms.vaultSource]
        }
        if insurance != nil || houseCapital != nil {
          created.liquidation = .init(insurance: insurance?.description, houseCapital: houseCapital?.description)
        }
        try created.checkUnfinished()
        for validator in validators { try created.add(validator) }
        try created.save(to: file, replacing: force)
        LastingChoices.show(of: created)
        GenesisCommand.warn(about: created)
        if !validators.isEmpty { Terminal.output.line(try created.genesis().chain.hex) }
      }
      guard validators.isEmpty else { return }
      Terminal.error.line(
        "created \(printable(file)); add validators with `novation genesis add \(printable(file)) ...`")
    }
  }

  struct Add: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "add", abstract: "Add a validator or a funded account.",
      discussion: """
        For a validator, give --validator NAME --key PUBLICKEY --address HOST:PORT. The optional operator details \
        let `novation reliability` report how few operators could halt the network. For an account, give \
        --account ADDRESS --amount USD. Either changes the chain ID.
        """)

    @Argument(help: "Genesis file.") var file: String
    @Option(help: "Name of a validator.") var validator: String?
    @Option(help: "The validator's public identity key.", transform: IDArgument.read) var key: String?
    @Option(help: "Address at which peers reach the validator: HOST:PORT.") var address: String?
    @OptionGroup var about: OperatorOptions
    @Option(help: "Account to fund: an address (novation1...) or a key's name.") var account: String?
    @Option(help: "Opening balance in USD.") var amount: String?
    @OptionGroup var strictness: StrictFlag

    func validate() throws {
      let isValidator = validator != nil && key != nil && address != nil && account == nil && amount == nil
      let isAccount = account != nil && amount != nil && validator == nil && key == nil && address == nil
      guard isValidator || isAccount else {
        throw ValidationError("Give either --validator, --key and --address, or --account and --amount.")
      }
      if isAccount, about.data() != OperatorData() {
        throw ValidationError("--operator, --network, --country and --node-version apply only with --validator.")
      }
    }

    func run() throws {
      try explained {
        var genesis = try GenesisFile.load(file)
        if let validator, let key, let address {
          try genesis.add(.init(name: validator, key: PublicKey.spelledOut(key), address: address, data: about.data()))
        } else if let account, let amount {
          if strictness.isStrict, genesis.network != "test", AccountID(hex: TypedID.digits(account)) != nil {
            throw CommandFailure(
              .failed, "hexadecimal digits have no checksum, and nobody could reach the balance of a mistyped account",
              hint: "give the address that `novation key show` prints, or add --no-strict")
          }
          try genesis.fund(PublicKey.spelledOut(account), amount: amount)
        }
        try genesis.save(to: file, replacing: true)
      }
    }
  }

  struct Show: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "show", abstract: "Show the contents of a genesis file.")
    @Argument(help: "Genesis file.") var file: String
    @Flag(help: "Print the file as one JSON document, in its canonical form.") var json = false

    func run() throws {
      let genesis = try explained { try GenesisFile.load(file) }
      defer { GenesisCommand.warn(about: genesis) }
      if json {
        Terminal.output.line(genesis.render())
      } else {
        Terminal.output.write(genesis.render(style: Terminal.output.style))
      }
    }
  }

  struct Check: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "check", abstract: "Validate a genesis file and print its chain ID.")
    @Argument(help: "Genesis file.") var file: String
    @Option(help: "Fail unless the chain ID equals this value.", transform: IDArgument.read) var chain: String?
    @Flag(help: "Print one JSON document.") var json = false

    private struct Document: Encodable {
      var chainId: String
      var name: String
      var validators: Int
    }

    func run() throws {
      let (document, genesis) = try explained { try GenesisFile.readWithDocument(file) }
      let id = genesis.chain.hex
      if let chain, chain.lowercased() != id {
        throw CommandFailure(.failed, "\(file) is the genesis of chain \(id), not of \(chain)")
      }
      GenesisCommand.warn(about: document)
      Terminal.output.line(
        json
          ? JSONText.render(Document(chainId: id, name: genesis.name, validators: genesis.validators.count)) : id)
    }
  }
}
