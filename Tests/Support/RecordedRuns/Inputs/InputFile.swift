// The file that holds a run's inputs: their encoding in one Zstandard frame, under a name that follows from the run's description.

import CZstd
import FoundationEssentials
import TestSupport
import Wire

public struct InputFile {
  private static let compressionLevel: Int32 = 19

  public let path: String

  /// The setting `reaches` is no part of the name, so a run can be given further purposes.
  public init(run description: String) {
    let words = description.split(separator: " ").filter { !$0.hasPrefix("reaches=") }
    path = PackageRoot.path("Tests/Compatibility/Digests/Inputs/\(words.joined(separator: "_")).zst")
  }

  /// Never replaces a file, because another recorded run may depend on it.
  public func write(_ inputs: RunInputs) throws {
    let plain = inputs.wireBytes
    let frame = [UInt8](unsafeUninitializedCapacity: ZSTD_compressBound(plain.count)) { buffer, count in
      let length = ZSTD_compress(buffer.baseAddress, buffer.count, plain, plain.count, Self.compressionLevel)
      count = ZSTD_isError(length) == 0 ? length : 0
    }
    try Data(frame).write(to: URL(filePath: path), options: .withoutOverwriting)
  }

  func read() throws(RunFault) -> RunInputs {
    guard let frame = FileManager.default.contents(atPath: path).map(Array.init),
      let size = Int(exactly: ZSTD_getFrameContentSize(frame, frame.count))
    else { throw RunFault("\(path) is missing or damaged") }
    let plain = [UInt8](unsafeUninitializedCapacity: size) { buffer, count in
      count = ZSTD_decompress(buffer.baseAddress, size, frame, frame.count) == size ? size : 0
    }
    do {
      var reader = WireReader(plain)
      let inputs = try RunInputs(from: &reader)
      try reader.finish()
      return inputs
    } catch { throw RunFault("\(path) does not decode: \(error)") }
  }
}
