// Reads option chains from files and directories in one pass and in bounded memory (docs/replay.md).

import Glibc
import Platform
import Primitives

public struct ChainReader {
  private static let extensions: [String] = [".csv", ".csv.gz", ".tsv", ".tsv.gz"]

  private let format: ChainFormat
  private let limits: ChainLimits
  private let take: (ChainSnapshot) -> Void
  private var progress: ChainProgress
  private var assembler: SnapshotAssembler
  private var instruments: ChainInstruments
  private var polls: PollJoiner
  private var sampler: SnapshotSampler?
  /// The first file that has updates after others had snapshots. That is an error, unless all of them are polls.
  private var fileWithLateUpdates: String?
  private var files: [ChainFile] = []
  private var skipped: [ChainSummary.Skipped] = []
  private var notes: ChainNotes = ChainNotes()
  private var rows: Int = 0
  private var snapshots: Int = 0

  /// Reads every path, then passes the snapshots to `take` in order of time; but see `ChainFormat.isHistory`.
  /// - Parameter progress: Is told what is being read, every few megabytes.
  public static func read(
    _ paths: [String], format: ChainFormat = ChainFormat(), limits: ChainLimits = ChainLimits(),
    progress: @escaping (String) -> Void = { _ in }, take: @escaping (ChainSnapshot) -> Void
  ) throws(CSVError) -> ChainSummary {
    var reader: ChainReader = ChainReader(
      format: format, limits: limits, take: take,
      progress: ChainProgress(paths.flatMap { isDirectory($0) ? entries(of: $0).filter(isCSV) : [$0] }, show: progress),
      assembler: SnapshotAssembler(format),
      instruments: ChainInstruments(wanted: format.underlyings, limit: limits.instruments),
      polls: PollJoiner(format, limits))
    do throws(CSVError) {
      for path in paths { try reader.read(path) }
    } catch {
      throw withRemedy(error)
    }
    return try reader.finish()
  }

  private static func withRemedy(_ error: CSVError) -> CSVError {
    switch error.kind {
    case .ambiguousNumber: CSVError("\(error); give --decimal point or --decimal comma", kind: error.kind)
    case .ambiguousDate: CSVError("\(error), or give --date-order dmy or mdy", kind: error.kind)
    case .invalid, .notCSV: error
    }
  }

  // MARK: Files

  private static func isDirectory(_ path: String) -> Bool {
    var status: stat = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
  }

  private static func entries(of directory: String) -> [String] {
    FileAccess.names(in: directory).map { directory.hasSuffix("/") ? directory + $0 : directory + "/" + $0 }
  }

  private static func isCSV(_ path: String) -> Bool { extensions.contains(where: path.lowercased().hasSuffix) }

  private mutating func read(_ path: String) throws(CSVError) {
    guard Self.isDirectory(path) else { return try readFile(path, isOptional: false) }
    for file in Self.entries(of: path) {
      if Self.isDirectory(file) {
        skip(file, "a directory")
      } else if !Self.isCSV(file) {
        skip(file, "neither .csv nor .csv.gz")
      } else {
        do throws(CSVError) {
          try readFile(file, isOptional: true)
        } catch {
          guard error.kind == .notCSV else { throw error }
          skip(file, error.description)
        }
      }
    }
  }

  private mutating func skip(_ path: String, _ reason: String, remedy: String? = nil) {
    skipped.append(ChainSummary.Skipped(path: path, reason: reason, remedy: remedy))
  }

  /// - Parameter isOptional: A file without the columns is skipped instead of refused.
  private mutating func readFile(_ path: String, isOptional: Bool) throws(CSVError) {
    defer { progress.finishFile(path) }
    let reader: CSVReader = try CSVReader(path: path) { [progress, rows] in
      progress.read(bytes: $0.bytes, rows: rows + $0.rows)
    }
    let mapping: [ChainColumn: String] = format.columns
    guard let header: CSVHeader = try reader.findHeader(missing: { ChainLayout($0, mapping: mapping).missing.count })
    else {
      guard isOptional else { throw CSVError("\(path) is empty") }
      return skip(path, "empty")
    }
    let layout: ChainLayout = ChainLayout(header, mapping: mapping)
    guard layout.missing.isEmpty else {
      let lack: String = "no column \(printable(layout.missing.joined(separator: ", ")))"
      guard isOptional else {
        throw CSVError(path: path, line: header.line, "the header has \(lack); \(layout.remedy)")
      }
      return skip(path, lack, remedy: layout.remedy)
    }
    if let conflict: String = layout.conflict { throw CSVError(path: path, line: header.line, conflict) }
    try readRows(reader, layout, path: path)
  }

