// Creates a node's files where its systemd unit expects them.

import Glibc
public import Platform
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
    let (user, group) = try Self.serviceAccount()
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
    try Self.share(configuration.documentedText(), at: self.configuration)
  }

  /// Writes a new file that root owns and the services can read. Needs root.
  public static func share(_ text: String, at path: String) throws {
    let (_, group) = try serviceAccount()
    try FileAccess.write(Array(text.utf8), to: path, mode: 0o640, isNew: true)
    chown(path, 0, group)
  }

  private static func serviceAccount() throws -> (user: uid_t, group: gid_t) {
    guard geteuid() == 0, let (user, group) = SystemAccounts.user(account) else {
      throw NodeError("this needs root and the account \"\(account)\": install the package first, then use sudo")
    }
    return (user, group)
  }
}
