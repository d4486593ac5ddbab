import Glibc

/// The package on disk, found from where this file was compiled.
public enum PackageRoot {
  /// Symbolic links are resolved first, because some builds reach the sources through them.
  public static let directory: String = {
    let resolved = realpath(#filePath, nil)
    defer { free(resolved) }
    let file = resolved.map { String(cString: $0) } ?? #filePath
    return "/" + file.split(separator: "/").dropLast(4).joined(separator: "/")
  }()

  /// The folder with published test vectors and recorded market data. It need not exist.
  public static let shared: String = getenv("NOVATION_SHARED").map { String(cString: $0) } ?? path("../shared")

  public static func path(_ relative: String) -> String { "\(directory)/\(relative)" }
}
