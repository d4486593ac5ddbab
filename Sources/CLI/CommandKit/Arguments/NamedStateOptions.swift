// The options with which an operator vouches for a state or a backup that no ledger or signature at hand can confirm.

import ArgumentParser
package import Primitives

/// The state root does not cover the block's header, from which a resumed chain takes its time. So both hashes are needed.
package struct NamedStateOptions: ParsableArguments {
  @Option(
    help: "For an exported state or a backup: its block's hash, from operators whom you trust. Needs --state-root.",
    transform: IDArgument.read)
  var block: String?
  @Option(help: "Its state root, from the same operators. Needs --block.", transform: IDArgument.read)
  var stateRoot: String?

  package init() {}

  package func validate() throws {
    guard (block == nil) == (stateRoot == nil) else { throw ValidationError("Give both --block and --state-root.") }
    guard block == nil || value != nil else {
      throw ValidationError(
        "--block and --state-root must each be 64 hexadecimal digits, as `export-state` prints them.")
    }
  }

  package var value: (block: Digest, stateRoot: Digest)? {
    guard let block = block.flatMap({ Digest(hex: $0) }), let root = stateRoot.flatMap({ Digest(hex: $0) }) else {
      return nil
    }
    return (block, root)
  }
}
