// Makes a disk that does not answer one of a service's problems.

import Platform

extension ServiceHealth {
  /// The watchdog is fed meanwhile, because a restart cannot end a wait for the disk.
  func watchDisk(notifier: SystemdNotifier) -> DiskWatch.Observation {
    let subject: String = "storage"
    return DiskWatch.observe { [self] stall in
      guard let stall else { return clear(subject) }
      report(subject, .duty, stall.text, detail: DiskStall.remedy)
      notifier.send("WATCHDOG=1\nSTATUS=" + stall.text, isRepeated: true)
    }
  }
}
