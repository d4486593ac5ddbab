import Foundation
import Glibc
import TestSupport
import Testing

/// The helpers that `RealEvaluationTests` uses in both the quick and the release tier.
protocol RealEvaluationFixture {
  var folder: TemporaryFolder { get }
}

extension RealEvaluationFixture {
  static var setting: String { "timeout=1000ms delay=20ms hold=yes size=65536 pause=5ms expedite=no" }

  /// The devnets are made in the test's folder.
  func start(_ regime: String, _ more: [String] = []) throws -> Process {
    Laboratory.process(
      ["tune", "evaluate", "--real", "--model", folder.path("model"), "--fixed", Self.setting, "--runs", "2"]
        + ["--regime", regime, "--json"] + more, environment: ["TMPDIR=\(folder.directory)"])
  }

  var leftovers: [String] {
    ((try? FileManager.default.contentsOfDirectory(atPath: folder.directory)) ?? []).filter { $0 != "model" }
  }
}
