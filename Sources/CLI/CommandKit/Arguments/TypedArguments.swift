// The values that options take. Unlike `ExpressibleByArgument`, a `TypedArgument` says why it refuses a text.

package import ArgumentParser
package import Platform
package import Primitives

package protocol TypedArgument: Sendable {
  init(typed text: String) throws(TypedValueError)
}

extension TypedArgument {
  /// For `transform:`. ArgumentParser puts the option and its value before the message.
  @Sendable package static func read(_ text: String) throws -> Self {
    do {
      return try Self(typed: text)
    } catch {
      throw ValidationError("it \(error.reason)\(error.reason.hasSuffix("?") ? "" : ".")")
    }
  }
}

extension Option {
  package init(help: ArgumentHelp) where Value: TypedArgument { self.init(help: help, transform: Value.read) }

  package init<Typed: TypedArgument>(help: ArgumentHelp) where Value == Typed? {
    self.init(help: help, transform: Typed.read)
  }

  package init<Typed: TypedArgument>(wrappedValue: [Typed], help: ArgumentHelp) where Value == [Typed] {
    self.init(wrappedValue: wrappedValue, help: help, transform: Typed.read)
  }
}

extension Argument {
  package init(help: ArgumentHelp) where Value: TypedArgument { self.init(help: help, transform: Value.read) }
}

/// USD with at most six decimals.
package struct MoneyArgument: TypedArgument, CustomStringConvertible {
  package let value: Int64

  package init(typed text: String) throws(TypedValueError) { value = try TypedDecimal.money(text) }
  package var description: String { HumanText.decimal(Decimal.format(value, scale: Decimal.moneyScale)) }
}

/// Contracts with at most three decimals.
package struct QuantityArgument: TypedArgument, CustomStringConvertible {
  package let value: Int64

  package init(typed text: String) throws(TypedValueError) { value = try TypedDecimal.quantity(text) }
  package var description: String { HumanText.decimal(Decimal.format(value, scale: Decimal.quantityScale)) }
}

/// An annual volatility in 1e-6, within the range of a volatility order (X1).
package struct VolatilityArgument: TypedArgument {
  package let value: Int64

  package init(typed text: String) throws(TypedValueError) {
    value = try TypedDecimal.volatility(text)
    guard (10_000...20_000_000).contains(value) else {
      throw TypedValueError(text, "is not from 1% to 2000%; write 65% as 65% or 0.65")
    }
  }
}

/// A share in 1e-6, written with a % sign.
package struct PercentArgument: TypedArgument {
  package let value: Int64

  package init(typed text: String) throws(TypedValueError) { value = try TypedDecimal.percentage(text, scale: 6) }
}

/// An instant. A date alone is its midnight UTC.
package struct TimeArgument: TypedArgument {
  package let value: Timestamp

  package init(typed text: String) throws(TypedValueError) { value = try TypedTime(text).time }
}

/// Nanoseconds, from a number with a unit.
package struct SpanArgument: TypedArgument {
  package let value: Timestamp

  package init(typed text: String) throws(TypedValueError) {
    guard let span: Timestamp = TimeSpan.parse(text) else {
      throw TypedValueError(text, "is not a duration, such as 30s, 5m or 1h")
    }
    value = span
  }

  package func require(in range: ClosedRange<Timestamp>, _ option: String) throws {
    if range.contains(value) { return }
    let (low, high): (String, String) = (TimeSpan.format(range.lowerBound), TimeSpan.format(range.upperBound))
    throw ValidationError("\(option) is \(TimeSpan.format(value)), but must be from \(low) to \(high).")
  }
}

/// Whole milliseconds: a number, or a duration with a unit.
package struct MillisecondsArgument: TypedArgument {
  package let value: Int64

  package init(typed text: String) throws(TypedValueError) {
    value = try TypedDecimal.duration(text, in: Duration64.millisecond)
  }
}

/// One of several words, in any case and with or without hyphens.
package protocol WordArgument: ExpressibleByArgument, CaseIterable, RawRepresentable where RawValue == String {}

extension WordArgument {
  package init?(argument: String) {
    guard let word: String = TypedName.match(argument, in: Self.allCases.map(\.rawValue)) else { return nil }
    self.init(rawValue: word)
  }
}

package enum SideArgument: String, WordArgument { case buy, sell }

extension Option where Value == UInt64? {
  /// A client ID, whose help and error state its range.
  package init(clientID help: String) {
    let range = "a whole number from 0 to \(UInt64.max)"
    self.init(help: "\(help) It is \(range).") { (text: String) -> UInt64 in
      guard let id = UInt64(text) else { throw ValidationError("it must be \(range).") }
      return id
    }
  }
}
