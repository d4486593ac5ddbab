// Creates a node's files where its systemd unit expects them.

import Glibc
public import Platform
import Primitives
public import Sodium

extension ServiceLayout {
  /// What the configuration says beyond the defaults.
  public func complete(_ configuration: inout NodeConfiguration) {
    configuration.node.home = home
    configuration.node.genesis = genesis
    configuration.identity.key = "credential:identity"
    configuration.identity.passwordFile = "credential:password"
    configuration.api.socket = socket
  }

  /// Makes key, password, configuration and empty ledger, each with the owner and mode the unit needs. Nothing that exists
  /// is replaced. Needs root.
  public func make(_ key: SigningKey, name: String, configuration: NodeConfiguration) throws {
    guard geteuid() == 0, let (user, group) = SystemAccounts.user(Self.account) else {
      throw NodeError("this needs root and the account \"\(Self.account)\": install the package first, then use sudo")
    }
    for path in [self.configuration, identity, password, home + "/ledger"] where FileAccess.exists(path) {
      throw NodeError("\(path) already exists and was not replaced; move it away or choose another instance name")
    }
    try FileAccess.makeDirectory(Self.directory, mode: 0o750)
    chown(Self.directory, 0, group)
    // The key file is useless without the password, which `systemd-creds encrypt` can bind to this machine.
    let file = try KeyFile.sealed(key, name: name, password: try Password.make(at: password))
    try FileAccess.write(Array(file.text().utf8), to: identity, mode: 0o600, isNew: true)
    try NodeHome.initialize(ledger: home + "/ledger", identity: key.publicKey)
    // The account has to reach its instance through the directory above.
    for path in [Self.state, home, home + "/ledger", NodeHome.journalPath(ledger: home + "/ledger")] {
      chown(path, user, group)
    }
    try FileAccess.write(
      Array(configuration.documentedText().utf8), to: self.configuration, mode: 0o640, isNew: true)
    chown(self.configuration, 0, group)
  }
}
