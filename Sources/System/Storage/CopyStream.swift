// LMDB writes a copy into any descriptor, from a thread of its own: through a pipe its reader sets the pace.

import CLMDB
import Glibc
import Ledger

/// The bytes of a compact copy of an environment, which must stay open until `finish`.
final class CopyStream {
  /// What the thread is given, and what it leaves.
  private final class Work {
    let environment: OpaquePointer
    let output: Int32
    var code: Int32 = 0

    init(_ environment: OpaquePointer, _ output: Int32) {
      self.environment = environment
      self.output = output
    }
  }

  /// Linux's `F_SETPIPE_SZ`, which Swift's Glibc module lacks.
  private static let setPipeSize: Int32 = 1031
  /// What LMDB writes at once. With the default of 64 KiB, the two threads would wait for each other 16 times as often.
  private static let pipeBytes: Int32 = 1 << 20

  private let work: Work
  private let input: Int32
  private let path: String
  private var thread: pthread_t?

  init(of environment: OpaquePointer, path: String) throws(StoreError) {
    self.path = path
    var ends: [Int32] = [0, 0]
    guard pipe(&ends) == 0 else { throw PosixFile.failure("copy", path) }
    // If the system refuses, the copy is only slower.
    _ = fcntl(ends[0], Self.setPipeSize, Self.pipeBytes)
    input = ends[0]
    work = Work(environment, ends[1])
    var created = pthread_t()
    let code = pthread_create(
      &created, nil,
      { argument in
        guard let argument else { return nil }
        let work = Unmanaged<Work>.fromOpaque(argument).takeUnretainedValue()
        work.code = mdb_env_copyfd2(work.environment, work.output, UInt32(MDB_CP_COMPACT))
        close(work.output)
        return nil
      }, Unmanaged.passUnretained(work).toOpaque())
    guard code == 0 else {
      close(ends[1])
      throw PosixFile.failure("copy", path, code: code)
    }
    thread = created
  }

  /// A reader that stops early ends the writer: its next write fails.
  deinit { _ = finish() }

  /// Fewer bytes only at the end.
  func read(_ count: Int) throws(StoreError) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    var done = 0
    while done < count {
      let got = bytes.withUnsafeMutableBytes { Glibc.read(input, $0.baseAddress?.advanced(by: done), count - done) }
      if got < 0 && errno == EINTR { continue }
      guard got >= 0 else { throw PosixFile.failure("copy", path) }
      if got == 0 { break }
      done += got
    }
    bytes.removeLast(count - done)
    return bytes
  }

  /// Waits for the writer. What LMDB says of the copy: 0 if it is whole.
  func finish() -> Int32 {
    guard let thread else { return work.code }
    self.thread = nil
    close(input)
    pthread_join(thread, nil)
    return work.code
  }
}
