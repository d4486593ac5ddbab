// Options and arguments that take an ID, a key or a hash, alone or as an alternative to a name.

import ArgumentParser
import Platform

package enum IDArgument {
  /// For `transform:`. The command then sees the digits without `0x`. Free text, such as a withdrawal's destination, must not
  /// pass through this, because its `0x` may matter.
  @Sendable package static func read(_ text: String) throws -> String {
    if TypedID.isShortened(text) { throw ValidationError("it is shortened; \(TypedID.shortenedAdvice).") }
    return TypedID.digits(text)
  }
}
