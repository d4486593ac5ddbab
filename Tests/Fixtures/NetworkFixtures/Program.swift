// The executable under test, as a black box: found, run with arguments, and judged by its exit code and what it prints.

import Foundation
import Glibc
import TestSupport
import Testing

enum Program {
  /// The one that the environment names, else the one built with these tests, else that of `make build`.
  static let path: String? = {
    if let named = ProcessInfo.processInfo.environment["NOVATION_EXECUTABLE"], !named.isEmpty { return named }
    let tests = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? "/"
    let beside = URL(fileURLWithPath: tests).deletingLastPathComponent().appendingPathComponent("novation").path
    return [beside, Package.path(".build/novation")].first { access($0, X_OK) == 0 }
  }()

  static var exists: Bool { path != nil }

  /// In the environment of every process that a test starts. Nodes check their invariants, and get the tests' own
  /// `NOVATION_PROCESSORS`, so that one host can test either layout of a node's threads.
  static let commonVariables: [String] =
    ["NOVATION_ASSERTIONS=1"]
    + (ProcessInfo.processInfo.environment["NOVATION_PROCESSORS"].map { ["NOVATION_PROCESSORS=\($0)"] } ?? [])

  /// In the environment of every feeder that a test starts, so that none can reach a real venue whatever its configuration
  /// says. An invalid proxy fails a request before its host is looked up, and does not apply to loopback addresses.
  static let loopbackOnly: String = "ALL_PROXY=forbidden://"

  /// The variables that every run with these arguments gets.
  private static func variables(for arguments: [String]) -> [String] {
    commonVariables + (arguments.contains(["oracle", "feed"]) ? [loopbackOnly] : [])
  }

  /// A process that runs the executable with assertions on; not started yet.
  static func process(_ arguments: [String], environment: [String] = []) throws -> Process {
    let process: Process = Process()
    process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    process.arguments = ["-i"] + variables(for: arguments) + environment + [try #require(path)] + arguments
    return process
  }

  struct Result: Sendable {
    var code: Int32
    var output: String
    var error: String

    /// The one JSON document that `--json` prints.
    var json: JSON { JSON.parse(output) ?? .null }
    var errorLines: [Substring] { error.split(separator: "\n").filter { !$0.hasPrefix("warning:") } }
    /// Whether the chain rejected the transaction because its prices were too old.
    var hasStalePrice: Bool {
      code == 1 && (error.contains("oracle price is too old") || json["error"]["code"].text == "stalePrice")
    }
    var summary: Comment {
      Comment(rawValue: "exit code \(code)\n\(output.prefix(2000))\n\(error.prefix(2000))")
    }
  }

  /// Runs a command to its end; 124 as exit code if it does not end in time. With `columns`, it prints as for a terminal.
  @discardableResult static func run(
    _ arguments: [String], home: String = "/nonexistent", input: String? = nil, seconds: Double = Timeout.hang,
    columns: Int? = nil, environment more: [String] = []
  ) -> Result {
    guard let path else { return Result(code: 127, output: "", error: "no executable") }
    let environment = ["HOME=\(home)", "XDG_DATA_HOME=\(home)", "PATH=/usr/bin:/bin", "NO_COLOR=1"]
    let width = columns.map { ["COLUMNS=\($0)"] } ?? []
    return execute(path, arguments, environment + width + more, input: input, seconds: seconds)
  }

  /// Runs another program of this machine, found like a shell finds it.
  @discardableResult static func runTool(_ arguments: [String], input: String? = nil, seconds: Double = Timeout.hang)
    -> Result
  {
    let environment = ["PATH=\(ProcessInfo.processInfo.environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin")"]
    return execute("/usr/bin/env", arguments, environment, input: input, seconds: seconds)
  }

  private static func execute(
    _ path: String, _ arguments: [String], _ environment: [String], input: String?, seconds: Double
  ) -> Result {
    guard let folder = TemporaryFolder() else { return Result(code: 127, output: "", error: "no folder") }
    defer { folder.remove() }
    if let input { folder.write("in", input) }
    let process = try? ChildProcess(
      [path] + arguments, environment: environment + variables(for: arguments),
      input: input == nil ? "/dev/null" : folder.path("in"), output: folder.path("out"), error: folder.path("error"))
    guard let process else { return Result(code: 127, output: "", error: "cannot start \(path)") }
    let code = process.waitForExit(seconds: seconds) ?? 124
    process.end()
    return Result(code: code, output: folder.read("out"), error: folder.read("error"))
  }
}

/// Monotonic seconds.
enum Moment {
  static var now: Double {
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
  }

