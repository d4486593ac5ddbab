// `novation init`: a node's key and configuration, ready to edit.

import APIModel
import ArgumentParser
import CommandKit
import Execution
import Feeder
import Node
import Platform
import Primitives
import Sodium

struct InitCommand: ParsableCommand {
  /// What `--json` prints.
  private struct Report: Encodable {
    let home: String
    let configuration: String
    let identity: String
    @Nullable var passwordFile: String?
    let publicKey: String
    let encrypted: Bool
    @Nullable var joiningLine: String?
    @Nullable var chainId: String?
    /// Of the invitation.
    var fingerprint: String?
    var seat: SeatSettingsReport?
  }

  static let configuration = CommandConfiguration(
    commandName: "init", abstract: "Create a node's identity key, configuration and empty ledger.",
    discussion: """
      No key or configuration is ever replaced. Give the printed public key to whoever builds the genesis. A validator \
      also gets oracle.toml, the configuration of its price feeder. With --generate-password, or without a \
      terminal to prompt on, a password is generated and stored next to the key, readable only by its \
      owner. With --service, the files go where the systemd units expect them: the configuration and encrypted \
      key in /etc/novation, and the ledger in /var/lib/novation.

      To join a running network, give --join the output of `novation invite`, and compare the fingerprints that both \
      commands print. Standard output of a validator is then only its joining line, which `novation validator propose \
      add`, `propose replace`, `nominate` and `rotate-key` accept. For a node that exists, --join only renews the \
      invitation.

        novation init --service --join invitation --validator frankfurt2 --address 192.0.2.14:7470
      """)

  enum Role: String, WordArgument { case validator, observer }

  @Option(help: "Home directory to create.", completion: .directory) var home: String?
  @Flag(help: "Set up novation.service instead of a --home directory; requires root.") var service = false
  @Option(help: "With --service: set up novation@INSTANCE.service.") var instance: String?
  @Option(help: "Name of the identity key.") var name = "identity"
  @Option(help: "validator or observer.") var role = Role.validator
  @Option(help: "Address to listen on for peers.") var listen = "0.0.0.0:7470"
  @OptionGroup var joining: JoiningOptions
  @Flag(help: "Store the key unencrypted; for test networks only.") var unencrypted = false
  @Flag(help: "Generate the key's password file, so that the node starts without a prompt.")
  var generatePassword: Bool = false
  @OptionGroup var password: PasswordOption
  @OptionGroup var json: JSONFlag

  func validate() throws {
    if !KeyFile.isName(name) {
      throw ValidationError("--name is \"\(name)\", but must be 1 to 64 letters, digits, '.', '-' or '_'.")
    }
    if service == (home != nil) { throw ValidationError("Give either --home or --service.") }
    if let instance, !service || !ServiceLayout.isInstance(instance) {
      throw ValidationError(
        """
        --instance is "\(instance)", but needs --service and an unreserved name of 1 to 32 letters, digits, '-' \
        or '_'.
        """)
    }
    if service, unencrypted || password.passwordFile != nil {
      throw ValidationError("--service generates its own password: omit --unencrypted and --password-file.")
    }
    if SocketAddressText(listen) == nil { throw ValidationError("--listen is \"\(listen)\", but must be host:port.") }
    try joining.validate(isValidator: role == .validator, listen: listen)
    if generatePassword, unencrypted || password.passwordFile != nil {
      throw ValidationError("--generate-password cannot be used with --unencrypted or --password-file.")
    }
    if unencrypted && password.passwordFile != nil {
      throw ValidationError("--unencrypted and --password-file cannot be used together.")
    }
  }

  func run() throws {
    let genesis = try joining.genesis.map { try CheckedGenesis($0, chain: joining.chain) }
    try genesis?.requireRoom(home: home)
    let invitation = try joining.invitation()
    if let invitation {
      let existing =
        home.map { FilePaths.absolute($0) + "/novation.toml" } ?? ServiceLayout(instance: instance).configuration
      guard !FileAccess.exists(existing) else {
        return try InvitationRenewal(file: invitation, configurationPath: existing).run(json: json.json)
      }
      if role == .validator { try joining.requireAddress(listen: listen) }
      if FileAccess.exists(genesisPath) {
        try explained { try invitation.check(chain: try GenesisFile.read(genesisPath).chain) }
      }
    }
    guard let home = home.map(FilePaths.absolute) else { return try makeService(genesis, invitation) }
    let path = home + "/novation.toml"
    guard !FileAccess.exists(path) else {
      throw CommandFailure(.failed, "\(path) already exists", hint: "choose another --home, or edit it")
    }
    let store = Keystore(directory: home + "/keys")
    let key = SigningKey.generate()
    var made: String?
    if unencrypted {
      try store.add(KeyFile.clear(key, name: name))
    } else {
      if password.passwordFile == nil, generatePassword || !Password.canAsk {
        made = "\(store.directory)/\(name).password"
      }
      try FileAccess.makeDirectory(store.directory, mode: 0o700)
      try store.add(KeyFile.sealed(key, name: name, password: try made.map(Password.make) ?? password.new()))
    }
    try NodeHome.initialize(ledger: home + "/ledger", identity: key.publicKey)
    var configuration = configuration(home, keyPath: store.path(of: name))
    if let made { configuration.identity.passwordFile = made }
    if let invitation, role == .validator { configuration.seat = invitation.invitation.seat }
    try FileAccess.write(Array(configuration.documentedText().utf8), to: path, mode: 0o600, isNew: true)
    if role == .validator, !FileAccess.exists(home + "/oracle.toml") {
      let text = FeederConfiguration.text(socket: "novation.sock")
      try FileAccess.write(Array(text.utf8), to: home + "/oracle.toml", mode: 0o600, isNew: true)
    }
    try genesis?.install(home: home)
    try explained { try invitation?.install(besideGenesis: genesisPath) }
    let install = genesis == nil && invitation == nil ? "`novation genesis install FILE --home \(home)`, then " : ""
    report(
      home: home, configuration: path, identity: store.path(of: name), password: made, key.publicKey,
      genesis, invitation, next: install + "`novation start --config \(path)`")
  }

