// `novation key new|list|show|import|export`: the keystore. (`delegate` and `revoke` have a file of their own.)

import ArgumentParser
import Client
import CommandKit
import Glibc
import Platform
import Primitives
import Sodium

struct KeyCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "key", abstract: "Manage the encrypted keystore and delegated trading keys.",
    subcommands: [
      New.self, List.self, Show.self, Import.self, Export.self, Delegate.self, Revoke.self,
    ])

  struct StoreOptions: ParsableArguments {
    @Option(
      help: "Keystore directory. (default: your own; keys of the devnet at NOVATION_SOCKET are also found)",
      completion: .directory)
    var keystore: String?
    @OptionGroup var json: JSONFlag

    var store: Keystore { keystore.map { Keystore(directory: FilePaths.absolute($0)) } ?? .standard }

    /// Where a name is looked for, as by commands that sign.
    var locator: KeyLocator { KeyLocator(socket: keystore == nil ? SocketOption.named : nil, keystore: store) }

    func print(_ file: KeyFile, path: String) {
      if json.json {
        Terminal.output.line(JSONText.render(Document(file, path: path)))
        return
      }
      var facts = Facts()
      facts.add("name", file.name)
      facts.add("account", file.publicKey.hex)
      facts.add("address", AccountID(file.publicKey).address)
      facts.add("file", path)
      facts.add(
        "encrypted",
        TextTable.Cell(file.isEncrypted ? "yes" : "no: for test networks only", file.isEncrypted ? nil : .yellow))
      Terminal.output.write(facts.render(style: Terminal.output.style))
    }

    /// Seals the key under a new password, or not, and adds it.
    func add(_ key: SigningKey, name: String, unencrypted: Bool, password: PasswordOption) throws -> KeyFile {
      let file =
        unencrypted
        ? KeyFile.clear(key, name: name) : try KeyFile.sealed(key, name: name, password: try password.new())
      try store.add(file)
      return file
    }
  }

  /// A key of a keystore, as `--json` prints it.
  struct Document: Encodable {
    let name: String
    let publicKey: String
    let account: String
    let address: String
    let path: String
    let encrypted: Bool

    init(_ file: KeyFile, path: String) {
      name = file.name
      publicKey = file.publicKey.hex
      account = publicKey
      address = AccountID(file.publicKey).address
      self.path = path
      encrypted = file.isEncrypted
    }
  }

  static func check(name: String) throws {
    if !KeyFile.isName(name) {
      throw ValidationError("Invalid key name \"\(name)\": use 1 to 64 letters, digits, '.', '-' or '_'.")
    }
  }

  struct New: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "new", abstract: "Generate one or more keys.")
    @Argument(help: ArgumentHelp("Key names.", valueName: "name")) var names: [String]
    @Flag(help: "Store the key unencrypted; for test networks only.") var unencrypted = false
    @OptionGroup var password: PasswordOption
    @OptionGroup var options: StoreOptions

    func validate() throws {
      for name in names { try KeyCommand.check(name: name) }
      if Set(names).count < names.count { throw ValidationError("Give each name only once.") }
    }

    func run() throws {
      if let name = names.first(where: { FileAccess.exists(options.store.path(of: $0)) }) {
        throw CommandFailure(
          .failed, "key \"\(name)\" already exists in \(options.store.directory)", hint: "choose another name")
      }
      let isList = names.count > 1 && options.json.json
      var documents: [Document] = []
      for name in names {
        if names.count > 1, !unencrypted, password.passwordFile == nil { Terminal.error.line("Key \"\(name)\":") }
        let file = try options.add(.generate(), name: name, unencrypted: unencrypted, password: password)
        documents.append(Document(file, path: options.store.path(of: name)))
        if !isList { options.print(file, path: options.store.path(of: name)) }
      }
      if isList { Terminal.output.line(JSONText.render(["keys": documents])) }
    }
  }

  struct List: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list", abstract: "List the keys that commands can use by name.")
    @Flag(help: "List the keys in ssh-agent, which commands take as agent:NAME.") var agent: Bool = false
    @OptionGroup var options: StoreOptions

    func run() throws {
      if agent { return try AgentKeyView.list(json: options.json.json) }
      var files: [(KeyFile, String)] = []
      var known: Set<String> = []
      for store in options.locator.keystores {
        // Of two keys with one name the first is meant.
        for name in store.names() where known.insert(name).inserted {
          do {
            let loaded = try store.load(name)
            files.append((loaded.file, loaded.path))
          } catch {
            Terminal.error.line(Terminal.error.style(.yellow, "warning:") + " \(error)")
          }
        }
      }
      if options.json.json {
        let keys = files.map { Document($0.0, path: $0.1) }
        Terminal.output.line(JSONText.render(["keys": keys]))
        return
      }
      var table = TextTable([.init("NAME"), .init("ACCOUNT"), .init("ENCRYPTED"), .init("ADDRESS")])
      for (file, _) in files {
        table.add([
          TextTable.Cell(file.name), TextTable.Cell(file.publicKey.hex),
          TextTable.Cell(file.isEncrypted ? "yes" : "no", file.isEncrypted ? nil : .yellow),
          TextTable.Cell(AccountID(file.publicKey).address),
        ])
      }
      Terminal.output.write(table.render(style: Terminal.output.style))
    }
  }

  struct Show: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "show", abstract: "Show a key's public details without decrypting it.")
    @Argument(help: "Name, key file, agent:NAME or SSH public key.", completion: .file()) var key: String
    @OptionGroup var options: StoreOptions

    func run() throws {
      if let found = try KeyLocator.sshKey(key) { return AgentKeyView.show(found, name: key, json: options.json.json) }
      let loaded = try options.locator.load(key)
      for warning in loaded.warnings { Terminal.error.line(Terminal.error.style(.yellow, "warning:") + " " + warning) }
      options.print(loaded.file, path: loaded.path)
    }
  }

  struct Import: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "import", abstract: "Import a key into the keystore.",
      discussion:
        """
        The input is a key file or a seed of 64 hexadecimal digits. For an encrypted key file, the command asks \
        for its password first, then for the new password in the keystore.
        """
    )
    @Argument(help: "Name for the key in the keystore.") var name: String
    @Argument(help: "File, or - for standard input.", completion: .file()) var file: String
    @Flag(help: "Store the key unencrypted; for test networks only.") var unencrypted = false
    @Option(help: "File containing the password of the imported key, if it is encrypted.", completion: .file())
    var fromPasswordFile: String?
    @OptionGroup var password: PasswordOption
    @OptionGroup var options: StoreOptions

    func validate() throws { try KeyCommand.check(name: name) }

    func run() throws {
      let input: InputFile = try InputFile(file, limit: 16 << 10)
      let text = String(decoding: TextEncoding.utf8(input.bytes), as: UTF8.self).filter { !$0.isWhitespace }
      let key: SigningKey
      if let seed = Hex.decode(text), let made = SigningKey(seed: seed) {
        key = made
      } else {
        let parsed = try KeyFile.read(input.bytes, path: input.name)
        var old = PasswordOption()
        old.passwordFile = fromPasswordFile
        key = try parsed.open(password: try old.existing(for: parsed.name))
      }
      let added = try options.add(key, name: name, unencrypted: unencrypted, password: password)
      options.print(added, path: options.store.path(of: name))
    }
  }

  struct Export: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "export", abstract: "Print a key file, for a backup or another machine.",
      discussion: "The key stays encrypted with its password unless you pass --unencrypted.")
    @Argument(help: "Key name.") var name: String
    @Flag(help: "Print the secret key unencrypted.") var unencrypted = false
    @OptionGroup var password: PasswordOption
    @Option(help: "Keystore directory.", completion: .directory) var keystore = Keystore.standard.directory

    func run() throws {
      try KeyCommand.check(name: name)
      let file = try Keystore(directory: FilePaths.absolute(keystore)).load(name).file
      guard unencrypted else {
        Terminal.output.write(file.text())
        return
      }
      let key = try file.open(password: try password.existing(for: name))
      Terminal.output.write(KeyFile.clear(key, name: file.name).text())
    }
  }
}
