// Whether a command checks for what looks like a mistake, and refuses it.
//
// It does so wherever it runs, because a script's mistake costs as much as a person's. Nobody is ever asked a question, since a
// script would wait for the answer for ever.

package import ArgumentParser

package struct StrictFlag: ParsableArguments {
  @Flag(
    name: .customLong("strict"), inversion: .prefixedNo,
    help: ArgumentHelp("Refuse what looks like a mistake. --no-strict skips these checks.", visibility: .hidden))
  package var isStrict: Bool = true

  package init() {}
}
