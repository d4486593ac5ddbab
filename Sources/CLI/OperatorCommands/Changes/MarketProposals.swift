// `novation validator propose parameter|underlying|custodian|listing-authority|payment` (VER-8, GOV-1 to GOV-7).

import ArgumentParser
import Clearing
import Client
import CommandKit
import Governance
import Platform
import Primitives

extension ValidatorCommand.Propose {
  struct Parameter: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "parameter", abstract: "Change a network parameter, or one or more market parameters.",
      discussion: """
        `novation query parameters` lists both kinds with their values and ranges. A market parameter that can \
        hurt a trader applies after a notice; everything else applies from the block after a quorum has approved \
        it. Market parameters in one proposal change together. From protocol version 4, a higher price range \
        binds new risk and withdrawals at once, and only liquidation waits for the notice.

          novation validator propose parameter epochSeconds 60
          novation validator propose parameter fees.takerPpm 500 fees.makerPpm 200
          novation validator propose parameter risk.priceRangePpm 25% --dry-run
          novation validator propose parameter risk.priceRangePpm.BTC 30%
          novation validator propose parameter risk.gapAllowance.BTC 500k
        """)
    @Argument(help: "The parameter's name, such as epochSeconds or risk.priceRangePpm.") var name: String
    @Argument(help: "Its new value: a whole number in its own unit, or a value such as 10m, 2% or 0.01usd.")
    var value: String
    @Argument(help: "Further names and values of market parameters.") var more: [String] = []
    @OptionGroup var options: ProposalOptions

    private var pairs: [(name: String, value: String)] {
      [(name, value)] + stride(from: 1, to: more.count, by: 2).map { (more[$0 - 1], more[$0]) }
    }

    func validate() throws {
      guard more.count.isMultiple(of: 2) else { throw ValidationError("\(printable(more.last ?? "")) has no value.") }
      for (name, value) in pairs {
        if let parameter = Self.network(name) {
          guard more.isEmpty else { throw ValidationError("\(parameter.name) needs a proposal of its own.") }
          _ = try Self.typed(parameter.name) { try TypedDecimal.setting(value, named: parameter.name) }
        } else if let parameter = Self.market(name) {
          _ = try Self.typed(parameter.name) { try parameter.value(typed: value) }
        }
      }
    }

    func run() async throws {
      let change: ValidatorChange
      if let parameter = Self.network(name) {
        let new = ParameterValue(parameter, try TypedDecimal.setting(value, named: parameter.name))
        if let fault = new.fault { throw CommandFailure(.failed, fault, hint: "nothing was sent") }
        change = .parameter(new)
      } else {
        guard pairs.count <= MarketChange.settingsMax else {
          throw CommandFailure(
            .failed, "a proposal has at most \(MarketChange.settingsMax) values", hint: "nothing was sent")
        }
        let known = try await marketParameters()
        change = .market(.settings(try pairs.map { try Self.setting($0, $1, among: known) }))
      }
      try await options.propose(change, try await options.validators())
    }

    /// Only the values of underlyings and of perpetuals need the node, which knows the symbols and the protocol version.
    private func marketParameters() async throws -> [MarketParameter] {
      let names = pairs.map { $0.name.lowercased() }
      let namesPerpetuals = names.contains { $0.hasPrefix("perpetual.") || $0.hasPrefix("funding.") }
      guard namesPerpetuals || names.contains(where: { $0.contains("allowance") || $0.contains("ppm.") }) else {
        return MarketParameter.all
      }
      let rules = ProtocolRules(version: try await options.signing.protocolVersion())
      guard rules.hasPerpetuals || !namesPerpetuals else {
        throw CommandFailure(
          .failed, "perpetuals need protocol version 7, but the network runs version \(rules.version)",
          hint: "nothing was sent")
      }
      guard rules.boundsGapLosses else {
        throw CommandFailure(
          .failed, "values for one underlying need protocol version 4, but the network runs version \(rules.version)",
          hint: "nothing was sent")
      }
      let terms = try await NetworkTerms.load(
        from: options.signing.submit.socket.api, timeout: options.signing.duration)
      return MarketParameter.governed(under: rules, underlyings: terms.underlyings)
    }

    private static func network(_ name: String) -> Governance.Parameter? {
      TypedName.match(name, in: Governance.Parameter.allCases.map(\.name)).flatMap { Governance.Parameter(name: $0) }
    }

    private static func market(_ name: String, among all: [MarketParameter] = MarketParameter.all) -> MarketParameter? {
      TypedName.match(name, in: all.map(\.name)).flatMap { match in all.first { $0.name == match } }
    }

    private static func typed<Value>(_ name: String, _ read: () throws -> Value) throws -> Value {
      do { return try read() } catch { throw ValidationError("\(name) \(error).") }
    }

    private static func setting(_ name: String, _ text: String, among all: [MarketParameter]) throws -> MarketSetting {
      if let parameter = market(name, among: all) {
        return MarketSetting(parameter, try typed(parameter.name) { try parameter.value(typed: text) })
      }
      let similar = all.map(\.name).filter { name.hasPrefix($0.prefix { $0 != "." } + ".") || $0.hasSuffix("." + name) }
      let hint =
        if ["liquidation.insurance", "liquidation.houseCapital"].contains(name) {
          "it is a starting balance; pay into the fund with `novation fund insurance` or `novation fund house-capital`"
        } else if similar.isEmpty {
          "use one of " + Governance.Parameter.allCases.map(\.name).joined(separator: ", ")
            + ", or a market parameter from `novation query parameters`"
        } else {
          "use one of " + similar.joined(separator: ", ")
        }
      throw CommandFailure(.failed, "\"\(printable(name))\" is not a parameter", hint: hint)
    }
  }

  struct Underlying: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "underlying", abstract: "Add an underlying.",
      discussion: "It trades once the validators' feeders supply its prices and the listing authority lists it.")
    @Argument(help: "Its symbol, such as SOL. An ending of 1K, 1M or 1B is the coins per contract, as in SHIB1M.")
    var symbol: String
    @OptionGroup var options: ProposalOptions

    func validate() throws {
      guard InstrumentName.isSymbol(symbol.uppercased()) else {
        throw ValidationError("\"\(printable(symbol))\" is not a letter and up to seven more letters or digits.")
      }
    }

    func run() async throws {
      try await options.propose(.market(.underlying(symbol.uppercased())), try await options.validators())
    }
  }

  struct Custodian: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "custodian", abstract: "Replace the custodian's key.")
    @Argument(help: "The new key: a public key, a name in the keystore, or agent:NAME.") var publicKey: String
    @OptionGroup var options: ProposalOptions

    func run() async throws {
      let key = try PublicKey(argument: publicKey, socket: options.signing.submit.socket.socket)
      try await options.propose(.market(.role(.custodian, key)), try await options.validators())
    }
  }

  struct ListingAuthority: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "listing-authority", abstract: "Replace the listing authority's key.")
    @Argument(help: "The new key: a public key, a name in the keystore, or agent:NAME.") var publicKey: String
    @OptionGroup var options: ProposalOptions

    func run() async throws {
      let key = try PublicKey(argument: publicKey, socket: options.signing.submit.socket.socket)
      try await options.propose(.market(.role(.listingAuthority, key)), try await options.validators())
    }
  }

  struct Payment: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "payment", abstract: "Move earned fees to the insurance fund, the house's capital or an account.",
      discussion: """
        Nothing is paid to an account while claims are open or the default fund is below its Cover 2 requirement. \
        `novation query liquidations` shows the earned fees and the funds.
        """)
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @Option(help: "insurance, house-capital, a key name or an account ID.") var to: String
    @OptionGroup var options: ProposalOptions

    func validate() throws {
      if amount.value <= 0 { throw ValidationError("--amount is \(amount), but must be above zero.") }
    }

    func run() async throws {
      let payee =
        switch to {
        case "insurance": SystemAccount.insurance.id
        case "house-capital", "houseCapital": SystemAccount.houseCapital.id
        default: try KeyLocator(socket: options.signing.submit.socket.socket).account(to)
        }
      try await options.propose(.market(.payment(amount.value, to: payee)), try await options.validators())
    }
  }
}

