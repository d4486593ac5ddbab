// A directory whose reads fail, or whose writes and syncs wait, when a test says so. See Tests/EndToEnd/Disks/faulty_disk.py.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

/// Mount it while no process has files open in the directory, and unmount it before the directory is removed.
final class FaultyDisk {
  enum Call: String { case sync, write, read }

  /// Only Debian's own interpreter sees Debian's Python packages.
  private static let python: String = "/usr/bin/python3"

  static let isAvailable: Bool =
    geteuid() == 0 && access("/dev/fuse", R_OK | W_OK) == 0
    && Program.runTool([python, "-c", "import fusepy"]).code == 0
  static let requirement: Comment = "needs root, /dev/fuse and python3-fusepy"

  let directory: String
  private let folder: TemporaryFolder
  private let process: Process = Process()

  /// Covers `directory`, whose files stay where they are.
  init(over directory: String) throws {
    self.directory = directory
    folder = try #require(TemporaryFolder())
    process.executableURL = URL(fileURLWithPath: Self.python)
    process.arguments = ["-B", Package.path("Tests/EndToEnd/Disks/faulty_disk.py"), directory, folder.path("control")]
    try process.run()
    _ = Moment.wait { count(of: "ready") > 0 || !process.isRunning }
    try #require(count(of: "ready") > 0, "the file system was not mounted")
  }

  /// How many reads have failed so far.
  var failedReads: Int { count(of: "failed") }
  /// How many calls have had to wait so far.
  var heldCalls: Int { count(of: "held") }

  /// Reads of these bytes fail with EIO, `times` times or until `heal`. The path of `file` is relative to the directory.
  func failReads(of file: String, at bytes: Range<Int>, times: Int? = nil) throws {
    try send("fail \(file) \(bytes.lowerBound) \(bytes.upperBound) \(times.map(String.init) ?? "")")
    // Opening the file makes the kernel forget its cached pages.
    close(open(directory + "/" + file, O_RDONLY))
  }

  func heal() throws { try send("heal") }

  /// These calls wait until `release`, in every file whose path contains `text`.
  func hold(_ calls: Call..., inPathsWith text: String = "") throws {
    for call in calls { try send("hold \(call.rawValue) \(text)") }
  }

  /// Each sync takes so long until `release`, and counts as a held call.
  func delaySyncs(seconds: Int) throws { try send("delay \(seconds)") }

  /// Writes fail with this error number until `release`.
  func refuseWrites(with error: Int32) throws { try send("refuse \(error)") }

  func release() throws { try send("release") }

  /// A process that still has files open there gets errors from now on.
  func unmount() {
    if process.isRunning { try? release() }
    Program.runTool(["umount", "--lazy", directory])
    if process.isRunning { kill(process.processIdentifier, SIGKILL) }
    folder.remove()
  }

  private func send(_ command: String) throws {
    let doneBefore = count(of: "done")
    let control = try #require(FileHandle(forWritingAtPath: folder.path("control")))
    try control.seekToEnd()
    try control.write(contentsOf: Data((command + "\n").utf8))
    try control.close()
    try #require(Moment.wait { count(of: "done") > doneBefore }, "the file system did not obey: \(command)")
  }

  private func count(of word: String) -> Int {
    folder.read("control.log").split(separator: "\n").count { $0.hasPrefix(word) }
  }
}
