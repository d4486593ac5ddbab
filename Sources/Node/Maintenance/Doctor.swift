// Finds what would keep a node from starting or from voting, and says what to do about each. The node may run meanwhile.

public import APIModel
import Execution
import Glibc
import Ledger
import Node
import Platform
import Primitives
import Replica
import Sodium
import Storage
import Threshold

/// One thing that was looked at.
public struct Finding: Sendable, Codable {
  public enum State: String, Sendable, Codable { case fine, warning, bad }

  public var check: String
  public var state: State
  public var detail: String
  /// What to do; nil when it is fine.
  public var advice: String?
}

public struct Diagnosis: Sendable, Codable {
  public var home: String
  public var findings: [Finding] = []
  /// Why underlyings cannot be traded, as a running node says. They leave the node itself healthy.
  public var marketWarnings: [String] = []
  /// Set if the node runs, and has seen no block for some time.
  public var halt: StatusDocument.Halt?
  /// Nothing keeps the node from starting and voting.
  public var healthy: Bool { !findings.contains { $0.state == .bad } }

  /// `healthy` is written for readers, and not read back.
  private enum WrittenKeys: String, CodingKey { case home, findings, marketWarnings, halt, healthy }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: WrittenKeys.self)
    try container.encode(home, forKey: .home)
    try container.encode(findings, forKey: .findings)
    try container.encode(marketWarnings, forKey: .marketWarnings)
    try container.encodeIfPresent(halt, forKey: .halt)
    try container.encode(healthy, forKey: .healthy)
  }
}

public struct Doctor {
  private let node: NodeSetup
  private var diagnosis: Diagnosis
  /// The node runs and has its ledger open.
  private var isInUse = false
  /// Nil if the key is damaged, or needs a password: the doctor asks for none.
  private var identity: SigningKey?

  private init(_ node: NodeSetup) {
    self.node = node
    diagnosis = Diagnosis(home: node.configuration.node.home)
  }

  /// Reads configuration, genesis, key, disk and every file that the node stores; changes nothing but LMDB's lock files.
  /// `progress` is told how far the ledger has been read. Throws what is wrong with the
  /// configuration, without which there is nothing to look at; without a genesis that is the only finding. While the disk does not
  /// answer this does not return, and another thread calls `onStall` with the diagnosis so far.
  public static func examine(
    configurationPath: String, progress: (String) -> Void = { _ in },
    onStall: @escaping @Sendable (Diagnosis) -> Void = { _ in }
  ) throws -> Diagnosis {
    let watch = DoctorWatch()
    let observation = watch.observe(onStall)
    defer { observation.end() }
    let node: NodeSetup
    do {
      node = try DiskWatch.during(.init("a read of the configuration", in: FilePaths.directory(of: configurationPath)))
      {
        try NodeSetup(configurationPath: configurationPath)
      }
    } catch let error as GenesisError {
      let settings = try NodeConfiguration.load(from: configurationPath).node
      return Diagnosis(
        home: settings.home,
        findings: [
          Finding(check: "configuration", state: .fine, detail: configurationPath),
          Finding(
            check: "genesis", state: .bad, detail: "\(error)",
            advice: "Copy the network's genesis file to \(settings.genesis), or correct "
              + "node.genesis. `novation genesis create` creates one for a new network."),
        ])
    }
    var doctor = Doctor(node)
    doctor.fine("configuration", configurationPath)
    doctor.fine("genesis", "chain \(doctor.node.genesis.chain.hex)")
    watch.note(doctor.diagnosis)
    DoctorWatch.syncFiles(home: doctor.diagnosis.home)
    DiskWatch.during(.init("a read of the node's files", in: doctor.diagnosis.home)) {
      doctor.examineIdentity()
      doctor.examinePaths()
    }
    watch.note(doctor.diagnosis)
    DiskWatch.during(.init("a read of the ledger", in: doctor.ledger)) { doctor.examineStorage(progress) }
    return doctor.diagnosis
  }

  private mutating func examineStorage(_ progress: (String) -> Void) {
    examineDisk()
    let head = examineLedger(progress)
    examineShareFile()
    diagnosis.findings += FileAudit(node, isInUse: isInUse).findings(progress)
    examineVersion()
    examineJournal(head)
    examineClock(head)
  }

  private var ledger: String { node.configuration.node.home + "/ledger" }

  private mutating func fine(_ check: String, _ detail: String) { add(check, .fine, detail, nil) }

