// Options that several commands share.

import ArgumentParser
import Client
import Platform
import Primitives
import Sodium

struct JSONFlag: ParsableArguments {
  @Flag(help: "Print one JSON document.") var json = false
}

struct TimeoutOption: ParsableArguments {
  @Option(help: "Maximum time to wait, from 1s to 5m, such as 30s or 2m.") var timeout = Seconds(value: 30)
}

struct KeyOption: ParsableArguments {
  @Option(
    help: "Key to sign with: a key file, a name in the keystore, agent:NAME in ssh-agent, or credential:NAME.",
    completion: .file())
  var key: String
  @OptionGroup var password: PasswordOption

  /// Opens the key; says on standard error what is unsafe about it.
  func open(socket: String?) throws -> any KeyHolder {
    if let held = try KeyLocator.agentKey(key) { return held }
    let loaded = try KeyLocator(socket: socket).load(key)
    for warning in loaded.warnings { Terminal.error.line(Terminal.error.style(.yellow, "warning:") + " " + warning) }
    return try loaded.open(password: password.existing(for: loaded.file.name))
  }
}

struct PasswordOption: ParsableArguments {
  @Option(
    help: "File or credential:NAME whose first line is the password. (default: prompt on the terminal)",
    completion: .file())
  var passwordFile: String?

  var source: SecretSource? {
    get throws {
      guard let passwordFile else { return nil }
      guard let source = SecretSource(passwordFile) else {
        throw ValidationError("--password-file is \"\(passwordFile)\", but must be a path or credential:NAME.")
      }
      return source
    }
  }
}

/// A whole number of seconds, written with or without a unit.
struct Seconds: ExpressibleByArgument, CustomStringConvertible {
  var value: Int64

  init(value: Int64) { self.value = value }

  init?(argument: String) {
    guard let span = TimeSpan.parse(argument) ?? Int64(argument)?.multiplied(by: Duration64.second),
      (Duration64.second...300 * Duration64.second).contains(span)
    else { return nil }
    value = (span + Duration64.second - 1) / Duration64.second
  }

  var description: String { "\(value)s" }
  var defaultValueDescription: String { description }
  var duration: Duration { .seconds(value) }
}
