// `--fail-if-halted`: an exit code for a network in which no block becomes final.

package import APIModel
import ArgumentParser
import Platform

/// It is a flag, because scripts use the same commands to ask whether a node runs at all.
package struct HaltFlag: ParsableArguments {
  @Flag(help: "Exit with 6 if the node has seen no block for ten seconds.") package var failIfHalted = false

  package init() {}

  package func check(_ halt: StatusDocument.Halt?) throws {
    guard failIfHalted, let halt else { return }
    let message = halt.permanent ? "the network has halted for good" : "no block for \(halt.seconds) s"
    throw CommandFailure(.halted, message, hint: "see docs/recovery.md")
  }
}