  /// Polls until `condition` holds; false if it does not in time. Without an `interval`, the pauses grow from 20 ms to 400 ms,
  /// so that a long wait takes little processor time from other suites.
  static func wait(_ seconds: Double = Timeout.hang, every interval: Double? = nil, until condition: () -> Bool) -> Bool
  {
    let began: Double = now
    while !condition() {
      let waited: Double = now - began
      if waited > seconds { return false }
      usleep(UInt32((interval ?? min(0.4, max(0.02, waited / 5))) * 1e6))
    }
    return true
  }
}

/// The package on disk, found from where this file was compiled.
enum Package {
  /// A mirror of the checkout that has the previous release's manual, if Tests/Compatibility/Manual runs these tests.
  private static let mirror: String? = ProcessInfo.processInfo.environment["NOVATION_MANUAL"]

  static let directory = URL(fileURLWithPath: mirror ?? PackageRoot.directory)
  static var hasTodaysManual: Bool { mirror == nil }

  static func path(_ relative: String) -> String { directory.appendingPathComponent(relative).path }

  static func text(_ relative: String) -> String {
    FileManager.default.contents(atPath: path(relative)).map { String(decoding: $0, as: UTF8.self) } ?? ""
  }

  /// The block that follows a page's runbook comment with this name.
  static func runbook(_ name: String, in page: String) throws -> String {
    let rest = text(page).components(separatedBy: "<!-- runbook: \(name) -->\n```").dropFirst().first
    let block = try #require(rest, "\(page) has no runbook \(name)").components(separatedBy: "\n```")[0]
    return String(block.drop { $0 != "\n" }.dropFirst())
  }

  /// The blocks of shell commands below a heading of a page, in order.
  static func commands(in page: String, section heading: String) -> [String] {
    let section = text(page).components(separatedBy: "\n\(heading)\n").dropFirst().first ?? ""
    let own = section.components(separatedBy: "\n## ").first ?? ""
    return own.components(separatedBy: "```sh\n").dropFirst().compactMap { $0.components(separatedBy: "\n```").first }
  }
}

/// A folder with a short path, since the path of a Unix socket has at most 107 bytes.
struct TemporaryFolder: Sendable {
  /// Memory, if it has room and allows executables: flushing to a disk is a fifth of a node's work, and makes suites wait for
  /// each other. `NOVATION_TEST_FULL` and `NOVATION_MEASURE` keep the files on a real disk.
  private static let parent: String = {
    var memory: statvfs = statvfs()
    let noExecution: UInt = 8  // ST_NOEXEC
    let isUsable: Bool =
      access("/dev/shm", W_OK) == 0 && statvfs("/dev/shm", &memory) == 0 && memory.f_flag & noExecution == 0
      && memory.f_bavail * memory.f_frsize >= 4 << 30
    return isUsable && !TestVolume.isFull && getenv("NOVATION_MEASURE") == nil ? "/dev/shm" : "/tmp"
  }()

  let directory: String

  init?() {
    var template = Array("\(Self.parent)/nvt-XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else { return nil }
    directory = template.withUnsafeBufferPointer { $0.baseAddress.map { String(cString: $0) } ?? "" }
  }

  func path(_ name: String) -> String { directory + "/" + name }
  func read(_ name: String) -> String { Self.contents(of: path(name)) }
  /// Empty if the file cannot be read.
  static func contents(of path: String) -> String {
    FileManager.default.contents(atPath: path).map { String(decoding: $0, as: UTF8.self) } ?? ""
  }
  func write(_ name: String, _ text: String) { write(name, Array(text.utf8)) }
  func write(_ name: String, _ bytes: [UInt8]) {
    _ = FileManager.default.createFile(
      atPath: path(name), contents: Data(bytes), attributes: [.posixPermissions: 0o600])
  }
  func remove() { try? FileManager.default.removeItem(atPath: directory) }
}