  private mutating func add(_ check: String, _ state: Finding.State, _ detail: String, _ advice: String?) {
    diagnosis.findings.append(Finding(check: check, state: state, detail: detail, advice: advice))
  }

  // MARK: - Checks

  private mutating func examineIdentity() {
    do {
      let loaded = try node.loadIdentityFile()
      for warning in loaded.warnings { add("identity", .warning, warning, nil) }
      examineSecret(of: loaded)
      let key = loaded.file.publicKey
      let known = node.knownValidators()
      let place = known.index(of: key)
      switch (node.configuration.node.role, place) {
      case (.observer, .some):
        add(
          "identity", .bad, "\(key.hex) is a validator's key",
          "Set node.role to \"validator\", or give the observer its own identity.key.")
      case (.validator, nil):
        add(
          "identity", .warning,
          "\(key.hex) is not a validator at this height: the node follows the chain as an observer",
          "If the node is waiting to be added, do nothing; otherwise set identity.key to the validator's key file.")
      default: fine("identity", place.map { "validator \($0) of \(known.members.count)" } ?? "observer")
      }
    } catch {
      guard !node.isIdentityWithheld else { return add("identity", .warning, "not checked: \(error)", Self.withheld) }
      add("identity", .bad, "\(error)", "Set identity.key to a readable key file, or restore the file from your copy.")
    }
  }

  private mutating func examineSecret(of loaded: LoadedKeyFile) {
    let source = SecretSource(node.configuration.identity.passwordFile)?.forService(of: node.configurationPath)
    do {
      if !loaded.file.isEncrypted {
        identity = try node.loadIdentity()
      } else if let source, let password = try? Password.read(from: source) {
        identity = try loaded.file.open { password }
      }
    } catch {
      add("identity", .bad, "\(error)", "Replace \(loaded.path) with your copy of the key; no backup contains it.")
    }
  }

  /// Unless the ledger has led to a closer look at it.
  private mutating func examineShareFile() {
    guard let identity, !diagnosis.findings.contains(where: { $0.check == "share" }) else { return }
    do {
      _ = try SecretsFile(home: diagnosis.home, identity: identity, chain: node.genesis.chain).load()
    } catch {
      add(
        "share", .warning, "\(error)",
        "`novation start` moves the file aside, and the other holders repair the share if enough of them have theirs.")
    }
  }

  private mutating func examinePaths() {
    if let problem = node.unreadableInput { add("owner", .bad, problem.cause, problem.remedy) }
    for problem in node.unreadableOptionalInputs { add("owner", .warning, problem.cause, problem.remedy) }
    if let problem = node.homeProblem { add("home", .bad, problem.cause, problem.remedy) }
    // A warning, because a service manager may yet create the socket's directory.
    if let problem = node.socketProblem { add("socket", .warning, problem.cause, problem.remedy) }
  }

  private static let withheld = "Only root can read the key: run this with sudo."

  private mutating func examineDisk() {
    guard let free = DiskSpace.left(home: node.configuration.node.home) else {
      return add(
        "disk", .bad, "\(node.configuration.node.home) cannot be checked: \(String(cString: strerror(errno)))",
        "Create it with `novation init`, or correct node.home.")
    }
    let text = "\(DiskSpace.text(free)) free"
    if free < DiskSpace.wanted {
      let isTooLittle: Bool =
        DiskBudget(home: diagnosis.home).map { $0.free < $0.neededToStart(history: node.configuration.ledger.history) }
        ?? false
      add("disk", isTooLittle ? .bad : .warning, text, "Free space, or move node.home to a larger disk.")
    } else {
      fine("disk", text)
    }
    do { try node.checkMapSize(ledger: ledger) } catch { add("map size", .bad, "\(error)", nil) }
    if let finding = FormerLedgers.finding(home: diagnosis.home) { diagnosis.findings.append(finding) }
    for name in FileAccess.names(in: diagnosis.home) where name.hasPrefix(SecretsFile.name + ".damaged-") {
      add(
        "quarantine", .warning, "\(diagnosis.home)/\(name) is a key share file that could not be opened",
        "Delete it: the identity key may still decrypt old shares in it, which must not outlive their epoch.")
    }
    for name in Quarantine.contents(of: ledger) {
      add(
        "quarantine", .warning, "\(ledger)/\(name) is a quarantined damaged ledger",
        "Check this machine's disk and memory; remove the directory when the node is in sync.")
    }
  }

