// The prompt of an interactive shell on a real pseudo-terminal, which `script` provides.

import Testing

@testable import NetworkFixtures

enum Prompt {
  /// The line that runs the executable with these arguments, none of which has a quote.
  static func line(_ arguments: [String]) throws -> String {
    let path: String = try #require(Program.path)
    return ([path] + arguments).map { "'\($0)'" }.joined(separator: " ")
  }

  /// Runs a line as the shell runs a typed one. A terminal has one screen, so `output` and `error` both have all of it.
  static func enter(_ line: String, in folder: TemporaryFolder) -> Program.Result {
    // Without the `exit`, the shell would replace itself with the command.
    folder.write("typed.sh", line + "\nexit $?\n")
    let shell = "stty cols 500; HOME=\(folder.directory) NO_COLOR=1 bash --norc -ic '. \(folder.path("typed.sh"))'"
    let result = Program.runTool(["script", "-qec", shell, "/dev/null"])
    return Program.Result(code: result.code, output: result.output, error: result.output)
  }
}
