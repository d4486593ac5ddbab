// Accounts in liquidation, and the funds that cover their losses.

public struct LiquidationDocument: Codable, Sendable {
  public var account: HashText
  /// One of warned, book, auction, backstop, insolvent, tearUp or debt.
  public var stage: String
  public var equity: DecimalText
  public var maintenance: DecimalText
  /// What taking over all of its positions pays now.
  public var reward: DecimalText
  /// Oracle round in which it fell below its maintenance margin.
  public var found: UInt64
}

public struct FundShareDocument: Codable, Sendable {
  public var account: HashText
  public var amount: DecimalText
}

public struct FundsDocument: Codable, Sendable {
  public var insurance: DecimalText
  public var houseCapital: DecimalText
  public var defaultFund: DecimalText
  /// Trading fees that no quorum has moved.
  public var earnedFees: DecimalText
  public var claims: DecimalText
  /// The required default fund: the shortfall of the two worst-hit owners in one stress scenario (cover 2, LIQ-12).
  public var required: DecimalText
  /// The required house capital: a quarter of the required default fund.
  public var houseRequired: DecimalText
  /// The default fund divided by its required size; null if nothing is required.
  @Nullable public var coverage: DecimalText?
  public var members: [FundShareDocument]
  public var backstops: [FundShareDocument]
}

public struct LiquidationsDocument: Codable, Sendable {
  public var liquidations: [LiquidationDocument]
  /// How many accounts are warned, in liquidation or on sale, on all pages together.
  public var total: Int?
  public var funds: FundsDocument
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  /// The cursor of the next page; null on the last.
  @Nullable public var next: String?
}
