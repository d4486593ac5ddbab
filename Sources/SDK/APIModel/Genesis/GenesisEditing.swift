// How a genesis comes about: made with the terms of the market, then given its validators and accounts one by one.

public import ChainModel
import ClearingModel
public import Platform
public import Primitives

extension GenesisFile {
  /// A genesis without validators and accounts. Refused if an entry is not what it should be.
  public static func create(
    name: String, network: String, time: Timestamp, clockStart: Timestamp? = nil, clockRate: Int64? = nil,
    underlyings: [String], custodian: String, listingAuthority: String
  ) throws(GenesisError) -> GenesisFile {
    let file = GenesisFile(
      name: name, network: network, time: ISO8601.format(time), clockStart: clockStart.map(ISO8601.format),
      clockRate: clockRate, underlyings: underlyings, validators: [], custodian: custodian.lowercased(),
      listingAuthority: listingAuthority.lowercased(), accounts: [], instruments: [],
      risk: Risk(forNewNetworkAt: newestProtocolVersion),
      protocolVersion: newestProtocolVersion)
    try file.checkUnfinished()
    return file
  }

  /// PERP-1: adds a perpetual for each underlying, in the steps that are recommended for its futures. Before protocol version 7
  /// it adds nothing.
  public mutating func listPerpetuals() {
    guard ProtocolRules(version: protocolVersion ?? 1).hasPerpetuals else { return }
    for symbol in underlyings {
      let rule: ListingRuleDocument = .recommended(for: symbol)
      let name: String = InstrumentName.format(
        InstrumentID(perpetualOf: 0), underlyings: [UnderlyingTerms(symbol: symbol)])
      instruments.append(Instrument(name: name, tick: rule.futureTick, lot: rule.futureLot))
    }
  }

  /// Adds a validator; the order of validators is part of the chain's identity.
  public mutating func add(_ validator: Validator) throws(GenesisError) {
    var entry = validator
    entry.key = validator.key.lowercased()
    guard (1...64).contains(entry.name.utf8.count) else {
      throw GenesisError("a validator name must have 1 to 64 bytes, not \(entry.name.utf8.count)")
    }
    if let other = validators.first(where: {
      $0.name == entry.name || $0.key == entry.key || $0.address == entry.address
    }) {
      let what = other.name == entry.name ? "name" : other.key == entry.key ? "key" : "address"
      throw GenesisError("validator \(other.name) already has this \(what)")
    }
    var changed = self
    changed.validators.append(entry)
    try changed.checkUnfinished()
    self = changed
  }

  /// Gives an account money at genesis; once for each account.
  public mutating func fund(_ account: String, amount: String) throws(GenesisError) {
    let account = try self.account(account, "account").hex
    guard !accounts.contains(where: { $0.account == account }) else {
      throw GenesisError("account \(account) is already funded")
    }
    let value: Amount
    do {
      value = try TypedDecimal.money(amount)
    } catch {
      throw GenesisError("amount \(error)")
    }
    guard value > 0 else { throw GenesisError("amount \"\(amount)\" must be a positive number") }
    var changed = self
    changed.accounts.append(Funded(account: account, amount: Decimal.format(value, scale: Decimal.moneyScale)))
    try changed.checkUnfinished()
    self = changed
  }

  /// A genesis without validators that goes on from a state of the chain of `former`, under the same terms.
  public static func resume(
    _ point: ResumePoint, former: GenesisFile, name: String?, custodian: String? = nil, listingAuthority: String? = nil,
    attempt: UInt8 = 1
  ) throws(GenesisError)
    -> GenesisFile
  {
    guard try former.genesis().chain == point.chain else {
      throw GenesisError("the state belongs to chain \(point.chain.hex); give that chain's genesis as --former")
    }
    var file = former
    file.name = name ?? former.name
    file.custodian = custodian ?? former.custodian
    file.listingAuthority = listingAuthority ?? former.listingAuthority
    file.validators = []
    file.accounts = []
    file.instruments = []
    // It comes with the state.
    file.protocolVersion = nil
    file.parameters = nil
    file.sealing = nil
    file.listingRules = nil
    file.resume = Resume(
      chain: point.chain.hex, height: point.height, block: point.block.hex, timestamp: point.timestamp,
      stateRoot: point.stateRoot.hex, groupKey: point.groupKey == .zero ? nil : point.groupKey.hex,
      committee: point.committee, attempt: attempt)
    try file.checkUnfinished()
    return file
  }

