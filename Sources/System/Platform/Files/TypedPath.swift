// Paths as people type them where no shell expands them: in a configuration, a unit file or `--option=value`.

import Glibc

public enum TypedPath {
  private static let homeNames: [Substring] = ["~", "$HOME", "${HOME}"]

  /// `path` with a leading `~`, `$HOME` or `${HOME}` replaced by the home directory.
  ///
  /// A directory that really has such a name in `directory` wins: earlier versions created one, and it may hold a ledger.
  public static func expandingHome(_ path: String, in directory: String = ".") -> String {
    let first: Substring = path.prefix { $0 != "/" }
    guard homeNames.contains(first), let home = homeDirectory else { return path }
    let rest: Substring = path[first.endIndex...]
    let (literal, expanded): (String, String) = (directory + "/" + path, home + rest)
    if FileAccess.exists(literal) { return path }
    let hasLiteralParent: Bool = !rest.isEmpty && FileAccess.exists(FilePaths.directory(of: literal))
    return hasLiteralParent && !FileAccess.exists(expanded) ? path : expanded
  }

  /// `path` without slashes at its end, so that a suffix extends its last name.
  public static func withoutTrailingSlashes(_ path: String) -> String {
    var trimmed: Substring = path[...]
    while trimmed.count > 1, trimmed.last == "/" { trimmed.removeLast() }
    return String(trimmed)
  }

  /// Advice for a file name that does not exist and looks like a typing mistake; nil for an ordinary name.
  public static func slip(in name: Substring) -> String? {
    if name.first?.isWhitespace == true || name.last?.isWhitespace == true {
      return "remove the space at the start or end of \"\(name)\""
    }
    if homeNames.contains(name), homeDirectory == nil {
      return "HOME is not set, so \(name) cannot be expanded: write the full path"
    }
    return name.hasPrefix("~") || name.hasPrefix("$") ? "\(name) is not expanded here: write the full path" : nil
  }

  private static var homeDirectory: String? {
    getenv("HOME").map { String(cString: $0) }.flatMap { $0.hasPrefix("/") ? $0 : nil }
  }
}
