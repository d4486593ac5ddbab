import Platform

/// How far the reader is through all its files, by their sizes on disk.
struct ChainProgress {
  let show: (String) -> Void
  private let files: Int
  /// Zero for pipes.
  private let bytes: Int64
  private var filesDone: Int = 0
  private var bytesDone: Int64 = 0

  init(_ paths: [String], show: @escaping (String) -> Void) {
    self.show = show
    files = paths.count
    bytes = paths.reduce(0) { $0 + FileAccess.size(of: $1) }
  }

  /// The bytes are those of the current file, and the rows those of all files.
  func read(bytes current: Int64, rows: Int) {
    let share = bytes > 0 ? "\(min(100, (bytesDone + current) * 100 / bytes)) %, " : ""
    show("\(share)file \(filesDone + 1) of \(files), \(counted(rows, "row"))")
  }

  mutating func finishFile(_ path: String) {
    filesDone += 1
    bytesDone += FileAccess.size(of: path)
  }
}
