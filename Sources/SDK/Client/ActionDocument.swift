// Actions as people and programs write them: the JSON that `novation submit` signs.

public import ClearingModel
public import Platform
import Primitives

/// `{"clientId": 7, "mode": "allOrNothing", "actions": [{"type": "place", ...}, ...]}`. Every key is checked: an unknown
/// one is refused, since a misspelt "postOnly" would otherwise cost money.
public struct ActionDocument: Sendable {
  /// What the field `type` of an action may say, for people.
  public static let types = """
    place, cancel, amend, quote, protect, lease, transfer, withdraw, bid, backstop, fund, createCombo, negotiate, \
    delegate, revoke, setState, trigger, link, openSubAccount, transferPositions, acceptPositions, setMarginMode, \
    cancelWithdrawal, attest, interchain, privateBook, list or setListingRule
    """

  public var clientID: UInt64?
  public var mode: TransactionMode
  public var actions: [Action]
  /// The places of the actions with a trigger that does not say whether it is reduce-only. `ExitDefaults` decides that.
  var undecidedTriggers: [Int] = []
  /// The places of the protections that give no freeze. `KeptProtections` completes them.
  var protectionsWithoutFreeze: Set<Int> = []

  /// - Parameter cipher: Needed if the document `encryptsDestinations`.
  public init(_ document: JSONValue, terms: NetworkTerms, cipher: DestinationCipher? = nil) throws(CommandFailure) {
    let fields = try JSONFields(document, at: "document", allowed: ["clientId", "mode", "actions"])
    clientID = try fields.optionalNumber("clientId")
    switch TypedName.match(try fields.optionalText("mode") ?? "allOrNothing", in: ["allOrNothing", "bestEffort"]) {
    case "allOrNothing": mode = .allOrNothing
    case "bestEffort": mode = .bestEffort
    default: throw fields.refusal("mode", "expected allOrNothing or bestEffort")
    }
    guard let list = document["actions"]?.array, (1...Limits.maxActions).contains(list.count) else {
      throw fields.refusal("actions", "expected a list of 1 to \(Limits.maxActions) actions")
    }
    actions = []
    for (index, entry) in list.enumerated() {
      let entry = Self.withCanonicalType(entry)
      let place = "actions[\(index)]"
      if let withdrawal = try Self.withdrawal(entry, at: place, terms) {
        actions.append(try withdrawal.action(cipher: cipher, clientID: clientID))
      } else {
        let action = try Self.action(entry, at: place, terms)
        if Self.leavesTriggerUndecided(entry, action) { undecidedTriggers.append(actions.count) }
        if case .protect = action, entry["freeze"] ?? .null == .null { protectionsWithoutFreeze.insert(actions.count) }
        actions.append(action)
      }
    }
  }

  static func withCanonicalType(_ entry: JSONValue) -> JSONValue {
    let names: [String] = types.split { !$0.isLetter }.map { String($0) }
    guard var members: [String: JSONValue] = entry.object, let typed: String = members["type"]?.string else {
      return entry
    }
    members["type"] = .string(TypedName.match(typed, in: names) ?? typed)
    return .object(members)
  }

  private static func action(
    _ entry: JSONValue, at place: String, _ terms: NetworkTerms
  ) throws(CommandFailure) -> Action {
    switch entry["type"]?.string {
    case "place": return try placed(entry, at: place, terms)
    case "cancel": return .cancel(try selector(entry, at: place, terms))
    case "amend": return .amend(try amendment(entry, at: place))
    case "transfer":
      let fields = try JSONFields(entry, at: place, allowed: ["type", "to", "amount"])
      let to = try fields.account("to")
      return .transfer(to: to, amount: try fields.money("amount"))
    case "cancelWithdrawal", "attest": return try custody(entry, at: place, terms)
    case "interchain": return try interchain(entry, at: place)
    case "privateBook": return try privateBook(entry, at: place)
    case "list": return .list(try listings(entry, at: place, terms))
    case "setListingRule": return try listingRule(entry, at: place, terms)
    case "quote", "protect", "lease": return try making(entry, at: place, terms)
    case "delegate", "revoke": return try delegation(entry, at: place, terms)
    case "bid", "backstop", "fund": return try protection(entry, at: place)
    case "setState": return try setState(entry, at: place, terms)
    case "createCombo": return try createCombo(entry, at: place, terms)
    case "negotiate": return try negotiate(entry, at: place)
    case "trigger": return .trigger(try trigger(entry, at: place, terms))
    case "link": return .linked(try linked(entry, at: place, terms))
    case "openSubAccount", "transferPositions", "acceptPositions", "setMarginMode":
      return try account(entry, at: place, terms)
    default:
      throw CommandFailure(.failed, "\(place).type: expected \(types)")
    }
  }

