// Turns the paths of a configuration file into absolute ones, and catches those that cannot be what was meant.

import Glibc
import Platform
import Primitives

struct ConfiguredPaths {
  /// Where relative paths start.
  private let directory: String

  /// Relative paths start at the directory of `file` as it was named. If that name goes through a symbolic link and the
  /// node's files are only found from the real file, they start there.
  init(file: String, _ configuration: NodeConfiguration) {
    let named: String = FilePaths.directory(of: FilePaths.absolute(file))
    guard let buffer = realpath(file, nil) else {
      directory = named
      return
    }
    defer { free(buffer) }
    let real: String = FilePaths.directory(of: String(cString: buffer))
    let inputs: [String] = [configuration.node.genesis, configuration.identity.key].filter(Self.isRelative)
    let all: [String] = inputs + [configuration.node.home + "/ledger"].filter(Self.isRelative)
    func found(_ paths: [String], in directory: String) -> Int {
      paths.count { FileAccess.exists(FilePaths.resolve(TypedPath.expandingHome($0, in: directory), in: directory)) }
    }
    let isIncomplete: Bool = found(inputs, in: named) < inputs.count || found(all, in: named) == 0
    directory = isIncomplete && found(all, in: real) > found(all, in: named) ? real : named
  }

  func absolute(_ text: String) -> String {
    FilePaths.resolve(TypedPath.expandingHome(text, in: directory), in: directory)
  }

  /// Why `text` is refused, or nil. Whatever exists is accepted, however odd its name.
  func refusal(of text: String, isSecret: Bool) -> String? {
    guard !text.utf8.contains(0) else { return "a path cannot contain a NUL character" }
    let path: String = absolute(text)
    guard let problem = PathProblem.find(at: path) else { return nil }
    if isSecret, text.contains("novation-key-") && text.contains("=") || Self.isKeyMaterial(text) {
      return "expected the path of a file, found what looks like a key or password itself (not shown); "
        + "give the path of the file that holds it"
    }
    guard problem.kind == .absent else { return nil }
    let missing: [Substring] = path.dropFirst(FilePaths.directory(of: problem.culprit).count).split(separator: "/")
    return missing.lazy.compactMap(TypedPath.slip).first.map { printable("\"\(path)\" does not exist; \($0)") }
  }

  private static func isKeyMaterial(_ text: String) -> Bool { text.count >= 64 && Hex.decode(text) != nil }

  private static func isRelative(_ text: String) -> Bool {
    !text.hasPrefix("/") && !text.hasPrefix(SecretSource.credentialPrefix)
  }
}
