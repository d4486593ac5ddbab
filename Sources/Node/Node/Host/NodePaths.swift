// Whether this process can use the files that a node writes. Only looks, so it is safe beside a running node.

import Glibc
import Platform
import Storage

struct NodePaths {
  private let configuration: NodeConfiguration
  private var home: String { configuration.node.home }
  private var ledger: String { home + "/ledger" }

  init(_ configuration: NodeConfiguration) { self.configuration = configuration }

  /// The first obstacle in `node.home`.
  func homeProblem() -> PathProblem? {
    // A validator replaces its file of shares, which is directly in the home.
    let access: Int32 = configuration.node.role == .validator ? W_OK | X_OK : X_OK
    guard var problem = directory(home, access: access) ?? contentProblem() else { return nil }
    if problem.kind == .foreign, problem.culprit.hasPrefix(home + "/") {
      let isInLedger: Bool = problem.culprit.hasPrefix(ledger)
      problem.remedy =
        "if running with sudo caused this, "
        + PathProblem.chownAdvice(isInLedger ? ledger : problem.culprit, recursive: isInLedger)
    }
    return problem
  }

  /// The first obstacle to listening at `api.socket`, other than a node that listens there.
  ///
  /// `isDirectoryProvided`: the service manager creates the socket's directory before it starts the node.
  func socketProblem(isDirectoryProvided: Bool) -> PathProblem? {
    let socket: String = configuration.api.socket
    let parent: String = FilePaths.directory(of: socket)
    if let problem = PathProblem.find(at: parent, type: .directory, access: W_OK | X_OK) {
      let isCreated: Bool = isDirectoryProvided || (ledger + "/").hasPrefix(parent + "/")
      return problem.kind == .absent && isCreated ? nil : problem
    }
    // Another kind of file at the socket's own path is for `APISocket` to refuse.
    let isSocket: Bool = PathProblem.find(at: socket, type: .socket) == nil
    let found: PathProblem? =
      (isSocket ? PathProblem.find(at: socket, access: W_OK) ?? PathProblem.find(removing: socket) : nil)
      ?? file(socket + ".lock")
    guard var problem = found else { return nil }
    if problem.kind == .foreign {
      problem.remedy =
        "if it is in use by that user's node, stop that node or choose another socket; otherwise run "
        + "`sudo rm -f \(PathProblem.shellWord(socket)) \(PathProblem.shellWord(socket + ".lock"))`"
    }
    return problem
  }

  /// What does not stop the node now, but should be put right.
  func warnings() -> [String] {
    var found: [String] = [configuration.identity.key, configuration.identity.passwordFile]
      .filter { $0.hasPrefix("/") }.compactMap(LoadedKeyFile.modeWarning)
    if configuration.api.socket.last?.isWhitespace == true {
      found.append("api.socket \"\(configuration.api.socket)\" ends with a space, which clients must include too")
    }
    var status: stat = stat()
    if geteuid() == 0, stat(ledger, &status) == 0, status.st_uid != 0 {
      found.append(
        "\(ledger) belongs to \(PathProblem.user(status.st_uid)), and a node does not need root; "
          + "run the node as that user")
    }
    return (found + [groupWarning()].compactMap(\.self)).map(printable)
  }

  /// Only a member of a group, or root, can give the socket to it.
  private func groupWarning() -> String? {
    let name: String = configuration.api.socketGroup
    guard !name.isEmpty else { return nil }
    guard let group = SystemAccounts.group(name) else {
      return "api.socket_group \"\(name)\" is unknown, and is ignored: \(SystemAccounts.missingGroup(name))"
    }
    var groups: [gid_t] = [gid_t](repeating: getegid(), count: Int(max(0, getgroups(0, nil))) + 1)
    _ = getgroups(Int32(groups.count - 1), &groups)
    guard geteuid() != 0, !groups.contains(group) else { return nil }
    return
      "the socket cannot be given to api.socket_group \"\(name)\": add \(PathProblem.user(geteuid())) to that group"
  }

  private func contentProblem() -> PathProblem? {
    directory(ledger, access: R_OK | W_OK | X_OK)
      ?? file(NodeHome.journalPath(ledger: ledger))
      ?? database(NodeHome.databasePath(ledger: ledger))
      ?? ["/arrived", "/arriving"].lazy.compactMap { database(ledger + $0) }.first
      ?? sharesProblem()
  }

  private func sharesProblem() -> PathProblem? {
    let problem: PathProblem? = PathProblem.find(at: home + "/" + SecretsFile.name, type: .regular, access: R_OK)
    return problem?.kind == .absent ? nil : problem
  }

  private func database(_ path: String) -> PathProblem? {
    directory(path, access: X_OK)
      ?? [LMDBStore.fileName, LMDBStore.fileName + "-lock", "lock"].lazy.compactMap { file(path + "/" + $0) }.first
  }

  private func directory(_ path: String, access: Int32) -> PathProblem? {
    usableOrCreatable(path, type: .directory, access: access)
  }

  private func file(_ path: String) -> PathProblem? { usableOrCreatable(path, type: .regular, access: R_OK | W_OK) }

  private func usableOrCreatable(_ path: String, type: PathProblem.FileType, access: Int32) -> PathProblem? {
    let problem: PathProblem? = PathProblem.find(at: path, type: type, access: access)
    return problem?.kind == .absent ? PathProblem.find(creating: path) : problem
  }
}
