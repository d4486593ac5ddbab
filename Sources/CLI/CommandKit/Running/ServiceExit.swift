// What exit code 2 means under a service manager. The units do not restart a process that ends with it, so there it is kept
// for mistakes that waiting cannot cure. A command that is run by hand is not affected.

import ArgumentParser
package import Platform

/// A failure after which a service manager must not start the process again.
package struct IncurableFailure: Error {
  let failure: CommandFailure

  package init(_ failure: CommandFailure) { self.failure = failure }

  var exitStatus: Int32 { (SystemdNotifier().isManaged ? .usage : failure.code).rawValue }
}

extension CommandFailure.Code {
  /// A usage error that is found after the command line has been accepted rests on a file or on a node's answer. The file
  /// may be mounted later, and the node may be catching up, so a service tries again.
  var exitStatus: Int32 { (self == .usage && SystemdNotifier().isManaged ? .failed : self).rawValue }
}

/// For `validate()` to throw if an option names a file or directory that cannot be used at the moment.
package func unusablePath(_ message: String) -> any Error {
  SystemdNotifier().isManaged ? CommandFailure(.failed, message) : ValidationError(message)
}