  /// Of a new node.
  private var genesisPath: String {
    home.map { FilePaths.absolute($0) + "/genesis.json" } ?? ServiceLayout(instance: instance).genesis
  }

  private func makeService(_ genesis: CheckedGenesis?, _ invitation: InvitationFile?) throws {
    let layout = ServiceLayout(instance: instance)
    var configuration = NodeConfiguration()
    configuration.node.role = role == .validator ? .validator : .observer
    configuration.network.listen = listen
    layout.complete(&configuration)
    if let invitation, role == .validator { configuration.seat = invitation.invitation.seat }
    let key = SigningKey.generate()
    try explained { try layout.make(key, name: name, configuration: configuration) }
    let feeder = role == .validator ? layout.feeder : nil
    if let feeder, !FileAccess.exists(feeder) {
      try explained { try ServiceLayout.share(FeederConfiguration.text(socket: layout.socket), at: feeder) }
    }
    try genesis?.install(home: nil)
    try explained { try invitation?.install(besideGenesis: genesisPath) }
    let install = genesis == nil && invitation == nil ? "`novation genesis install FILE --service`, then " : ""
    report(
      home: layout.home, configuration: layout.configuration, identity: layout.identity, password: layout.password,
      key.publicKey, genesis, invitation,
      next: install + "`systemctl enable --now \(layout.unit)" + (feeder == nil ? "`" : " novation-oracle`"))
  }

  private func configuration(_ home: String, keyPath: String) -> NodeConfiguration {
    var configuration = NodeConfiguration()
    configuration.node.home = home
    configuration.node.role = role == .validator ? .validator : .observer
    configuration.node.genesis = home + "/genesis.json"
    configuration.identity.key = keyPath
    if let file = password.passwordFile {
      let isCredential = file.hasPrefix(SecretSource.credentialPrefix)
      configuration.identity.passwordFile = isCredential ? file : FilePaths.absolute(file)
    }
    configuration.network.listen = listen
    configuration.api.socket = home + "/novation.sock"
    return configuration
  }

  /// `password`: the file of one that was made up.
  private func report(
    home: String, configuration: String, identity: String, password: String?, _ key: PublicKey,
    _ genesis: CheckedGenesis?, _ invitation: InvitationFile?, next: String
  ) {
    let chain = genesis?.id ?? invitation?.genesis.chain.hex
    let fingerprint = invitation?.invitation.fingerprint
    let label = self.home == nil ? instance : home.split(separator: "/").last.map(String.init)
    let line = role == .validator ? joining.line(of: key, label: label, listen: listen)?.description : nil
    if json.json {
      let document = Report(
        home: home, configuration: configuration, identity: identity, passwordFile: password, publicKey: key.hex,
        encrypted: !unencrypted, joiningLine: line, chainId: chain, fingerprint: fingerprint,
        seat: invitation.map { SeatSettingsReport($0.invitation.seat) })
      Terminal.output.line(JSONText.render(document))
      return
    }
    var facts = Facts()
    facts.add("home", home)
    facts.add("configuration", configuration)
    facts.add("identity", identity)
    facts.add("password", password.map { "generated in \($0); anyone with both files can use the key" })
    facts.add("public key", key.hex)
    facts.add("chain", chain)
    facts.add("fingerprint", fingerprint.map { "\($0); compare it with that of the inviting operator" })
    guard chain != nil, let line else {
      facts.add("joining line", line)
      Terminal.output.write(facts.render(style: Terminal.output.style))
      return Terminal.output.line("\nNext: \(next).")
    }
    Terminal.error.write(facts.render(style: Terminal.error.style))
    Terminal.error.line("\nNext: \(next), then give the joining line to the validators.")
    Terminal.output.line(line)
  }
}
