import ArgumentParser
import CommandKit
import DevTools

/// The option that names a devnet which `novation devnet up` has started.
struct DevnetDirectory: ParsableArguments {
  @Option(help: "Directory of the devnet.", completion: .directory) var dir: String

  func open() throws -> Devnet { try explained { try Devnet(at: dir) } }
}