  /// What market makers send.
  private static func making(
    _ entry: JSONValue, at place: String, _ terms: NetworkTerms
  ) throws(CommandFailure) -> Action {
    switch entry["type"]?.string {
    case "quote":
      _ = try JSONFields(entry, at: place, allowed: ["type", "quotes"])
      guard let list = entry["quotes"]?.array, (1...Limits.maxQuotes).contains(list.count) else {
        throw CommandFailure(.failed, "\(place).quotes: expected a list of 1 to \(Limits.maxQuotes) quotes")
      }
      var quotes: [Quote] = []
      for (index, quote) in list.enumerated() {
        quotes.append(try self.quote(quote, at: "\(place).quotes[\(index)]", terms))
      }
      return .quote(quotes)
    case "protect": return .protect(try quoteProtection(entry, at: place, terms))
    default: return .lease(span: try leaseSpan(entry, at: place))
    }
  }

  /// A side without price and quantity has no quote.
  private static func quote(
    _ entry: JSONValue, at place: String, _ terms: NetworkTerms
  ) throws(CommandFailure) -> Quote {
    let fields = try JSONFields(
      entry, at: place, allowed: ["instrument", "bidPrice", "bidQuantity", "askPrice", "askQuantity"])
    let bid = try fields.optionalText("bidPrice") != nil
    let ask = try fields.optionalText("askPrice") != nil
    return Quote(
      instrument: try terms.instrument(try fields.text("instrument")),
      bidPrice: bid ? try fields.money("bidPrice") : 0, bidQuantity: bid ? try fields.quantity("bidQuantity") : 0,
      askPrice: ask ? try fields.money("askPrice") : 0, askQuantity: ask ? try fields.quantity("askQuantity") : 0)
  }

  /// `{"type": "delegate", "key": ..., "scope": ["trade"], "until": 12345, "underlyings": ["BTC"], "orderNotional": "5000"}`
  private static func delegation(
    _ entry: JSONValue, at place: String, _ terms: NetworkTerms
  ) throws(CommandFailure) -> Action {
    let isRevoked = entry["type"] == .string("revoke")
    let fields = try JSONFields(
      entry, at: place,
      allowed: isRevoked
        ? ["type", "key", "cancelOrders"]
        : ["type", "key", "scope", "until", "expiresAt", "underlyings", "orderNotional"])
    let key = PublicKey(words: try fields.account("key", noun: "a public key").words)
    if isRevoked {
      return .revoke(key, cancelsOrders: entry["cancelOrders"] == nil ? true : try fields.flag("cancelOrders"))
    }
    var scope: DelegationScope = []
    for name in try fields.texts("scope") {
      guard let one = DelegationScope.names.first(where: { $0.name == name.lowercased() })?.scope else {
        throw fields.refusal("scope", "expected \(DelegationScope.names.map(\.name).joined(separator: ", "))")
      }
      scope.formUnion(one)
    }
    var time: Timestamp?
    if entry["expiresAt"] != nil {
      time = (try? TypedTime(try fields.text("expiresAt")))?.time
      guard time != nil else { throw fields.refusal("expiresAt", "expected a time such as 2027-03-26T08:00:00Z") }
    }
    guard let until = try fields.optionalNumber("until") ?? time.map({ _ in Delegation.anyHeight }) else {
      throw fields.refusal("until", "missing; give a block height, or a time as expiresAt")
    }
    var underlyings: Set<UnderlyingID> = []
    if entry["underlyings"] != nil {
      for symbol in try fields.texts("underlyings") { underlyings.insert(try terms.underlying(symbol)) }
      if underlyings.isEmpty { throw fields.refusal("underlyings", "expected at least one; omit it to allow all") }
    }
    var notional: Amount = 0
    if try fields.optionalText("orderNotional") != nil {
      notional = try fields.typed("orderNotional") { try Delegation.orderNotional(typed: $0) }
    } else if scope.contains(.trade) {
      throw fields.refusal("orderNotional", "a key that trades needs a limit: give it in USD, or as \"unlimited\"")
    }
    if notional > 0, !scope.contains(.trade) {
      throw fields.refusal("orderNotional", "limits only orders, and not payments; omit it for this scope")
    }
    if !underlyings.isEmpty, scope.isDisjoint(with: [.trade, .cancel]) {
      throw fields.refusal("underlyings", "limits only orders, and not payments; omit it for this scope")
    }
    return .delegate(
      Delegation(
        key: key, scope: scope, until: until, underlyings: underlyings.sorted(), orderNotional: notional),
      expiresAt: time)
  }

