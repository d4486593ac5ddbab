// Decides whether a command refuses what looks like a mistake, or only warns of it.
//
// A person wants to be stopped, and can repeat the command. A script that ran under an earlier release must keep running, so it
// is stopped only if it asks for that. Nobody is ever asked a question, because a script would wait for the answer for ever.

package import ArgumentParser
import Glibc
import Platform

package struct StrictFlag: ParsableArguments {
  @Flag(
    help: ArgumentHelp("Refuse what looks like a mistake, as for a command typed at a prompt.", visibility: .hidden))
  package var strict: Bool = false

  package init() {}

  /// Whether to refuse. A command with `--json` is taken for a program's, wherever it runs.
  package func applies(isJSON: Bool) -> Bool { strict || (!isJSON && Self.isTypedAtPrompt) }

  /// A script that is started from a terminal inherits all three streams, so they alone prove nothing. But an interactive shell
  /// makes each typed command the leader of the terminal's foreground process group, while a script's commands stay in its group.
  private static var isTypedAtPrompt: Bool {
    guard Terminal.output.isInteractive, Terminal.error.isInteractive else { return false }
    return tcgetpgrp(STDIN_FILENO) == getpid() && !hasTerminalOfItsOwn
  }

  /// `ssh -t`, `docker run -t` and `sudo` give a command a new terminal, and so hide whether a script has called them.
  private static var hasTerminalOfItsOwn: Bool {
    if getsid(0) == getpid() { return true }
    guard let command = getenv("SUDO_COMMAND") else { return false }
    return String(cString: command).contains("novation")
  }
}