  /// The newest block, if the ledger is whole.
  private mutating func examineLedger(_ progress: (String) -> Void) -> LedgerHead? {
    do {
      let opened = try NodeHome.openLedger(ledger, chain: node.genesis.chain)
      let store = opened.store
      defer { store.close() }
      isInUse = opened.isInUse
      // The node comes first.
      if isInUse { setpriority(Int32(PRIO_PROCESS.rawValue), 0, 10) }
      // A reader that freezes would make that node's ledger grow (BACKUP-4).
      let freezeGuard = isInUse ? FreezeGuard() : nil
      defer { freezeGuard?.end() }
      // Before the long read, during which a running node's file may grow.
      let outlook: LedgerOutlook? = try? LedgerOutlook(of: store, settings: node.configuration.ledger)
      let found: LedgerVerification
      do throws(StoreError) {
        found = try store.verify { done, total in progress("ledger: \(done) of \(total) entries") }
      } catch {
        guard error.isRot, let head = try? store.head(), isStateWhole(store) else { throw error }
        add(
          "ledger", .bad, "\(error.message) The state is intact: the node can run without this part of the history.",
          (node.knownValidators().members.count > 1 ? "A running node fetches it from its peers. Otherwise: " : "")
            + repair)
        return head
      }
      fine(
        "ledger",
        "\(found.blocks) blocks, \(found.records) records, \(found.transactions) transactions; the state root matches")
      diagnosis.findings += outlook?.findings ?? []
      try examineCertificate(store)
      try examineShares(store, head: found.head)
      try examineSealing(store, head: found.head)
      try examineEvents(store, progress)
      return found.head
    } catch let error as StoreError where error.kind == .missing {
      add("ledger", .warning, error.message, "A new node creates it at startup; otherwise restore a backup.")
    } catch let error as StoreError where error.isRot {
      add(
        "ledger", .bad, error.message,
        node.fetchesAnew
          ? "Start the node: it quarantines the ledger and syncs from its peers. Then check the disk and memory."
          : repair)
    } catch let error as StoreError {
      let named = node.namingGenesis(in: error)
      add("ledger", .bad, named.message, named.advice.isEmpty ? repair : named.advice)
    } catch {
      add("ledger", .bad, "\(error)", repair)
    }
    return nil
  }

  /// Whether the node can start from this ledger. One that runs has done so.
  private func isStateWhole(_ store: LMDBStore) -> Bool {
    isInUse || (try? LedgerState(of: store, genesis: node.genesis, scheme: .ed25519)) != nil
  }

  /// The command that makes the ledger whole again.
  private var repair: String {
    let restore = RestoreAdvice(node)
    let stop = isInUse ? "Stop the node. " : ""
    guard let fromPeers = restore.fromPeers else { return stop + "Replace it with \(restore.fromBackup)." }
    return stop
      + "\(fromPeers) moves this ledger aside so that the node syncs from its peers at startup; `--from BACKUP` leaves less to sync. Then check the disk and memory."
  }

  private mutating func examineCertificate(_ store: LMDBStore) throws {
    guard let head = try store.head(), head.height > node.genesis.base else { return }
    if let fault = try LedgerCertificate.fault(in: store, genesis: node.genesis) {
      return add("certificate", .bad, "\(store.path): \(fault)", repair)
    }
    // The keys of these votes come from the ledger itself, so they say nothing for one that came from elsewhere.
    guard try TrustNote(in: store) != .unconfirmed else {
      return add(
        "certificate", .warning, "the ledger is unconfirmed: nothing outside it has vouched for its state yet",
        "Run the node until it has reached its invitation's block. It serves nothing before that.")
    }
    let signed = try store.latestCertificate().map { "; the latest certificate is at height \($0.height)" } ?? ""
    fine("certificate", "a quorum signed the state at height \(head.height)\(signed)")
  }

  private mutating func examineShares(_ store: LMDBStore, head: LedgerHead?) throws {
    guard let head, let schedule = try ShareAudit.schedule(in: store), let loaded = try? node.loadIdentityFile() else {
      return
    }
    let key: PublicKey = loaded.file.publicKey
    if schedule.active != nil, schedule.holders.keys.contains(key) {
      if let identity {
        let file: SecretsFile = SecretsFile(home: diagnosis.home, identity: identity, chain: node.genesis.chain)
        if let finding = ShareAudit.share(in: file, of: key, schedule: schedule) { diagnosis.findings.append(finding) }
        diagnosis.findings += try CommitteeKeyAudit.shares(in: file, of: key, store: store)
      } else if loaded.file.isEncrypted {
        add(
          "share", .warning, "not checked: the identity key cannot be opened without its password",
          "`novation status` shows whether the running node holds its share.")
      }
    }
    if let finding = try ShareAudit.certificates(in: store, head: head) { diagnosis.findings.append(finding) }
  }

