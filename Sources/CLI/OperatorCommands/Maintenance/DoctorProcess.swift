// The child process in which `novation doctor` reads the node's files.
//
// A thread that waits for a disk keeps its whole process from ending, even after SIGKILL. So the command itself touches none of
// those files, and can leave its child behind.

import Glibc
import Maintenance
import Platform

struct DoctorProcess {
  /// One line of the child's output. Exactly one member is set.
  private struct Report: Codable {
    var progress: String?
    var diagnosis: Diagnosis?
    var failure: String?

    func send() { Terminal.output.line(JSONText.render(self, pretty: false)) }
  }

  private let process: pid_t
  /// The child's standard output and error. It gets neither of the command's own, whose readers would wait for it.
  private let output: Int32

  /// The child's side.
  static func work(configurationPath: String) async {
    do {
      var diagnosis = try Doctor.examine(
        configurationPath: configurationPath, progress: { Report(progress: $0).send() },
        onStall: { Report(diagnosis: $0).send() })
      await diagnosis.askRunningNode(configurationPath: configurationPath)
      Report(diagnosis: diagnosis).send()
    } catch {
      Report(failure: "\(error)").send()
    }
  }

  /// Nil where no child can be started, as in a rescue system without /proc.
  init?(configurationPath: String) {
    let arguments = ["novation", "doctor", "--worker", "--config=\(configurationPath)"]
    guard
      let child = try? ConnectedChild(
        program: "/proc/self/exe", arguments: arguments, streams: [STDOUT_FILENO, STDERR_FILENO],
        isIsolated: false)
    else { return nil }
    process = child.process
    output = child.channel
  }

  /// Waits for the child's first diagnosis, and ends the child. Whatever else it prints, such as a crash report, is passed on.
  func diagnosis(progress: (String) -> Void) throws -> Diagnosis {
    defer { close(output) }
    var unread: [UInt8] = []
    while let line = nextLine(&unread) {
      let report: Report = JSONText.parse(Report.self, line) ?? Report()
      if let text = report.progress {
        progress(text)
      } else if let failure = report.failure {
        throw CommandFailure(.failed, failure)
      } else if let diagnosis = report.diagnosis {
        kill(process, SIGKILL)
        return diagnosis
      } else {
        Terminal.error.line(printable(String(decoding: line, as: UTF8.self)))
      }
    }
    var status: Int32 = 0
    while waitpid(process, &status, 0) < 0, errno == EINTR {}
    let end: String = status & 0x7f == 0 ? "exit code \((status >> 8) & 0xff)" : "signal \(status & 0x7f)"
    throw CommandFailure(.failed, "the check of the node's files ended early, with \(end)")
  }

  /// Nil at the end of the output.
  private func nextLine(_ unread: inout [UInt8]) -> [UInt8]? {
    var buffer: [UInt8] = [UInt8](repeating: 0, count: 4096)
    while true {
      if let end = unread.firstIndex(of: UInt8(ascii: "\n")) {
        defer { unread.removeSubrange(...end) }
        return Array(unread[..<end])
      }
      let count: Int = read(output, &buffer, buffer.count)
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return nil }
      unread += buffer[..<count]
    }
  }
}
