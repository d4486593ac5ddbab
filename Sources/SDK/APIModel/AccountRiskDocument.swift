// `GET /v1/accounts/{id}/risk`: all that a screen shows of one account. Amounts and prices are decimal strings in USD.

public struct AccountRiskDocument: Codable, Sendable {
  /// The Greeks of a whole position: those of one long contract, times the signed quantity.
  public struct Greeks: Codable, Sendable {
    /// In units of the underlying.
    public var delta: DecimalText
    /// The change of `delta` when the price rises by one USD.
    public var gamma: DecimalText
    public var vegaPerPoint: DecimalText
    public var thetaPerDay: DecimalText

    public init(delta: String, gamma: String, vegaPerPoint: String, thetaPerDay: String) {
      self.delta = delta
      self.gamma = gamma
      self.vegaPerPoint = vegaPerPoint
      self.thetaPerDay = thetaPerDay
    }
  }

  public struct Position: Codable, Sendable {
    public var instrument: String
    /// Negative if it is short.
    public var quantity: DecimalText
    /// For a perpetual it includes the funding so far, and so is the break-even price.
    public var averagePrice: DecimalText
    /// Null, like `unrealised`, before the instrument's first price.
    @Nullable public var markPrice: DecimalText?
    @Nullable public var unrealised: DecimalText?
    /// Null without a price, and after the expiry.
    @Nullable public var greeks: Greeks?
    /// Only for a perpetual: its rate in `/v1/funding`.
    public var fundingRate: DecimalText?

    public init(
      instrument: String, quantity: String, averagePrice: String, markPrice: String?, unrealised: String?,
      greeks: Greeks?, fundingRate: String? = nil
    ) {
      self.instrument = instrument
      self.quantity = quantity
      self.averagePrice = averagePrice
      self.markPrice = markPrice
      self.unrealised = unrealised
      self.greeks = greeks
      self.fundingRate = fundingRate
    }
  }

  /// The totals of `/v1/accounts/{id}/pnl`, which come from the node's history index.
  public struct Profit: Codable, Sendable {
    /// With the funding of closed contracts.
    public var realised: DecimalText
    public var fees: DecimalText
    public var liquidation: DecimalText
    /// Realised and unrealised P&L and `liquidation`, less `fees`.
    public var net: DecimalText
    /// The time from which the totals count, or null if that is the genesis.
    @Nullable public var since: TimeText?

    public init(realised: String, fees: String, liquidation: String, net: String, since: String?) {
      self.realised = realised
      self.fees = fees
      self.liquidation = liquidation
      self.net = net
      self.since = since
    }
  }

  public enum LevelName: String, Codable, Sendable, CaseIterable { case initial, maintenance, stop }

  public struct Level: Codable, Sendable {
    public var level: LevelName
    public var amount: DecimalText
    /// Equity less `amount`. It is negative if the account is below the level.
    public var buffer: DecimalText

    public init(level: LevelName, amount: String, buffer: String) {
      self.level = level
      self.amount = amount
      self.buffer = buffer
    }
  }

  /// A price of the index, and its distance from the present one as a fraction: "-0.06" is a fall of 6 %.
  public struct Move: Codable, Sendable {
    public var price: DecimalText
    /// The distance from the present index, as a fraction of it.
    public var change: DecimalText

    public init(price: String, change: String) {
      self.price = price
      self.change = change
    }
  }

  /// The nearest moves that take equity below a level. A side is null if no move from -99 % to +900 % does so. Both are
  /// null if equity is below the level already.
  public struct Limit: Codable, Sendable {
    public var level: LevelName
    @Nullable public var fall: Move?
    @Nullable public var rise: Move?

    public init(level: LevelName, fall: Move?, rise: Move?) {
      self.level = level
      self.fall = fall
      self.rise = rise
    }
  }

  /// The outcome that sets the initial margin, with the worst of the open orders filled.
  public struct Scenario: Codable, Sendable {
    /// - Values: move, tail, skew, termStructure, dayPasses, basis, smileShapes, between, premiums
    public var kind: String
    /// A clause in lower case, such as "BTC rises by 18% and volatility rises". The wording may change.
    public var description: String
    /// The loss as it counts in the margin.
    public var loss: DecimalText

    public init(kind: String, description: String, loss: String) {
      self.kind = kind
      self.description = description
      self.loss = loss
    }
  }

  /// The account's cash and marked positions at one price of the index.
  public struct Point: Codable, Sendable {
    public var price: DecimalText
    public var value: DecimalText

    public init(price: String, value: String) {
      self.price = price
      self.value = value
    }
  }

  /// What a move of this underlying alone would do. It takes long to compute, so it can be some seconds old.
  public struct Outlook: Codable, Sendable {
    /// Null if no scenario loses, and for a fully collateralised account.
    @Nullable public var scenario: Scenario?
    /// In the order of `levels`. An outdated outlook leaves out a level that equity was below then, and has regained
    /// since.
    public var limits: [Limit]
    /// The account's value against the index, ascending by price like `atExpiry`.
    public var today: [Point]
    /// The first expiry of the positions, such as 27MAR26. It is null, and `atExpiry` empty, if no position expires.
    @Nullable public var expiry: String?
    /// The value at that expiry, if the index goes to each price and stays there.
    public var atExpiry: [Point]
    /// The state that it was computed from.
    public var height: UInt64
    /// True if the account or the prices have changed since, and the node is still computing the next outlook.
    public var isOutdated: Bool

