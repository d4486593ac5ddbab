/// How this executable was compiled. Both kinds follow the same rules and store the same bytes.
public enum BuildKind: String, Sendable {
  /// Mostly unoptimised, as by `make demo` and `swift build`. The tests' checked build counts as this too.
  case quick
  case release

  #if QUICK || DEBUG || MUTANTS
    public static let current: BuildKind = .quick
  #else
    public static let current: BuildKind = .release
  #endif

  /// About how many times longer computation takes than in a release.
  public var slowdown: Int { self == .quick ? 10 : 1 }

  /// For anyone who relies on the executable's speed.
  public var warning: String? {
    self == .quick ? "this is a quick build, several times slower than the optimised one from `make build`" : nil
  }
}
