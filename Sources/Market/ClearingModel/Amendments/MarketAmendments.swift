// Everything that quorums have changed about the market, as one record (GOV-1 to GOV-5, GOV-8 and GOV-9).
//
// The terms are derived from it and the genesis. It moves no money and knows no account.

public import Governance
public import Ledger
public import Primitives
public import Wire

public struct MarketAmendments: TableRecord, Hashable {
  /// GOV-2: a value that is decided, and applies from a real time on.
  public struct Announcement: Hashable, Sendable {
    /// Zero on a shard.
    public let change: ChangeID
    public let from: Timestamp
    public let setting: MarketSetting
  }

  fileprivate struct Underlying: Hashable, Sendable {
    let number: UnderlyingID
    let terms: UnderlyingTerms
    let since: Height
  }

  fileprivate struct Holder: Hashable, Sendable {
    let role: MarketRole
    let key: PublicKey
    /// The key that the genesis names. A resumed genesis with another key overrides the replacement.
    let founder: PublicKey
  }

  /// Counts decisions about settings and underlyings. On a shard it is the anchor's count.
  private var revision: UInt64 = 0
  /// In force, ascending by code.
  private var settings: [MarketSetting] = []
  /// GAP-2, RAISE-4, CUSTODY-10: the same for what version 3 does not know: the values of single underlyings and of
  /// perpetuals, and custody limits without that section in the genesis.
  private var newer: [MarketSetting] = []
  /// At most one for each parameter, in the order in which they apply.
  public private(set) var announced: [Announcement] = []
  private var underlyings: [Underlying] = []
  private var holders: [Holder] = []

  public init() {}

  // MARK: Terms

  /// The terms in force. Nil if they do not fit this genesis.
  public func terms(over genesis: MarketGenesis) -> MarketTerms? {
    var terms = MarketTerms(genesis)
    for added in underlyings {
      if Int(added.number) == terms.underlyings.count, !terms.underlyings.contains(added.terms) {
        terms.underlyings.append(added.terms)
      }
      guard terms.underlyings.firstIndex(of: added.terms) == Int(added.number),
        Int(added.number) < Limits.maxUnderlyings
      else { return nil }
      // Also where a resumed genesis lists it.
      terms.allowances[Int(added.number)] = MarketParameter.funds
    }
    for setting in settings + newer where terms.take(setting) != nil { return nil }
    for holder in holders where terms[holder.role] == holder.founder { terms[holder.role] = holder.key }
    return terms.fault == nil && terms.underlyings.count <= Limits.maxUnderlyings ? terms : nil
  }

  /// For a damaged or forged record: the list of underlyings must not shrink under the instruments that use it.
  public func termsWithoutSettings(over genesis: MarketGenesis) -> MarketTerms? {
    var bare = self
    (bare.settings, bare.newer) = ([], [])
    return bare.terms(over: genesis)
  }

  /// `present` after every running notice has ended.
  public func announcedTerms(after present: MarketTerms) -> MarketTerms {
    var terms = present
    for entry in announced { _ = terms.take(entry.setting) }
    return terms
  }

  /// As the record of an earlier block lists them. `first` are those of the genesis.
  public func underlyings(after first: [UnderlyingTerms], at height: Height) -> [UnderlyingTerms] {
    first + underlyings.filter { Int($0.number) >= first.count && $0.since <= height }.map(\.terms)
  }

  // MARK: Decisions