  /// For the listing authority.
  private static func setState(
    _ entry: JSONValue, at place: String, _ terms: NetworkTerms
  ) throws(CommandFailure) -> Action {
    let fields = try JSONFields(entry, at: place, allowed: ["type", "instrument", "state"])
    guard let state = InstrumentState(name: try fields.text("state")) else {
      throw fields.refusal("state", "expected one of \(InstrumentState.names.joined(separator: ", "))")
    }
    return .setState(try terms.instrument(try fields.text("instrument")), state)
  }

  /// What others do for the market when an account is in liquidation.
  private static func protection(_ entry: JSONValue, at place: String) throws(CommandFailure) -> Action {
    guard entry["type"] == .string("bid") else {
      let fields = try JSONFields(entry, at: place, allowed: ["type", "amount"])
      let amount = try fields.money("amount")
      return entry["type"] == .string("fund") ? .fund(amount: amount) : .backstop(limit: amount)
    }
    let fields = try JSONFields(entry, at: place, allowed: ["type", "account", "sharePpm", "leastReward"])
    let account = try fields.account("account")
    guard let share = try fields.optionalNumber("sharePpm"), (1...1_000_000).contains(share) else {
      throw fields.refusal("sharePpm", "expected 1 to 1000000")
    }
    let least = try fields.optionalMoney("leastReward")
    return .bid(LiquidationBid(account: account, share: Int64(share), leastReward: least))
  }

  /// An order, or one with `volatility` in the place of `price`.
  static func placed(_ entry: JSONValue, at place: String, _ terms: NetworkTerms) throws(CommandFailure) -> Action {
    guard case .object(var members) = entry, let text = members.removeValue(forKey: "volatility") else {
      return .place(try order(entry, at: place, terms))
    }
    guard members["price"] == nil else {
      throw CommandFailure(.failed, "\(place): give price or volatility, not both")
    }
    let field: JSONFields = try JSONFields(.object(["volatility": text]), at: place, allowed: ["volatility"])
    let volatility: Int64 = try field.typed("volatility") { try TypedDecimal.volatility($0) }
    guard volatility > 0 else {
      throw field.refusal("volatility", "expected a positive volatility such as 0.65 or 65%")
    }
    members["price"] = "0"
    return .placeInVolatility(
      VolatilityOrder(order: try order(.object(members), at: place, terms), volatility: volatility))
  }

