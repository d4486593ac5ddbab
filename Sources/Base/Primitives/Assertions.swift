/// The switch for `invariant`. `assert` cannot serve, because tests and simulations run optimised builds.
public enum Assertions {
  /// True in tests and simulations. The executable sets it once, before it starts a thread.
  nonisolated(unsafe) public static var areEnabled: Bool = true
}

/// Stops the program if one of our own invariants is broken and assertions are enabled.
///
/// The condition must have no side effects, and no input from a peer, client or disk may be able to make it false.
@inlinable public func invariant(
  _ condition: @autoclosure () -> Bool, _ message: StaticString, file: StaticString = #fileID, line: UInt = #line
) {
  if Assertions.areEnabled && !condition() { invariantFailure(message, file: file, line: line) }
}

@usableFromInline @inline(never) func invariantFailure(_ message: StaticString, file: StaticString, line: UInt) {
  #if MUTANTS
    // A mutant or an inverted rule breaks invariants on purpose, and its test has to survive to report it.
    if Mutant.active != nil || ProtocolRules.inverted != nil { return }
  #endif
  // Unlike `preconditionFailure`, this prints its message in an optimised build.
  fatalError("broken invariant: \(message)", file: file, line: line)
}
