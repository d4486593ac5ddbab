// Expands the home directory in options that take a path. No shell does so in `--config=~/n.toml` or in a unit file.

import Platform

enum PathArguments {
  private static let options: Set<String> = [
    "--ca-file", "--campaign", "--config", "--custodian", "--dir", "--former", "--from", "--from-password-file",
    "--genesis",
    "--home", "--html", "--into", "--key", "--keystore", "--like", "--link", "--model", "--moves", "--out",
    "--password-file", "--portfolios", "--socket", "--sockets", "--state",
    "--successions", "--to", "--to-key", "--topology", "--trust", "--wallet", "--what-if",
  ]

  static func expanded(_ arguments: [String]) -> [String] {
    zip([""] + arguments, arguments).map { (previous: String, argument: String) -> String in
      if options.contains(previous) { return TypedPath.expandingHome(argument) }
      let name: String = String(argument.prefix { $0 != "=" })
      guard options.contains(name), name != argument else { return argument }
      return name + "=" + TypedPath.expandingHome(String(argument.dropFirst(name.count + 1)))
    }
  }
}