  private mutating func readRows(_ reader: CSVReader, _ layout: ChainLayout, path: String) throws(CSVError) {
    var cells: ChainCells = ChainCells(reader, layout, format)
    var sampler: SnapshotSampler = try takeSampler(for: meaning(of: &cells), path: path)
    let file: Int32 = Int32(clamping: files.count)
    var withoutForward: Int = 0
    instruments.startFile(cells)
    if layout.isTardis { polls.expectsTicks = true }
    files.append(ChainFile(path: path, layout: layout, cellUnits: [:]))
    while try reader.next() {
      guard let instrument: Int32 = try instruments.identify(&cells) else { continue }
      guard let row: ChainRow = try cells.row(file: file, instrument: instrument, mayLackForward: layout.isTardis)
      else {
        withoutForward += 1
        continue
      }
      if polls.isPassing {
        if sampler.isFull(before: row.time) { files[Int(file)].cellUnits = cells.units }
        try add(row, to: &sampler)
        continue
      }
      polls.hold(row)
      guard polls.isFull else { continue }
      files[Int(file)].cellUnits = cells.units
      try releasePolls(to: &sampler, isLast: false)
    }
    if rows + reader.rowCount > 0 { self.sampler = sampler }
    files[Int(file)].cellUnits = cells.units
    rows += reader.rowCount
    if cells.usedSpareForward { notes.add("used underlying where \(layout.name(.forward)) is blank", path: path) }
    describe(reader, layout, withoutForward: withoutForward, path: path)
  }

  private mutating func add(_ row: ChainRow, to sampler: inout SnapshotSampler) throws(CSVError) {
    if sampler.isFull(before: row.time) { try assemble(&sampler) }
    do throws(SnapshotSampler.Fault) {
      try sampler.add(row)
    } catch {
      throw CSVError(path: files[Int(row.file)].path, line: row.line, describe(error, row))
    }
  }

  // MARK: Snapshots, polls or updates

  /// The sampler is empty until the first call has decided whether the rows are polls.
  private mutating func releasePolls(to sampler: inout SnapshotSampler, isLast: Bool) throws(CSVError) {
    let ready = polls.release(instruments, otherwise: sampler.meaning, isLast: isLast)
    if polls.isJoining, sampler.meaning == .updates { sampler = SnapshotSampler(.snapshots, format, limits) }
    try refuseLateUpdates()
    for row in ready { try add(row, to: &sampler) }
  }

  /// Rows are updates if their times are too close for snapshots, or if nearly every row has a time of its own.
  private func meaning(of cells: inout ChainCells) -> RowMeaning {
    if let stated: RowMeaning = format.rows { return stated }
    let reader: CSVReader = cells.reader
    if cells.layout.isTardis { return .updates }
    var times: [Timestamp] = []
    var names: Set<[String?]> = []
    reader.preview {
      guard let time: Timestamp = try? cells.timestamp() else { return }
      times.append(time)
      if names.count < 3 { names.insert([.name, .kind, .strike, .expiry].map(cells.text)) }
    }
    let distinct: [Timestamp] = Set(times).sorted()
    guard let gap: Double = median(zip(distinct, distinct.dropFirst()).map { Double($1 - $0) / 1e9 }) else {
      return .snapshots
    }
    let isFrequent: Bool = gap < 1 && distinct.count >= 5
    let isPolled: Bool = gap < 60 && names.count >= 3 && 2 * distinct.count > times.count
    return isFrequent || isPolled ? .updates : .snapshots
  }

  /// The first file decides. Snapshots can also be read as updates, but not the reverse.
  private mutating func takeSampler(for meaning: RowMeaning, path: String) throws(CSVError) -> SnapshotSampler {
    guard let current: SnapshotSampler = sampler.take() else { return SnapshotSampler(meaning, format, limits) }
    if current.meaning == .snapshots, meaning == .updates { fileWithLateUpdates = fileWithLateUpdates ?? path }
    try refuseLateUpdates()
    return current
  }