  /// Checks everything but that there are validators, which a genesis in the making lacks.
  public func checkUnfinished() throws(GenesisError) {
    var probe = self
    if probe.validators.isEmpty {
      // Any key will do that is a point of the curve: the base point of RFC 8032.
      probe.validators = [
        Validator(name: "-", key: "58" + String(repeating: "66", count: 31), address: "localhost:1")
      ]
    }
    _ = try probe.genesis()
  }

  /// One screen about it.
  public func render(style: Style) -> String {
    var facts = Facts()
    facts.add("name", .init(name, .bold))
    facts.add("network", network)
    facts.add("time", time)
    if let clockStart, clockStart != time || (clockRate ?? 1) != 1 {
      facts.add("market clock", "from \(clockStart), at \(clockRate ?? 1) times real time")
    }
    facts.add("underlyings", underlyings.joined(separator: " "))
    facts.add("custodian", custodian)
    if let custody, !custody.sources.isEmpty { facts.add("funding sources", custody.sources.joined(separator: " ")) }
    if let custody, let terms = try? custodyTerms(custody) {
      let usd = [terms.accountDaily, terms.networkDaily, terms.largeFrom].map {
        HumanText.decimal(Decimal.format($0, scale: Decimal.moneyScale))
      }
      facts.add("custody limits", "\(usd[0]) USD a day for an owner, \(usd[1]) for all")
      facts.add("withdrawal delay", "\(terms.delay / Duration64.second) s, from \(usd[2]) USD a day")
    }
    facts.add("listing authority", listingAuthority)
    facts.add("instruments", String(instruments.count))
    facts.add("listing rules", listingRules?.map(\.underlying).joined(separator: " "))
    facts.add("insurance fund", liquidation?.insurance.map { "\(HumanText.decimal($0)) USD" })
    facts.add("house capital", liquidation?.houseCapital.map { "\(HumanText.decimal($0)) USD" })
    if resume == nil { facts.add("protocol version", String(protocolVersion ?? 1)) }
    if enablesSealing { facts.add("sealed orders", "enabled") }
    facts.add("chain id", chainText)
    if let resume {
      facts.add("resumes from chain", resume.chain)
      facts.add("after block", String(resume.height))
      facts.add("with state root", resume.stateRoot)
      facts.add("payouts", resume.attempt.map { "wait until the custodian has reconciled (attempt \($0))" })
    }
    var nodes = TextTable([
      .init("#", .right), .init("validator"), .init("address"), .init("key"), .init("operator"),
    ])
    for (place, validator) in validators.enumerated() {
      let told = [validator.operatorName, validator.network, validator.country].compactMap(\.self)
      nodes.add([
        .init(String(place)), .init(validator.name), .init(validator.address), .init(validator.key),
        .init(told.joined(separator: ", ")),
      ])
    }
    var funded = TextTable([.init("account"), .init("USD", .decimal)])
    for entry in accounts { funded.add([.init(entry.account), .init(entry.amount)]) }
    return facts.render(style: style) + (validators.isEmpty ? "" : "\n" + nodes.render(style: style))
      + (accounts.isEmpty ? "" : "\n" + funded.render(style: style))
  }

  private var chainText: TextTable.Cell {
    do throws(GenesisError) {
      return .init(try genesis().chain.hex, .green)
    } catch {
      return .init("none yet: \(error)", .yellow)
    }
  }

  /// Writes the file whole or not at all; without `replacing` it must not exist.
  public func save(to path: String, replacing: Bool) throws(GenesisError) {
    do throws(FileError) {
      try FileAccess.write(Array((render() + "\n").utf8), to: path, mode: 0o644, isNew: !replacing)
    } catch {
      if !replacing, FileAccess.exists(path) { throw GenesisError("\(path) already exists; use --force to replace it") }
      throw GenesisError(error.description)
    }
  }
}
