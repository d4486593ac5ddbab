// An account's P&L for a period, with its positions, marks and equity at both ends.

import APIModel
import Client
public import FoundationEssentials
public import NovationTypes

/// An account's P&L for a period, in dollars. The opening equity, `deposits`, `transfers`, `collateral` and `net` add up exactly
/// to the closing equity.
public struct Profit: Sendable, Hashable {
  /// The account at one end of the period.
  public struct Balance: Sendable, Hashable {
    /// In market time.
    public let time: Date
    /// The last block that it includes.
    public let height: UInt64
    /// The cash balance.
    public let cash: FixedDecimal
    /// The cash plus the values of the positions.
    public let equity: FixedDecimal

    init(_ balance: ProfitDocument.Balance) throws(MalformedField) {
      time = try balance.time.asTime
      height = balance.height
      cash = try balance.cash.asDecimal
      equity = try balance.equity.asDecimal
    }
  }

  /// A position at one end of the period.
  public struct Holding: Sendable, Hashable {
    /// Contracts; negative for a short position.
    public let quantity: FixedDecimal
    /// Nil without a position or a price.
    public let markPrice: FixedDecimal?
    /// What it adds to the equity: an option's worth at the mark, or a future's unpaid gain with its funding.
    public let value: FixedDecimal

    init(_ holding: ProfitDocument.Holding?) throws(MalformedField) {
      guard let holding else { throw MalformedField("a position lacks one end of the period") }
      quantity = try holding.quantity.asDecimal
      markPrice = try holding.markPrice?.asDecimal
      value = try holding.value.asDecimal
    }
  }

  /// The period's P&L in one instrument.
  public struct Line: Sendable, Hashable {
    /// Such as `BTC-27MAR26-100000-C`.
    public let instrument: String
    /// The position when the period began.
    public let opening: Holding
    /// The position when the period ended.
    public let closing: Holding
    /// From closed and settled contracts, before fees and funding.
    public let realised: FixedDecimal
    /// The change of the unrealised P&L.
    public let unrealised: FixedDecimal
    /// What a perpetual received, whether or not it is cash yet; negative if it paid. Zero for any other instrument.
    public let funding: FixedDecimal
    /// Trading fees less rebates.
    public let fees: FixedDecimal
    /// Realised plus unrealised plus funding, less fees.
    public let net: FixedDecimal

    init(_ position: ProfitDocument.Position) throws(MalformedField) {
      instrument = position.instrument
      opening = try Holding(position.opening)
      closing = try Holding(position.closing)
      realised = try position.realised.asDecimal
      unrealised = try position.unrealised.asDecimal
      funding = try position.funding?.asDecimal ?? 0
      fees = try position.fees.asDecimal
      net = try position.net.asDecimal
    }
  }

  /// The account when the period began.
  public let opening: Balance
  /// The account when the period ended.
  public let closing: Balance
  /// Every instrument that was held at either end, or has a result in between.
  public let lines: [Line]
  /// From closed and settled contracts, before fees and funding.
  public let realised: FixedDecimal
  /// The change of the unrealised P&L.
  public let unrealised: FixedDecimal
  /// What perpetuals received, whether or not it is cash yet; negative if they paid.
  public let funding: FixedDecimal
  /// All fees less rebates, including those that belong to no instrument.
  public let fees: FixedDecimal
  /// Liquidation fees and rewards, and losses from defaults; negative for a loss.
  public let liquidation: FixedDecimal
  /// Realised plus unrealised plus funding plus liquidation, less fees.
  public let net: FixedDecimal
  /// Deposits less withdrawals.
  public let deposits: FixedDecimal
  /// What came from other accounts, less what went to them.
  public let transfers: FixedDecimal
  /// What came back from the default fund and a validator's bond; negative for what was posted.
  public let collateral: FixedDecimal

  init(_ profit: ProfitDocument) throws {
    guard let period = profit.period else { throw MalformedField("the node has ignored the period") }
    opening = try Balance(period.opening)
    closing = try Balance(period.closing)
    lines = try profit.positions.map(Line.init)
    realised = try profit.totals.realised.asDecimal
    unrealised = try profit.totals.unrealised.asDecimal
    funding = try profit.totals.funding?.asDecimal ?? 0
    fees = try profit.totals.fees.asDecimal
    liquidation = try profit.totals.liquidation.asDecimal
    net = try profit.totals.net.asDecimal
    deposits = try profit.reconciliation.deposits.asDecimal
    transfers = try profit.reconciliation.transfers.asDecimal
    collateral = try profit.reconciliation.collateral.asDecimal
  }
}

extension NodeClient {
  /// The P&L of the account with this id or address, between two whole minutes of market time. Without `until`, the period ends
  /// with the latest block. A period that the node cannot answer throws `refused`, with what it can answer.
  public func pnl(of account: String, since: Date, until: Date? = nil) async throws(NovationError) -> Profit {
    let path = try RequestPath("accounts", Self.id(of: account), "pnl").with("since", Self.text(of: since))
      .with("until", until.map(Self.text))
    return try await read(path) { (profit: ProfitDocument, _) in try Profit(profit) }
  }

  static func text(of date: Date) throws(NovationError) -> String {
    guard let text = date.asText else { throw .invalid("a period must lie between the years 1678 and 2261") }
    return text
  }
}
