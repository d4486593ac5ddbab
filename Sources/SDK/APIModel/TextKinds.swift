// What the strings of the documents hold. The compiler sees only `String`. `make docs` makes a schema of each name, and
// gives the Python models a fitting type, such as `Decimal` or `datetime`.

/// A decimal number, never in scientific notation.
/// - Pattern: `^-?[0-9]+([.][0-9]+)?$`
public typealias DecimalText = String

/// A decimal number, or the empty string while there is none.
/// - Pattern: `^(-?[0-9]+([.][0-9]+)?)?$`
public typealias DecimalOrEmptyText = String

/// A 64-bit ID in decimal. Many readers of JSON would round it if it were a number.
/// - Pattern: `^[0-9]+$`
public typealias IntegerText = String

/// 32 bytes in lower-case hexadecimal.
/// - Pattern: `^[0-9a-f]{64}$`
public typealias HashText = String

/// Bytes in lower-case hexadecimal.
/// - Pattern: `^([0-9a-f]{2})*$`
public typealias HexText = String

/// An account's hexadecimal ID, or its address in Bech32m.
/// - Pattern: `^([0-9a-f]{64}|novation1[02-9ac-hj-np-z]{58})$`
public typealias AccountText = String

/// A time in ISO 8601, in UTC.
/// - Format: date-time
public typealias TimeText = String

/// - Values: buy, sell
public typealias SideText = String

/// The consistency level at which the state was read.
/// - Values: linearizable, causal, local, speculative
public typealias ConsistencyText = String

/// The rule that refuses: cash, initialMargin, outageAddOn, reserve, openGain, stalePrice, debt or gapAllowance. Others
/// may be added. In a receipt it stands beside a code that several rules have. It is not proven, and only the answer to
/// the submission has it.
public typealias BindingRuleText = String

/// Only beside the rule `gapAllowance`, from protocol version 6: a deposit in USD with which the same request, or the
/// rest of the order, has room (GAP-6). Absent if it is a counterparty that lacks room.
public typealias GapDepositText = DecimalText

/// A layer of the default waterfall. From protocol version 4, `otherTraders` are the winners of the price step.
/// - Values: ownShares, houseCapital, insurance, defaultFund, assessment, otherTraders
public typealias StressLayerText = String