  private mutating func examineSealing(_ store: LMDBStore, head: LedgerHead?) throws {
    guard head != nil, let finding = try SealingAudit.finding(in: store, makesGroupKey: node.genesis.keys.isOn) else {
      return
    }
    diagnosis.findings.append(finding)
  }

  private mutating func examineEvents(_ store: LMDBStore, _ progress: (String) -> Void) throws {
    switch try EventAudit.run(store, genesis: node.genesis, progress: progress) {
    case .none: break
    case .whole(let heights):
      fine(
        "events",
        "the hash chain over blocks \(heights.lowerBound) to \(heights.upperBound) matches the state"
      )
    case .broken(let fault): add("events", .bad, "\(store.path): \(fault)", repair)
    }
  }

  private mutating func examineVersion() {
    guard let known = node.knownUpgrade else {
      return fine("protocol", "this program runs version \(node.newestVersion)")
    }
    add(
      "protocol", known.isDue ? .bad : .warning, known.demand,
      "Install a newer novation and start it; nothing is lost.")
  }

  private mutating func examineJournal(_ head: LedgerHead?) {
    guard !isInUse else { return examineJournalInUse() }
    guard !node.isIdentityWithheld else {
      return add("journal", .warning, "not checked: this node's key cannot be read", Self.withheld)
    }
    let path = node.journalPath
    do {
      let key = try node.loadIdentityFile().file.publicKey
      guard FileAccess.exists(path) else {
        return add(
          "journal", head == nil ? .bad : .warning, "not found at \(path)",
          head == nil
            ? "Create the node with `novation init`."
            : "Never copy a journal from elsewhere. \(hope)")
      }
      let contents = try Journal.examine(image: Journal.image(at: path), owner: NodeHome.journalOwner(key))
      switch contents.condition {
      case .clean: fine("journal", "\(contents.records.count) records")
      case .tornTailCut:
        fine("journal", "\(contents.records.count) records; an incomplete write from a crash is ignored")
      case .damaged(let why):
        add("journal", .warning, "\(path): \(why)", hope)
      case .missing: add("journal", .warning, "\(path) is empty", hope)
      }
    } catch let error as StoreError {
      add("journal", .bad, error.isUnreadable ? error.message : "\(path): \(error.message)", error.advice)
    } catch {
      add("journal", .bad, "\(error)", "Check the file and its owner.")
    }
  }

  /// A write that is under way can look like damage, but not twice in the same place.
  private mutating func examineJournalInUse() {
    let path = node.journalPath
    guard let key = try? node.loadIdentityFile().file.publicKey, access(path, R_OK) == 0 else {
      return fine("journal", "in use, not read")
    }
    do throws(StoreError) { _ = try Journal.image(at: path) } catch {
      let advice = "Keep the node running until it has rewritten the file, and check the disk."
      if error.isUnreadable { return add("journal", .warning, error.message, advice) }
    }
    func damage() -> String? {
      guard let image = try? FileAccess.read(path, limit: 1 << 30),
        case .damaged(let why)? = try? Journal.examine(image: image, owner: NodeHome.journalOwner(key)).condition
      else { return nil }
      return why
    }
    guard let why = damage(), damage() == why else {
      return fine("journal", "in use, not read beyond its last whole record")
    }
    add("journal", .warning, "\(path): \(why)", "Keep the node running until it has rewritten the file. \(hope)")
  }

  private var hope: String {
    let count = node.knownValidators().members.count
    let doubt = count < 4 ? "" : " If too few have, `novation status` says so, and the network has to be resumed."
    return "When the node starts: \(NodeWarnings.returnToVoting(validators: count)).\(doubt)"
  }

  private mutating func examineClock(_ head: LedgerHead?) {
    let now = Clock.wall
    guard let head, head.height > 0 else { return fine("clock", ISO8601.format(now)) }
    let last = head.timestamp
    if let ahead = NodeWarnings.chainAhead(blockTime: last, now: now) {
      add("clock", .bad, ahead, "Check the clock: \(NodeWarnings.chainAheadAdvice).")
    } else {
      fine("clock", "\(ISO8601.format(now)); the latest block is from \(ISO8601.format(last))")
    }
  }
}