  /// GOV-1, GOV-2: the new values replace those announced for the same parameters, and apply from `time`. If the terms would be
  /// invalid at any moment, nothing changes and the result says why.
  public mutating func announce(
    _ new: [MarketSetting], of change: ChangeID, at now: Timestamp, from time: Timestamp, after present: MarketTerms
  ) -> String? {
    let codes = Set(new.map(\.code))
    guard !new.isEmpty, codes.count == new.count else { return "name at least one parameter, and each only once" }
    // A replaced value may have offset another of its section, so traders get the whole notice of what remains.
    let reopened = announced.filter { codes.contains($0.setting.code) }.map(\.setting.parameter?.section)
    var kept: [Announcement] = []
    for entry in announced where !codes.contains(entry.setting.code) {
      let from =
        reopened.contains(entry.setting.parameter?.section) ? max(entry.from, now + present.notice) : entry.from
      kept.insert(
        Announcement(change: entry.change, from: from, setting: entry.setting), at: kept.count { $0.from <= from })
    }
    let timeline =
      kept.filter { $0.from <= time } + new.map { Announcement(change: change, from: time, setting: $0) }
      + kept.filter { $0.from > time }
    var terms = present
    for (place, entry) in timeline.enumerated() {
      if let fault = terms.take(entry.setting) { return fault }
      guard place == timeline.count - 1 || timeline[place + 1].from > entry.from, let fault = terms.fault else {
        continue
      }
      return entry.from == time ? fault : "together with a change that is announced, \(fault)"
    }
    guard timeline.count <= announcedMax else { return "at most \(announcedMax) values can be announced" }
    announced = timeline
    revision &+= 1
    return nil
  }

  /// GOV-2: when settings that are decided at `now` apply.
  public static func start(
    of new: [MarketSetting], decidedAt now: Timestamp, under terms: MarketTerms, isTestNetwork: Bool, funds: Amount
  )
    -> Timestamp
  {
    let waits = new.contains { terms.needsNotice(for: $0, isTestNetwork: isTestNetwork, funds: funds) }
    guard waits, !Mutant.has(.noticeSkipped) else { return now }
    return now + terms.notice + (isTestNetwork ? 0 : new.map(terms.timeToLeave).max() ?? 0)
  }

  /// PERIOD-3: all notices move together, so the terms stay valid at every moment.
  public mutating func postpone(by span: Timestamp) {
    announced = announced.map {
      Announcement(change: $0.change, from: $0.from.saturatingAdding(span), setting: $0.setting)
    }
  }

  /// Puts in force what is due, and returns it.
  public mutating func enact(at now: Timestamp, genesisHasCustody: Bool = true) -> [Announcement] {
    let due = Array(announced.prefix { $0.from <= now })
    announced.removeFirst(due.count)
    for entry in due {
      let section = entry.setting.parameter?.section
      let isNewer = section?.isInNoGenesis == true || section == .custody && !genesisHasCustody
      let list: WritableKeyPath<Self, [MarketSetting]> = isNewer ? \.newer : \.settings
      // A resumed genesis may have gained the section.
      newer.removeAll { $0.code == entry.setting.code }
      var values = self[keyPath: list].filter { $0.code != entry.setting.code }
      values.insert(entry.setting, at: values.count { $0.code < entry.setting.code })
      self[keyPath: list] = values
    }
    return due
  }

  /// GOV-4: the caller has checked the symbol.
  public mutating func add(_ symbol: String, to present: MarketTerms, at height: Height) {
    let number = UnderlyingID(truncatingIfNeeded: present.underlyings.count)
    underlyings.append(Underlying(number: number, terms: UnderlyingTerms(symbol: symbol), since: height))
    revision &+= 1
  }

  /// GOV-5
  public mutating func appoint(_ key: PublicKey, as role: MarketRole, over genesis: MarketGenesis) {
    holders.removeAll { $0.role == role }
    holders.append(Holder(role: role, key: key, founder: MarketTerms(genesis)[role]))
  }

  /// GOV-9: nobody could act on a notice while the chain stood still, and a key that the new genesis names is the newer word.
  public mutating func resume(under genesis: MarketGenesis) {
    announced = []
    holders.removeAll { $0.founder != MarketTerms(genesis)[$0.role] }
  }

  // MARK: Shards

  /// GOV-8: without keys, custody and perpetuals, which a shard does not have (PERP-8).
  public var forShards: MarketAmendments {
    var shared = self
    shared.holders = []
    shared.settings.removeAll(where: \.staysOnAnchor)
    shared.newer.removeAll(where: \.staysOnAnchor)
    shared.announced.removeAll(where: \.setting.staysOnAnchor)
    return shared
  }

  public func isBehind(_ anchor: MarketAmendments) -> Bool { revision < anchor.revision }