    public init(
      scenario: Scenario?, limits: [Limit], today: [Point], expiry: String?, atExpiry: [Point], height: UInt64,
      isOutdated: Bool
    ) {
      self.scenario = scenario
      self.limits = limits
      self.today = today
      self.expiry = expiry
      self.atExpiry = atExpiry
      self.height = height
      self.isOutdated = isOutdated
    }
  }

  /// An underlying in which the account has positions or orders.
  public struct Underlying: Codable, Sendable {
    public var symbol: String
    /// Null before its first price.
    @Nullable public var index: DecimalText?
    /// Whether a price that values the positions is missing, in doubt or more than 3 s old.
    public var isPriceStale: Bool
    /// The sums over its positions, or null if it has none with a price.
    @Nullable public var greeks: AccountGreeksDocument.Total?
    /// Null without an index, and while the node computes the first one.
    @Nullable public var outlook: Outlook?

    public init(
      symbol: String, index: String?, isPriceStale: Bool, greeks: AccountGreeksDocument.Total?, outlook: Outlook?
    ) {
      self.symbol = symbol
      self.index = index
      self.isPriceStale = isPriceStale
      self.greeks = greeks
      self.outlook = outlook
    }
  }

  /// The first expiry of the account's positions, in any underlying.
  public struct NextExpiry: Codable, Sendable {
    /// Its name, such as 27MAR26.
    public var expiry: String
    /// In market time, like `fadesAt`.
    public var expiresAt: TimeText
    /// In real seconds, like `secondsToFade`. Each is zero once its time has come.
    public var secondsToExpiry: Int64
    /// The start of the settlement window. From then on the expiring contracts hedge less and less, so the margins move
    /// towards those of `after`.
    public var fadesAt: TimeText
    public var secondsToFade: Int64
    /// Null if a price is missing, and while the node computes the first outlook for this expiry.
    @Nullable public var after: AfterExpiry?

    public init(
      expiry: String, expiresAt: String, secondsToExpiry: Int64, fadesAt: String, secondsToFade: Int64,
      after: AfterExpiry?
    ) {
      self.expiry = expiry
      self.expiresAt = expiresAt
      self.secondsToExpiry = secondsToExpiry
      self.fadesAt = fadesAt
      self.secondsToFade = secondsToFade
      self.after = after
    }
  }

  /// The account once an expiry has settled, if prices and volatilities stay as they are. It is computed with the outlooks, so
  /// it can be some seconds old.
  public struct AfterExpiry: Codable, Sendable {
    public var equity: DecimalText
    /// From the highest down.
    public var levels: [Level]
    /// For each of the account's `underlyings`.
    public var deltas: [Delta]
    /// The lowest level that equity would be below, or null if there is none. It also covers the last moment before the
    /// expiry, when the margins can be higher than in `levels`.
    @Nullable public var breach: Level?
    /// The state that it was computed from.
    public var height: UInt64
    /// True if the account or the prices have changed since, and the node is still computing the next outlook.
    public var isOutdated: Bool

    public init(equity: String, levels: [Level], deltas: [Delta], breach: Level?, height: UInt64, isOutdated: Bool) {
      self.equity = equity
      self.levels = levels
      self.deltas = deltas
      self.breach = breach
      self.height = height
      self.isOutdated = isOutdated
    }
  }

  /// The sum over the positions in one underlying.
  public struct Delta: Codable, Sendable {
    public var underlying: String
    /// In units of the underlying.
    public var delta: DecimalText

    public init(underlying: String, delta: String) {
      self.underlying = underlying
      self.delta = delta
    }
  }

  /// A market maker has thousands of orders, so only this many of each kind are listed.
  public static let ordersMax: Int = 200

  public var account: HashText
  public var cash: DecimalText
  /// Cash and all positions at their marks. It differs from `margin.equity` only if the account is fully collateralised.
  public var value: DecimalText
  public var margin: MarginDocument
  /// From the highest down. Before protocol version 4 there is no stop level.
  public var levels: [Level]
  /// Absent if the account has no position that expires.
  public var nextExpiry: NextExpiry?
  /// The sum over the positions that have a mark.
  public var unrealised: DecimalText
  /// Null while the history index is off or behind, and for a pool.
  @Nullable public var profit: Profit?
  /// Those in which the account has positions or orders.
  public var underlyings: [Underlying]
  public var positions: [Position]
  /// The oldest 200 of `orderCount`, without `totalFilled`.
  public var orders: [OrderDocument]
  public var orderCount: Int
  /// The oldest 200 of `triggerCount` stops and take-profits.
  public var triggers: [TriggerDocument]
  public var triggerCount: Int
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(
    account: String, cash: String, value: String, margin: MarginDocument, levels: [Level], nextExpiry: NextExpiry?,
    unrealised: String, profit: Profit?, underlyings: [Underlying], positions: [Position], orders: [OrderDocument],
    orderCount: Int,
    triggers: [TriggerDocument], triggerCount: Int, height: UInt64, stateRoot: String, consistency: String
  ) {
    self.account = account
    self.cash = cash
    self.value = value
    self.margin = margin
    self.levels = levels
    self.nextExpiry = nextExpiry
    self.unrealised = unrealised
    self.profit = profit
    self.underlyings = underlyings
    self.positions = positions
    self.orders = orders
    self.orderCount = orderCount
    self.triggers = triggers
    self.triggerCount = triggerCount
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

extension AccountRiskDocument {
  /// Whether an index or a position's mark is missing.
  public var lacksPrice: Bool {
    underlyings.contains { $0.index == nil } || positions.contains { $0.markPrice == nil }
  }

  /// Whether `averagePrice` includes funding in some position, and so should be called the break-even price.
  public var holdsPerpetual: Bool { positions.contains { $0.fundingRate != nil } }
}
