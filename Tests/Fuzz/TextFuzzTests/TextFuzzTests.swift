// The seeds of the fuzz targets for texts and their mutations, without a sanitizer: a trap here is the finding. Long runs are
// `deploy/dev/campaign.sh texts`.

import Foundation
import FuzzTargets
import TestSupport
import Testing
import TextFuzzTargets

@Suite struct TextFuzzTests {
  @Test(arguments: FuzzTarget.readers.map(\.name)) func seedsAndTheirMutationsDoNotTrap(name: String) throws {
    let target = try #require(FuzzTarget.readers.first { $0.name == name })
    target.replay(rounds: TestVolume.choose(quick: 40, full: 400), mutation: FuzzTarget.mutatedText)
  }

  @Test(arguments: FuzzTarget.replies.map(\.name)) func repliesAndTheirMutationsAreRead(name: String) async throws {
    let target = try #require(FuzzTarget.replies.first { $0.name == name })
    await withCheckedContinuation { (done: CheckedContinuation<Void, Never>) in
      Thread.detachNewThread {
        target.replay(rounds: TestVolume.choose(quick: 40, full: 400), mutation: FuzzTarget.mutatedText)
        done.resume()
      }
    }
  }

  /// In a process of its own, which ends the node and the listeners.
  @Test func requestsAndTheirMutationsAreAnswered() async {
    await #expect(processExitsWith: .success) {
      await withCheckedContinuation { (done: CheckedContinuation<Void, Never>) in
        Thread.detachNewThread {
          FuzzTarget.serviceRequest.replay(
            rounds: TestVolume.choose(quick: 40, full: 800), mutation: FuzzTarget.mutatedText)
          FuzzTarget.request.replay(rounds: TestVolume.choose(quick: 300, full: 800), mutation: FuzzTarget.mutatedText)
          done.resume()
        }
      }
    }
  }
}
