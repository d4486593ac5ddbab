// An account's P&L, since its history began or for a period.

/// The blocks that an answer is made from.
public struct CoverageDocument: Codable, Sendable {
  /// False if this node lacks earlier blocks.
  public let complete: Bool
  public let fromHeight: UInt64
  public let fromTime: TimeText

  public init(complete: Bool, fromHeight: UInt64, fromTime: String) {
    self.complete = complete
    self.fromHeight = fromHeight
    self.fromTime = fromTime
  }
}

/// P&L at exactly this height. With `period`, every figure is that of the period, and `unrealised` is its change.
public struct ProfitDocument: Codable, Sendable {
  /// A position at one end of a period.
  public struct Holding: Codable, Sendable {
    public let quantity: DecimalText
    /// Null without a position or a price.
    @Nullable public var markPrice: DecimalText?
    /// What it adds to the equity: an option's worth at the mark, or a future's unpaid gain with its funding.
    public let value: DecimalText

    public init(quantity: String, markPrice: String?, value: String) {
      self.quantity = quantity
      self.markPrice = markPrice
      self.value = value
    }
  }

  /// P&L in one instrument.
  public struct Position: Codable, Sendable {
    public let instrument: String
    public let quantity: DecimalText
    /// Without funding. Null, like the mark, for a closed position.
    @Nullable public var averagePrice: DecimalText?
    @Nullable public var markPrice: DecimalText?
    /// Before fees and funding.
    public let realised: DecimalText
    /// Without funding.
    public let unrealised: DecimalText
    /// Only for a perpetual: what it has received, whether or not that is cash yet; negative if it paid.
    public let funding: DecimalText?
    public let fees: DecimalText
    /// Realised plus unrealised plus funding, less fees.
    public let net: DecimalText
    /// Only for a period, like `closing`.
    public var opening: Holding?
    public var closing: Holding?

    public init(
      instrument: String, quantity: String, averagePrice: String?, markPrice: String?, realised: String,
      unrealised: String, funding: String?, fees: String, net: String
    ) {
      self.instrument = instrument
      self.quantity = quantity
      self.realised = realised
      self.unrealised = unrealised
      self.funding = funding
      self.fees = fees
      self.net = net
      self.averagePrice = averagePrice
      self.markPrice = markPrice
    }
  }

  /// Over all positions, on every page. The fees include those of position transfers and sealed orders.
  public struct Totals: Codable, Sendable {
    /// Before fees and funding.
    public let realised: DecimalText
    /// Without funding.
    public let unrealised: DecimalText
    /// What perpetuals have received, whether or not it is cash yet; negative if they paid. Release 0.6.0 omits it.
    public let funding: DecimalText?
    public let fees: DecimalText
    /// Liquidation fees and rewards, and losses from defaults and slashing; negative for a loss.
    public let liquidation: DecimalText
    /// Realised plus unrealised plus funding plus liquidation, less fees.
    public let net: DecimalText

    public init(realised: String, unrealised: String, funding: String, fees: String, liquidation: String, net: String) {
      self.realised = realised
      self.unrealised = unrealised
      self.funding = funding
      self.fees = fees
      self.liquidation = liquidation
      self.net = net
    }
  }

  /// Opening, deposits, transfers, collateral and the net P&L add up to `equity`.
  public struct Reconciliation: Codable, Sendable {
    /// For a period, its opening equity.
    public let opening: DecimalText
    public let deposits: DecimalText
    public let transfers: DecimalText
    public let collateral: DecimalText
    /// Cash and positions at their marks. The margin of a collateralised account counts only its cash.
    public let equity: DecimalText
    public let cash: DecimalText

    public init(opening: String, deposits: String, transfers: String, collateral: String, equity: String, cash: String)
    {
      self.opening = opening
      self.deposits = deposits
      self.transfers = transfers
      self.collateral = collateral
      self.equity = equity
      self.cash = cash
    }
  }

  /// The account at one end of a period.
  public struct Balance: Codable, Sendable {
    /// In market time.
    public let time: TimeText
    /// The last block that it includes.
    public let height: UInt64
    public let cash: DecimalText
    /// The cash plus the values of the positions.
    public let equity: DecimalText

    public init(time: String, height: UInt64, cash: String, equity: String) {
      self.time = time
      self.height = height
      self.cash = cash
      self.equity = equity
    }
  }

  public struct Period: Codable, Sendable {
    public let opening: Balance
    public let closing: Balance

    public init(opening: Balance, closing: Balance) {
      self.opening = opening
      self.closing = closing
    }
  }

  public let account: HashText
  /// The open positions, on the first page, and then closed ones. A period has all of its instruments on one page.
  public let positions: [Position]
  /// The cursor of the next page; null on the last.
  @Nullable public var next: String?
  public let totals: Totals
  public let reconciliation: Reconciliation
  /// Only if the request has since or until.
  public var period: Period?
  public let coverage: CoverageDocument
  public let height: UInt64
  public let stateRoot: HashText
  public let consistency: ConsistencyText

  public init(
    account: String, positions: [Position], totals: Totals, reconciliation: Reconciliation, coverage: CoverageDocument,
    at point: ReadPoint
  ) {
    self.account = account
    self.positions = positions
    self.totals = totals
    self.reconciliation = reconciliation
    self.coverage = coverage
    height = point.height
    stateRoot = point.stateRoot
    consistency = point.consistency
  }
}