  public mutating func noteFollowed(_ anchor: MarketAmendments) { revision = anchor.revision }

  /// The symbols that a market with these underlyings lacks, in order.
  public func symbols(beyond known: [UnderlyingTerms]) -> [String] {
    underlyings.filter { Int($0.number) >= known.count }.map(\.terms.symbol)
  }

  /// The newest decided value of each parameter in a section, grouped by when it applies. Those in force have time zero.
  public func targets(in section: MarketParameter.Section) -> [(from: Timestamp, settings: [MarketSetting])] {
    let standing = (settings + newer).filter { setting in !announced.contains { $0.setting.code == setting.code }
    }
    var groups: [(from: Timestamp, settings: [MarketSetting])] = []
    for (from, setting) in standing.map({ (0, $0) }) + announced.map({ ($0.from, $0.setting) })
    where setting.parameter?.section == section {
      if groups.last?.from != from { groups.append((from, [])) }
      groups[groups.count - 1].settings.append(setting)
    }
    return groups
  }

  // MARK: Bytes

  /// `newer` is written as announcements with this time. A version 3 client passes over those, whereas an unknown
  /// setting would make it discard the record, and with it the added underlyings.
  private static let inForce: Timestamp = -1
  /// Leaves room for them. Under version 3 it exceeds the number of parameters.
  private var announcedMax: Int { MarketChange.settingsMax - max(Limits.maxUnderlyings, newer.count) }

  public func encode(to writer: inout WireWriter) {
    writer.write(revision)
    writer.write(settings)
    writer.write(newer.map { Announcement(change: 0, from: Self.inForce, setting: $0) } + announced)
    writer.write(underlyings)
    writer.write(holders)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    revision = try reader.read()
    settings = try reader.readArray(limit: MarketChange.settingsMax)
    announced = try reader.readArray(limit: MarketChange.settingsMax)
    newer = announced.prefix {
      $0.change == 0 && $0.from == Self.inForce
        && $0.setting.parameter.map { $0.section.isInNoGenesis || $0.section == .custody } == true
    }.map(\.setting)
    announced.removeFirst(newer.count)
    underlyings = try reader.readArray(limit: Limits.maxUnderlyings)
    holders = try reader.readArray(limit: MarketRole.allCases.count)
  }
}

extension MarketParameter.Section {
  fileprivate var isInNoGenesis: Bool { isByUnderlying || concernsPerpetuals }
}

extension MarketSetting {
  fileprivate var staysOnAnchor: Bool {
    parameter.map { $0.section == .custody || $0.section.concernsPerpetuals } ?? false
  }
}

extension MarketAmendments.Announcement: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(change)
    writer.write(from)
    writer.write(setting)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(change: try reader.read(), from: try reader.read(), setting: try MarketSetting(from: &reader))
  }
}

extension MarketAmendments.Underlying: WireCodable {
  func encode(to writer: inout WireWriter) {
    writer.write(number)
    writer.write(terms)
    writer.write(since)
  }

  init(from reader: inout WireReader) throws(WireError) {
    self.init(number: try reader.read(), terms: try UnderlyingTerms(from: &reader), since: try reader.readOrdinal())
  }
}

extension MarketAmendments.Holder: WireCodable {
  func encode(to writer: inout WireWriter) {
    writer.write(role)
    writer.write(key)
    writer.write(founder)
  }

  init(from reader: inout WireReader) throws(WireError) {
    self.init(role: try MarketRole(from: &reader), key: try reader.readBytes32(), founder: try reader.readBytes32())
  }
}

extension [MarketAmendments.Announcement] {
  /// The values that were decided together, in order.
  public var byChange: [(change: ChangeID, from: Timestamp, settings: [MarketSetting])] {
    var groups: [(change: ChangeID, from: Timestamp, settings: [MarketSetting])] = []
    for entry in self {
      if groups.last?.change != entry.change || groups.last?.from != entry.from {
        groups.append((entry.change, entry.from, []))
      }
      groups[groups.count - 1].settings.append(entry.setting)
    }
    return groups
  }
}
