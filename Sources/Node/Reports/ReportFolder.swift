// A report's files. They get their names only when all are complete.

import Glibc
import Platform

final class ReportFolder {
  static let summaryName: String = "summary.csv"

  private let directory: String
  private let lock: Int32
  private var files: [ReportFile] = []
  private var partial: String { directory + "/.report.partial" }

  init(in directory: String) throws {
    self.directory = TypedPath.withoutTrailingSlashes(directory)
    try FileAccess.makeDirectory(self.directory, mode: 0o750)
    lock = open(self.directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard lock >= 0 else { throw ReportFile.failure(directory) }
    guard flock(lock, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK else {
      throw CommandFailure(.failed, "another report is being written into \(directory)", hint: "wait until it ends")
    }
    discard()
    try requireOwn(FilePaths.name(of: partial))
    guard mkdir(partial, 0o750) == 0 else { throw ReportFile.failure(partial) }
    FileOwner.adopt(directory: partial)
  }

  deinit { if lock >= 0 { close(lock) } }

  func file(_ name: String) throws -> ReportFile {
    let file = try ReportFile(partial + "/" + name)
    files.append(file)
    return file
  }

  /// Returns the folder's path. The same report may be written again, but never over another.
  func finish(as name: String) throws -> String {
    for file in files { try file.flush() }
    let path = directory + "/" + name
    try requireOwn(name)
    guard !FileAccess.names(in: path).isEmpty else {
      try FileAccess.move(partial, to: path)
      return path
    }
    let summaries = [partial, path].map { try? FileAccess.read($0 + "/" + Self.summaryName, limit: 1 << 16) }
    guard summaries[0] == summaries[1] else {
      throw CommandFailure(.failed, "\(path) holds something other than this report", hint: "choose another --into")
    }
    for name in FileAccess.names(in: partial) { try FileAccess.move(partial + "/" + name, to: path + "/" + name) }
    return path
  }

  /// Another user's folder would look empty, or like another report. Root can write into any.
  private func requireOwn(_ name: String) throws {
    guard geteuid() != 0, let problem = PathProblem.foreignFiles(named: [name], in: directory).first else { return }
    throw CommandFailure(.failed, "cannot write the report: \(problem.text)")
  }

  /// Also what a killed run left. It follows no link, since root may write into a directory of the service's user.
  func discard() {
    let folder = open(partial, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    guard folder >= 0 else { return }
    for name in FileAccess.names(in: partial) { unlinkat(folder, name, 0) }
    close(folder)
    rmdir(partial)
  }
}

/// Its texts are numbers, times, IDs and names of the protocol's own making, so none needs quoting or can be a formula.
final class ReportFile {
  /// Each part is synced by itself, so that the node's journal never waits behind much of it.
  private static let partBytes: Int = 512 << 10

  private let path: String
  private let descriptor: Int32
  private var buffer: [UInt8] = []

  fileprivate init(_ path: String) throws {
    self.path = path
    descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o640)
    guard descriptor >= 0 else { throw Self.failure(path) }
    FileOwner.adopt(descriptor, createdAt: path)
  }

  deinit { if descriptor >= 0 { close(descriptor) } }

  func add(_ text: String) {
    var text = text
    text.withUTF8 { buffer.append(contentsOf: $0) }
  }

  func line(_ text: String = "") throws {
    add(text)
    buffer.append(UInt8(ascii: "\n"))
    if buffer.count >= Self.partBytes { try flush() }
  }

  func row(_ cells: [String]) throws {
    for (place, cell) in cells.enumerated() {
      if place > 0 { buffer.append(UInt8(ascii: ",")) }
      add(cell)
    }
    try line()
  }

  /// The members of a JSON object. An empty cell is null.
  func members(_ names: [String], _ cells: [String]) {
    for (place, cell) in cells.enumerated() {
      add(place > 0 ? ",\"" : "\"")
      add(names[place])
      add(cell.isEmpty ? "\":null" : "\":\"")
      add(cell)
      if !cell.isEmpty { buffer.append(UInt8(ascii: "\"")) }
    }
  }

  fileprivate func flush() throws {
    var left = buffer.indices
    while !left.isEmpty {
      let written = buffer[left].withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
      guard written >= 0 || errno == EINTR else { throw Self.failure(path) }
      left = left.dropFirst(max(0, written))
    }
    guard fdatasync(descriptor) == 0 else { throw Self.failure(path) }
    posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED)
    buffer.removeAll(keepingCapacity: true)
  }

  fileprivate static func failure(_ path: String) -> CommandFailure {
    CommandFailure(.failed, FileError.lastFailure(to: "write", path).description)
  }
}
