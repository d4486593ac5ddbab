// The `novation` executable with which the laboratory starts nodes, relayers and replays.

import DevTools
import Glibc
import Platform

enum ProductExecutable {
  /// The one that `NOVATION_EXECUTABLE` names, or else the one beside this program.
  static func path() throws(CommandFailure) -> String {
    let beside = String(ChildProcess.ownProgram().reversed().drop { $0 != "/" }.reversed()) + "novation"
    let path = getenv("NOVATION_EXECUTABLE").map { String(cString: $0) } ?? beside
    guard access(path, X_OK) == 0 else {
      throw CommandFailure(
        .failed, "there is no executable at \(printable(path))", hint: "run `make lab`, or set NOVATION_EXECUTABLE")
    }
    return path
  }
}