  static func order(
    _ entry: JSONValue, at place: String, _ terms: NetworkTerms
  ) throws(CommandFailure) -> PlaceOrder {
    guard entry["legs"] == nil else {
      throw CommandFailure(
        .failed, "\(place).legs: only a place action that is submitted at once and unsealed can have legs",
        hint: "give the combo's name as its instrument")
    }
    let fields = try JSONFields(
      entry, at: place,
      allowed: [
        "type", "instrument", "side", "quantity", "price", "timeInForce", "goodTill", "untilHeight",
        "postOnly", "slide", "reduceOnly", "selfTrade", "clientId", "label", "display",
      ])
    guard let side = Side(name: try fields.text("side")) else { throw fields.refusal("side", "expected buy or sell") }
    guard let force = TimeInForce(name: try fields.optionalText("timeInForce") ?? "gtc") else {
      throw fields.refusal("timeInForce", "expected gtc, ioc, fok, gtt, gth or auctionOnly")
    }
    guard let selfTrade = SelfTradePrevention(name: try fields.optionalText("selfTrade") ?? "cancelMaker") else {
      throw fields.refusal("selfTrade", "expected cancelMaker, cancelTaker, cancelBoth or decrement")
    }
    let (postOnly, slides) = (try fields.flag("postOnly"), try fields.flag("slide"))
    guard postOnly || !slides else { throw fields.refusal("slide", "requires postOnly") }
    return PlaceOrder(
      instrument: try terms.instrument(try fields.text("instrument")), side: side,
      quantity: try fields.quantity("quantity"), price: try fields.money("price"), timeInForce: force,
      goodTill: try end(of: force, fields), postOnly: postOnly, slides: slides,
      reduceOnly: try fields.flag("reduceOnly"), selfTrade: selfTrade, clientID: try fields.optionalNumber("clientId"),
      label: try fields.label(), display: try fields.optionalQuantity("display"))
  }

  /// A time for gtt, a height for gth.
  private static func end(of force: TimeInForce, _ fields: JSONFields) throws(CommandFailure) -> Int64 {
    let (text, height) = (try fields.optionalText("goodTill"), try fields.optionalNumber("untilHeight"))
    if text != nil || force == .gtt {
      guard force == .gtt, text != nil else {
        throw fields.refusal("goodTill", "expected an ISO 8601 time, with timeInForce gtt")
      }
      return try fields.deadline("goodTill")
    }
    guard height != nil || force == .gth else { return 0 }
    guard force == .gth, let height = height.flatMap({ Int64(exactly: $0) }) else {
      throw fields.refusal("untilHeight", "expected a height, with timeInForce gth")
    }
    return height
  }
}

extension Side {
  public init?(name: String) {
    guard let side: Side = TypedName.match(name, cases: [.buy, .sell]) else { return nil }
    self = side
  }
}

extension SelfTradePrevention {
  public init?(name: String) {
    guard let rule: Self = TypedName.match(name, cases: [.cancelMaker, .cancelTaker, .cancelBoth, .decrement]) else {
      return nil
    }
    self = rule
  }
}

extension TimeInForce {
  public init?(name: String) {
    guard let force: TimeInForce = TypedName.match(name, cases: [.gtc, .ioc, .fok, .gtt, .gth, .auctionOnly]) else {
      return nil
    }
    self = force
  }
}

extension InstrumentState {
  private static let settable: [Self] = [.open, .pending, .auction, .postOnly, .reduceOnly, .cancelOnly, .halted]
  /// The states that the listing authority can set.
  public static let names: [String] = settable.map { "\($0)" }

  public init?(name: String) {
    guard let state: InstrumentState = TypedName.match(name, cases: Self.settable) else { return nil }
    self = state
  }
}

/// The members of one object, with refusals that say where.
struct JSONFields {
  let members: [String: JSONValue]
  let place: String

  init(_ value: JSONValue, at place: String, allowed: [String]) throws(CommandFailure) {
    guard let members = value.object else { throw CommandFailure(.failed, "\(place): expected an object") }
    self.members = members
    self.place = place
    if let unknown = members.keys.sorted().first(where: { !allowed.contains($0) }) {
      throw CommandFailure(
        .failed, "\(place).\(printable(unknown)): unknown key",
        hint: "valid keys are \(allowed.joined(separator: ", "))")
    }
  }

