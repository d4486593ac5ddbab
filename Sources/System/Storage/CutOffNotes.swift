// REPORT-2: how cut-off states lie in the ledger's `notes` table, which backups copy and older releases ignore.
//
// A key is a series, the height, the market time and the number of a piece. Pieces take one page each, as in `RunTable`.

import CZstd
public import Ledger
public import Primitives

/// What a report needs of the state after the last block of a minute. The bytes are opaque here.
public struct StoredCutOff: Sendable {
  fileprivate let height: Height
  fileprivate let marketTime: Timestamp
  fileprivate let endsHalfHour: Bool
  fileprivate let bytes: [UInt8]

  public init(height: Height, marketTime: Timestamp, endsHalfHour: Bool, bytes: [UInt8]) {
    (self.height, self.marketTime, self.endsHalfHour, self.bytes) = (height, marketTime, endsHalfHour, bytes)
  }
}

struct CutOffNotes {
  /// No name of a note has these bytes, since they are not UTF-8.
  private enum Series: UInt8, CaseIterable { case halfHours = 0xfe, minutes = 0xff }

  private static let keyBytes: Int = 21
  private static let pieceBytes: Int = 4072
  private static let plainBytesMax: Int = 64 << 20
  private static let removedAtOnce: Int = 8192
  private static let minutesKept: Timestamp = 7 * Duration64.day

  let transaction: Transaction

  static func isOne(_ key: [UInt8]) -> Bool { key.count == keyBytes && key[0] >= Series.halfHours.rawValue }

  /// `canReplay`: the ledger has every block since the genesis, so old minutes can be derived again.
  func add(_ cutOff: StoredCutOff, canReplay: Bool) throws(StoreError) {
    let frame = [UInt8](unsafeUninitializedCapacity: ZSTD_compressBound(cutOff.bytes.count)) { buffer, count in
      let length = ZSTD_compress(buffer.baseAddress, buffer.count, cutOff.bytes, cutOff.bytes.count, 1)
      count = ZSTD_isError(length) == 0 ? length : 0
    }
    let series: Series = cutOff.endsHalfHour ? .halfHours : .minutes
    let name = [series.rawValue] + cutOff.height.keyBytes + UInt64(clamping: cutOff.marketTime).keyBytes
    for (piece, start) in stride(from: 0, to: frame.count, by: Self.pieceBytes).enumerated() {
      let key = name + UInt64(piece).keyBytes.suffix(4)
      try transaction.put(.notes, key, Array(frame[start...].prefix(Self.pieceBytes)), .append)
    }
    let oldest = UInt64(clamping: cutOff.marketTime - Self.minutesKept)
    if canReplay { try remove(.minutes) { UInt64(keyBytes: Array($0.dropFirst(9))) < oldest } }
  }

  func prune(below height: Height) throws(StoreError) {
    for series in Series.allCases { try remove(series) { Height(keyBytes: Array($0.dropFirst())) < height } }
  }

  /// Nil if it is absent, or has lost a piece.
  func bytes(at height: Height) throws(StoreError) -> [UInt8]? {
    var frame: [UInt8] = []
    for series in Series.allCases {
      for key in try keys(from: [series.rawValue] + height.keyBytes, while: { _ in true }) {
        frame += try transaction.get(.notes, key) ?? []
      }
    }
    guard let size = Int(exactly: ZSTD_getFrameContentSize(frame, frame.count)), size <= Self.plainBytesMax else {
      return nil
    }
    var plain = [UInt8](repeating: 0, count: size)
    return ZSTD_decompress(&plain, size, frame, frame.count) == size ? plain : nil
  }

  private func remove(_ series: Series, while isOld: ([UInt8]) -> Bool) throws(StoreError) {
    for key in try keys(from: [series.rawValue], while: isOld) { try transaction.remove(.notes, key) }
  }

  private func keys(from prefix: [UInt8], while isWanted: ([UInt8]) -> Bool) throws(StoreError) -> [[UInt8]] {
    var keys: [[UInt8]] = []
    try transaction.scanLengths(.notes, from: prefix) { key, _ in
      guard key.starts(with: prefix), isWanted(key) else { return false }
      keys.append(key)
      return keys.count < Self.removedAtOnce
    }
    return keys
  }
}

extension LMDBStore {
  /// The bytes of the `StoredCutOff` of this block, if the ledger has them whole.
  public func cutOff(at height: Height) throws(StoreError) -> [UInt8]? {
    try environment.read { (view) throws(StoreError) in
      try unlessDamaged { () throws(StoreError) in try CutOffNotes(transaction: view).bytes(at: height) }
    }
  }
}