  private func refuseLateUpdates() throws(CSVError) {
    guard polls.isPassing, let path = fileWithLateUpdates else { return }
    throw CSVError("\(path) has updates, but earlier files have snapshots; give --rows updates to read all that way")
  }

  // MARK: Messages

  private var tooMany: String {
    "more than the limit of \(counted(limits.snapshots, "snapshot")) or \(counted(limits.rows, "row")) in snapshots; "
      + "give a longer --interval"
  }

  /// A shorter interval would leave even more expiries without an update.
  private var samplingAdvice: String {
    guard assembler.silentExpiries > 0 else {
      return "moves between samples are not seen; a shorter --interval shows more"
    }
    return
      "moves between samples are not seen, and an expiry without an update since the previous sample has no quotes "
      + "(\(assembler.silentExpiries) in all samples); a longer --interval keeps more expiries"
  }

  private func describe(_ fault: SnapshotSampler.Fault, _ row: ChainRow) -> String {
    guard case .duplicate(let first) = fault else { return tooMany }
    let place: String = first.file == row.file ? "line \(first.line)" : "\(files[Int(first.file)].path):\(first.line)"
    return "\(instruments.name(row.instrument)) appears twice at \(ISO8601.format(row.time)): first in \(place)"
  }

  private mutating func describe(_ reader: CSVReader, _ layout: ChainLayout, withoutForward: Int, path: String) {
    if layout.isTardis { notes.add("read as Tardis options_chain", path: path) }
    if layout.source == .deribit { notes.add("read with Deribit's column names", path: path) }
    if layout[.index] == nil { notes.add("no index price; used the nearest expiry's forward", path: path) }
    if instruments.assumedExpiryHour {
      let source: String = layout[.name] == nil ? "08:00 UTC" : "that of \(layout.name(.name))"
      notes.add("\(layout.name(.expiry)) has no time of day; used \(source)", path: path)
    }
    if withoutForward > 0 {
      notes.add("left out \(counted(withoutForward, "row")) without \(layout.name(.forward))", path: path)
    }
    if reader.rowCount == 0 { notes.add("no rows follow the header", path: path) }
    for note in reader.notes { notes.add(note, path: path) }
  }

  // MARK: End

  /// Empties the sampler into `take`.
  private mutating func assemble(_ sampler: inout SnapshotSampler) throws(CSVError) {
    var buckets: [SnapshotSampler.Bucket] = sampler.finish()
    try assembler.prepare(buckets, instruments, files: files, meaning: sampler.meaning, notes: &notes)
    snapshots += buckets.count
    var options: Int = 0
    // Each bucket is freed as soon as its snapshot exists.
    buckets.reverse()
    while let bucket: SnapshotSampler.Bucket = buckets.popLast() {
      progress.show("snapshot \(snapshots - buckets.count) of the \(snapshots) read")
      let snapshot: ChainSnapshot = try assembler.snapshot(of: bucket)
      options += snapshot.expiries.reduce(0) { $0 + $1.options.count }
      guard format.isHistory || options <= limits.rows else { throw CSVError(tooMany) }
      if format.isHistory || !snapshot.expiries.isEmpty { take(snapshot) }
    }
  }

  private mutating func finish() throws(CSVError) -> ChainSummary {
    if !instruments.leftOut.isEmpty {
      let names: String = instruments.leftOut.sorted().joined(separator: ", ")
      notes.add("left out \(names); read only \(printable(format.underlyings.joined(separator: ", ")))")
    }
    var sampler: SnapshotSampler = self.sampler.take() ?? SnapshotSampler(.snapshots, format, limits)
    if !polls.isPassing { try releasePolls(to: &sampler, isLast: true) }
    try assemble(&sampler)
    polls.describe(&notes)
    if snapshots > 0, sampler.interval > 1 {
      let spacing: String = snapshots > 1 ? ", at most one in \(TimeSpan.format(sampler.interval))" : ""
      let what: String = counted(rows, sampler.meaning == .updates ? "update" : "row")
      notes.add("sampled \(what) into \(counted(snapshots, "snapshot"))\(spacing)")
      if format.isHistory, !polls.isOverruled { notes.add(samplingAdvice) }
    }
    assembler.describe(&notes)
    return ChainSummary(
      symbols: assembler.symbols, rows: rows, skipped: skipped,
      unusedColumns: Set(files.flatMap(\.layout.unusedColumns)).sorted(), notes: notes.sentences)
  }
}