  func refusal(_ name: String, _ message: String) -> CommandFailure {
    let found: String = members[name]?.string.map { ", found \"\(printable(String($0.prefix(80))))\"" } ?? ""
    return CommandFailure(.failed, "\(place).\(name): \(message)\(found)")
  }

  /// An address or a hexadecimal ID.
  func account(_ name: String, noun: String = "an account") throws(CommandFailure) -> AccountID {
    let text = try text(name)
    do {
      return try AccountID(text: text)
    } catch {
      let expected = "expected an address or \(noun) of 64 hexadecimal digits"
      throw refusal(name, AccountID.resemblesAddress(text) ? error.description : expected)
    }
  }

  /// A string, or a number as exact decimal text.
  func optionalText(_ name: String) throws(CommandFailure) -> String? {
    guard let value = members[name], value != .null else { return nil }
    guard let text = value.decimalText else { throw refusal(name, "expected a string or a number") }
    return text
  }

  func text(_ name: String) throws(CommandFailure) -> String {
    guard let text = try optionalText(name) else { throw refusal(name, "missing") }
    return text
  }

  func texts(_ name: String) throws(CommandFailure) -> [String] {
    guard let list = members[name]?.array else { throw refusal(name, "expected a list of strings") }
    var texts: [String] = []
    for value in list {
      guard let text = value.string else { throw refusal(name, "expected a list of strings") }
      texts.append(text)
    }
    return texts
  }

  /// A whole number, as a number or a string.
  func optionalNumber(_ name: String) throws(CommandFailure) -> UInt64? {
    guard let value = members[name], value != .null else { return nil }
    let number: UInt64? = value.decimalText.flatMap { (text: String) -> UInt64? in
      UInt64(text) ?? (try? TypedDecimal.setting(text, named: name)).flatMap { UInt64(exactly: $0) }
    }
    guard let number else { throw refusal(name, "expected a non-negative integer") }
    return number
  }

  /// 0 if it is missing.
  func label() throws(CommandFailure) -> UInt32 {
    guard let number = try optionalNumber("label") else { return 0 }
    guard let label = UInt32(exactly: number), label > 0 else { throw refusal("label", "expected 1 to \(UInt32.max)") }
    return label
  }

  func flag(_ name: String) throws(CommandFailure) -> Bool {
    guard let value = members[name] else { return false }
    guard let flag = value.bool else { throw refusal(name, "expected true or false") }
    return flag
  }

  /// The member as one of the typed forms.
  func typed<Value>(_ name: String, _ parse: (String) throws -> Value) throws(CommandFailure) -> Value {
    let text: String = try text(name)
    do {
      return try parse(text)
    } catch {
      throw CommandFailure(.failed, "\(place).\(name): \(error)")
    }
  }

  func money(_ name: String) throws(CommandFailure) -> Amount { try typed(name) { try TypedDecimal.money($0) } }

  /// A time, or the end of a day.
  func deadline(_ name: String) throws(CommandFailure) -> Timestamp { try typed(name) { try TypedTime($0).end } }

  /// 0 if it is missing.
  func optionalMoney(_ name: String) throws(CommandFailure) -> Amount {
    try optionalText(name) == nil ? 0 : try money(name)
  }

  /// 0 if it is missing.
  func optionalQuantity(_ name: String) throws(CommandFailure) -> Quantity {
    try optionalText(name) == nil ? 0 : try quantity(name)
  }

  func span(_ name: String) throws(CommandFailure) -> Timestamp? {
    guard let text = try optionalText(name) else { return nil }
    guard text != "0" else { return 0 }
    guard let span = TimeSpan.parse(text) else { throw refusal(name, "expected a duration such as 30s or 5m") }
    return span
  }

  func quantity(_ name: String) throws(CommandFailure) -> Quantity {
    try typed(name) { try TypedDecimal.quantity($0) }
  }
}
