// Options that several commands share.

package import ArgumentParser
import Client
package import Platform
import Primitives
package import Sodium

package struct JSONFlag: ParsableArguments {
  @Flag(help: "Print one JSON document.") package var json = false

  package init() {}
}

package struct TimeoutOption: ParsableArguments {
  @Option(help: "Maximum time to wait, from 1s to 5m, such as 30s or 2m.") package var timeout = Seconds(value: 30)

  package init() {}
}

package struct KeyOption: ParsableArguments {
  @Option(
    help: "Key to sign with: a key file, a name in the keystore, agent:NAME in ssh-agent, or credential:NAME.",
    completion: .file())
  package var key: String
  @OptionGroup package var password: PasswordOption

  package init() {}

  /// Opens the key; says on standard error what is unsafe about it.
  package func open(socket: String?) throws -> any KeyHolder { try Self.open(key, password: password, socket: socket) }

  static func open(_ key: String, password: PasswordOption, socket: String?) throws -> any KeyHolder {
    if let held = try KeyLocator.agentKey(key) { return held }
    let loaded = try KeyLocator(socket: socket).load(key)
    for warning in loaded.warnings { Terminal.error.line(Terminal.error.style(.yellow, "warning:") + " " + warning) }
    return try loaded.open(password: password.existing(for: loaded.file.name))
  }
}

package struct PasswordOption: ParsableArguments {
  @Option(
    help: "File or credential:NAME whose first line is the password. (default: prompt on the terminal)",
    completion: .file())
  package var passwordFile: String?

  package init() {}

  package var source: SecretSource? {
    get throws {
      guard let passwordFile else { return nil }
      guard let source = SecretSource(passwordFile) else {
        throw ValidationError("--password-file is \"\(passwordFile)\", but must be a path or credential:NAME.")
      }
      return source
    }
  }

  /// Asks for the password of an existing key, only when called.
  package func existing(for name: String) throws -> () throws(KeyError) -> SecretBytes {
    let source = try source
    return { () throws(KeyError) in
      if let source { return try Password.read(from: source) }
      return try Password.prompt("Password of key \"\(name)\": ")
    }
  }

  /// The password of a key that is being made.
  package func new() throws -> SecretBytes {
    guard let source = try source else { return try Password.promptNew() }
    guard let password = Password.typed(try Password.read(from: source)) else {
      throw KeyError("\(try source.resolved()): the first line is empty", hint: "put the password on the first line")
    }
    return password
  }
}

/// A whole number of seconds, written with or without a unit.
package struct Seconds: ExpressibleByArgument, CustomStringConvertible {
  package var value: Int64

  package init(value: Int64) { self.value = value }

  package init?(argument: String) {
    guard let span = TimeSpan.parse(argument) ?? Int64(argument)?.multiplied(by: Duration64.second),
      (Duration64.second...300 * Duration64.second).contains(span)
    else { return nil }
    value = (span + Duration64.second - 1) / Duration64.second
  }

  package var description: String { "\(value)s" }
  package var defaultValueDescription: String { description }
  package var duration: Duration { .seconds(value) }
}
