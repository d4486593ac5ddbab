// Lets root find out whether a unit could read its files. Root itself can read them all, so its own attempt proves nothing.

import Glibc

/// The user of a systemd unit, as far as reading files goes.
///
/// For example, `cp -r` as root restores `/etc/novation` with the group `root`. The node then cannot read its configuration,
/// although every command under `sudo` can.
public struct ServiceReader {
  /// The highest number that systemd gives to a dynamic user. Like the feeder's own, it stands for a user that owns no file.
  private static let dynamicUser: uid_t = 65_519

  private let name: String
  private let user: uid_t
  private let group: gid_t
  private let otherGroups: [gid_t]

  /// The user of a node, its backups and its reports. Nil unless this process is root's and the package is installed.
  public static var node: ServiceReader? {
    guard geteuid() == 0, let (user, group) = SystemAccounts.user(ServiceLayout.account) else { return nil }
    return ServiceReader(
      name: "the node's service", user: user, group: group,
      otherGroups: SystemAccounts.groups(of: ServiceLayout.account))
  }

  /// The feeder's user, which has only the node's group in common with it.
  public static var feeder: ServiceReader? {
    node.map { ServiceReader(name: "the feeder's service", user: dynamicUser, group: $0.group, otherGroups: []) }
  }

  /// The first of these files that exists and cannot be read, with one command that repairs all of them.
  ///
  /// - Parameter paths: Files without secrets, because the remedy opens them to the service's group.
  public func problem(reading paths: [String]) -> PathProblem? {
    let present = paths.filter(FileAccess.exists)
    let denied = FileAccess.acting(as: user, group: group, otherGroups: otherGroups) {
      present.compactMap { path in PathProblem.find(at: path, access: R_OK).map { (path: path, problem: $0) } }
    }
    guard let first = denied.first else { return nil }
    var closed: [String] = []
    for path in denied.flatMap({ [$0.problem.culprit, $0.path] }) where !closed.contains(path) { closed.append(path) }
    // A directory elsewhere, such as /root, is closed for a reason.
    let isRepairable =
      denied.allSatisfy { $0.problem.kind == .foreign }
      && closed.allSatisfy { ($0 + "/").hasPrefix(ServiceLayout.directory + "/") }
    let words = closed.map(PathProblem.shellWord).joined(separator: " ")
    let repair = "run `sudo chgrp \(ServiceLayout.account) \(words) && sudo chmod g+rX \(words)`"
    return PathProblem(
      kind: first.problem.kind, culprit: first.problem.culprit,
      cause: "\(name) cannot read \(first.path): \(first.problem.cause)",
      remedy: isRepairable ? repair : first.problem.remedy)
  }
}
