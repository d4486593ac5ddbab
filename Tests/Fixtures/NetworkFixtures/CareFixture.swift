import Foundation
import Glibc
import Testing

/// The helpers that `CareTests` uses in both the quick and the release tier.
protocol CareFixture {
  var devnet: Devnet { get }
  var config: String { get }
}

extension CareFixture {
  func doctor() -> (code: Int32, findings: [String: String], text: Comment) {
    let result = devnet.run(["doctor", "--config", config, "--json"])
    let findings = result.json["findings"].list.map { ($0["check"].text, $0["state"].text) }
    return (result.code, Dictionary(findings) { first, second in first == "fine" ? second : first }, result.summary)
  }

  func overwrite(_ path: String, at offset: UInt64, _ bytes: [UInt8]) throws {
    let file = try FileHandle(forUpdating: URL(fileURLWithPath: path))
    try file.seek(toOffset: offset)
    try file.write(contentsOf: Data(bytes))
    try file.close()
  }
}
