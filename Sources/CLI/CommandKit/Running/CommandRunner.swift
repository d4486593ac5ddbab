// Runs the command that the arguments name and turns every end into the exit codes of `docs/api-and-proofs.md`.

package import ArgumentParser
import Glibc
import Platform

package enum CommandRunner {
  package static func run(_ root: any AsyncParsableCommand.Type) async {
    var code = await result(of: root)
    if code == 0, let reason = Terminal.outputFailure {
      say("cannot write standard output: \(reason); the output is incomplete")
      code = CommandFailure.Code.failed.rawValue
    }
    if code != 0 { exit(code) }
  }

  private static func result(of root: any AsyncParsableCommand.Type) async -> Int32 {
    do {
      let typed: [String] = PathArguments.expanded(Array(CommandLine.arguments.dropFirst()))
      let words = try TypedCommandLine.normalised(typed, root: root)
      var command = try root.parseAsRoot(words)
      try RepeatedOptions.refuse(in: words, of: type(of: command))
      if var asynchronous = command as? any AsyncParsableCommand {
        try await asynchronous.run()
      } else {
        try command.run()
      }
      return 0
    } catch {
      return report(error, root)
    }
  }

  /// Says what happened and gives the exit code.
  private static func report(_ error: any Error, _ root: any ParsableCommand.Type) -> Int32 {
    if let failure = error as? CommandFailure {
      say(failure.description)
      return failure.code.exitStatus
    }
    if let failure = error as? KeyError {
      say(failure.description)
      return failure.code.exitStatus
    }
    if let incurable = error as? IncurableFailure {
      say(incurable.failure.description)
      return incurable.exitStatus
    }
    if let code = error as? ExitCode { return code.rawValue }
    let code = root.exitCode(for: error)
    if code == .success {
      Terminal.output.line(wrappingUsage(root.fullMessage(for: error), for: .output))
      return 0
    }
    if code == .validationFailure {
      let message: String = printableLines(root.fullMessage(for: error)).joined(separator: "\n")
      Terminal.error.line(wrappingUsage(message, for: .error))
      return CommandFailure.Code.usage.rawValue
    }
    say(root.message(for: error))
    return CommandFailure.Code.failed.rawValue
  }

  /// ArgumentParser wraps all of its help but the usage line.
  private static func wrappingUsage(_ message: String, for terminal: Terminal) -> String {
    let width = terminal.style.isPiped ? TextLayout.standardWidth : terminal.style.width
    return message.split(separator: "\n", omittingEmptySubsequences: false)
      .flatMap { $0.lowercased().hasPrefix("usage: ") ? TextLayout.wrap($0, width: width, indent: 9) : [String($0)] }
      .joined(separator: "\n")
  }

  private static func say(_ message: String) {
    // Further lines are indented, so that text quoted in the message cannot pass for a message or a log line.
    let text: String = printableLines(message).joined(separator: "\n       ")
    Terminal.error.line(ServiceJournal.error(Terminal.error.style(.red, "error:") + " " + text))
  }

  private static func printableLines(_ text: String) -> [String] {
    text.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false).map { printable(String($0)) }
  }
}

/// Errors whose description is a sentence for the operator, as failures of the command.
package func explained<Value>(_ body: () throws -> Value) throws -> Value {
  do {
    return try body()
  } catch let error as CommandFailure {
    throw error
  } catch {
    throw CommandFailure(.failed, "\(error)")
  }
}

extension Terminal {
  package static func warn(_ text: String) { error.line(error.style(.yellow, "warning:") + " " + text) }
}