extension MarketParameter {
  fileprivate func value(typed text: String) throws(TypedValueError) -> MarketSetting.Value {
    let items = text.split(separator: ",").map { String($0.drop { $0 == " " }) }
    switch kind {
    case .number(_, _, .money): return .number(try TypedDecimal.money(text))
    case .number(_, _, .allowance):
      if text.lowercased() == "funds" { return .number(Self.funds) }
      guard let amount = try? TypedDecimal.money(text), amount >= 0 else {
        throw TypedValueError(text, "is not \(range) USD")
      }
      return .number(amount)
    case .number(_, _, .contracts): return .number(try TypedDecimal.quantity(text))
    case .number(_, _, .flag):
      guard let place = ["false", "true", "0", "1"].firstIndex(of: text.lowercased()) else {
        throw TypedValueError(text, "is not true or false")
      }
      return .number(Int64(place % 2))
    case .number where section == .ranges: return .number(try TypedDecimal.setting(text, named: "Ppm"))
    case .number: return .number(try TypedDecimal.setting(text, named: name))
    case .sources:
      guard items.count <= CustodyTerms.maxSources, items.allSatisfy({ $0.utf8.count <= CustodyTerms.nameBytesMax })
      else { throw TypedValueError(text, "has more than 16 names, or one of more than 16 characters") }
      return .names(items)
    case .tiers:
      var numbers: [Int64] = []
      for tier in text == "none" ? [] : items {
        let parts = tier.split(separator: ":").map(String.init)
        guard parts.count == 3, items.count <= FeeSchedule.maxTiers else {
          throw TypedValueError(text, "is not \(range)")
        }
        numbers.append(try TypedDecimal.money(parts[0]))
        for rate in parts[1...] { numbers.append(try TypedDecimal.setting(rate, named: "Ppm")) }
      }
      guard text == "none" || !numbers.isEmpty else { throw TypedValueError(text, "is not \(range)") }
      return .numbers(numbers)
    }
  }
}
