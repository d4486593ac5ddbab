// Keeps what `novation doctor` has found so far, for the case that the disk stops answering and the rest never comes.

import Glibc
import Node
import Platform
import Synchronization

final class DoctorWatch: Sendable {
  private let found: Mutex<Diagnosis> = Mutex(Diagnosis(home: ""))

  /// Calls `onStall` with the findings so far and one about the disk.
  func observe(_ onStall: @escaping @Sendable (Diagnosis) -> Void) -> DiskWatch.Observation {
    DiskWatch.observe { [self] stall in
      guard let stall else { return }
      var diagnosis: Diagnosis = found.withLock { $0 }
      diagnosis.findings.append(Finding(stalledDisk: stall.text))
      onStall(diagnosis)
    }
  }

  func note(_ diagnosis: Diagnosis) { found.withLock { $0 = diagnosis } }

  /// Reads can come from the cache while the disk hangs, so this asks for a sync, which changes no file. The home and the
  /// ledger may have a disk each.
  static func syncFiles(home: String) {
    for path in [NodeHome.journalPath(ledger: home + "/ledger"), home + "/" + SecretsFile.name] {
      DiskWatch.during(.init("a sync of the file \(FilePaths.name(of: path))", in: FilePaths.directory(of: path))) {
        // A file that cannot be opened is the finding of a later check.
        let descriptor: Int32 = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
        guard descriptor >= 0 else { return }
        fdatasync(descriptor)
        close(descriptor)
      }
    }
  }
}

extension Finding {
  init(stalledDisk detail: String) {
    self.init(
      check: "disk", state: .bad, detail: detail,
      advice: "Check the device or mount of that directory, and the kernel's log (`journalctl -k`). "
        + "A running node continues by itself when the disk answers.")
  }
}
