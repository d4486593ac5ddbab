// The values that options take. Unlike `ExpressibleByArgument`, a `TypedArgument` says why it refuses a text.

import ArgumentParser
import Platform
import Primitives

protocol TypedArgument: Sendable {
  init(typed text: String) throws(TypedValueError)
}

extension TypedArgument {
  /// For `transform:`. ArgumentParser puts the option and its value before the message.
  @Sendable static func read(_ text: String) throws -> Self {
    do {
      return try Self(typed: text)
    } catch {
      throw ValidationError("it \(error.reason)\(error.reason.hasSuffix("?") ? "" : ".")")
    }
  }
}

extension Option {
  init(help: ArgumentHelp) where Value: TypedArgument { self.init(help: help, transform: Value.read) }

  init<Typed: TypedArgument>(help: ArgumentHelp) where Value == Typed? { self.init(help: help, transform: Typed.read) }

  init<Typed: TypedArgument>(wrappedValue: [Typed], help: ArgumentHelp) where Value == [Typed] {
    self.init(wrappedValue: wrappedValue, help: help, transform: Typed.read)
  }
}

extension Argument {
  init(help: ArgumentHelp) where Value: TypedArgument { self.init(help: help, transform: Value.read) }
}

/// USD with at most six decimals.
struct MoneyArgument: TypedArgument, CustomStringConvertible {
  let value: Int64

  init(typed text: String) throws(TypedValueError) { value = try TypedDecimal.money(text) }
  var description: String { HumanText.decimal(Decimal.format(value, scale: Decimal.moneyScale)) }
}

/// Contracts with at most three decimals.
struct QuantityArgument: TypedArgument, CustomStringConvertible {
  let value: Int64

  init(typed text: String) throws(TypedValueError) { value = try TypedDecimal.quantity(text) }
  var description: String { HumanText.decimal(Decimal.format(value, scale: Decimal.quantityScale)) }
}

/// An annual volatility in 1e-6, within the range of a volatility order (X1).
struct VolatilityArgument: TypedArgument {
  let value: Int64

  init(typed text: String) throws(TypedValueError) {
    value = try TypedDecimal.volatility(text)
    guard (10_000...20_000_000).contains(value) else {
      throw TypedValueError(text, "is not from 1% to 2000%; write 65% as 65% or 0.65")
    }
  }
}

/// A share in 1e-6, written with a % sign.
struct PercentArgument: TypedArgument {
  let value: Int64

  init(typed text: String) throws(TypedValueError) { value = try TypedDecimal.percentage(text, scale: 6) }
}

/// An instant. A date alone is its midnight UTC.
struct TimeArgument: TypedArgument {
  let value: Timestamp

  init(typed text: String) throws(TypedValueError) { value = try TypedTime(text).time }
}

/// Whole milliseconds: a number, or a duration with a unit.
struct MillisecondsArgument: TypedArgument {
  let value: Int64

  init(typed text: String) throws(TypedValueError) {
    value = try TypedDecimal.duration(text, in: Duration64.millisecond)
  }
}

/// One of several words, in any case and with or without hyphens.
protocol WordArgument: ExpressibleByArgument, CaseIterable, RawRepresentable where RawValue == String {}

extension WordArgument {
  init?(argument: String) {
    guard let word: String = TypedName.match(argument, in: Self.allCases.map(\.rawValue)) else { return nil }
    self.init(rawValue: word)
  }
}
