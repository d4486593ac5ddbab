// Which of the nodes that the package has installed on this host a command means, when its options name none.

package import ArgumentParser
import Glibc
import Node
import Platform

package enum InstalledNode {
  /// The socket of `novation.service`, or of the host's only node if that is a named instance.
  static let defaultSocket: String = (ServiceLayout.standard ?? ServiceLayout(instance: nil)).socket

  static let instanceHelp: ArgumentHelp = ArgumentHelp(
    "Use the files of novation@NAME.service, on a host with several nodes.", valueName: "name")

  /// The configuration file of the installed node that listens at `socket`, or without a socket that of the host's usual node.
  ///
  /// A socket that belongs to no installed node, such as a devnet's, never leads to the files of one that is installed.
  package static func configuration(socket: String?) throws(ValidationError) -> String {
    try requireAccess()
    let installed = ServiceLayout.installed
    if let socket {
      guard let layout = installed.first(where: { listens($0, at: FilePaths.absolute(socket)) }) else {
        throw ValidationError("No node in \(ServiceLayout.directory) has the socket \(printable(socket)).")
      }
      return layout.configuration
    }
    if let layout = ServiceLayout.standard { return layout.configuration }
    guard !installed.isEmpty else { throw ValidationError("No node is installed in \(ServiceLayout.directory).") }
    throw ValidationError("This host has the instances \(names(of: installed)); choose one with --instance.")
  }

  /// The file that `--config` or `--instance` names. Nil if neither is given.
  static func configuration(given path: String?, instance: String?) throws(ValidationError) -> String? {
    guard let instance else { return path }
    let layout = ServiceLayout(instance: instance)
    guard path == nil || path == layout.configuration else {
      throw ValidationError("Give either --config or --instance.")
    }
    try requireAccess()
    let installed = ServiceLayout.installed
    guard installed.contains(where: { $0.instance == instance }) else {
      let others = names(of: installed)
      throw ValidationError(
        "This host has no instance \"\(printable(instance))\"" + (others.isEmpty ? "." : ", only \(others)."))
    }
    return layout.configuration
  }

  private static func requireAccess() throws(ValidationError) {
    guard access(ServiceLayout.directory, R_OK | X_OK) != 0, errno == EACCES else { return }
    throw ValidationError("This user may not read \(ServiceLayout.directory); run the command with sudo.")
  }

  private static func listens(_ layout: ServiceLayout, at socket: String) -> Bool {
    socket == (try? NodeConfiguration.load(from: layout.configuration))?.api.socket ?? layout.socket
  }

  private static func names(of layouts: [ServiceLayout]) -> String {
    layouts.compactMap(\.instance).joined(separator: ", ")
  }
}
