// TUNE-3: no profile leaves its bounds.

import Primitives
import Testing
import Tuning

let ms = Duration64.millisecond
let second = Duration64.second

@Suite struct ProfileTests {
  @Test func tune3_valuesAreClampedToTheirBounds() {
    #expect(
      Profile(timeout: .scaled(percent: .min), batchDelay: .min, batchBytes: .min, pause: .min)
        == Profile(timeout: .scaled(percent: 75), batchDelay: ms, batchBytes: 8 << 10, pause: 0))
    let most = Profile(timeout: .scaled(percent: .max), batchDelay: .max, batchBytes: .max, pause: .max)
    #expect(most.timeout == .scaled(percent: 300) && most.batchDelay == 20 * ms)
    #expect(most.batchBytes == 64 << 10 && most.pause == 100 * ms)
    #expect(Profile(timeout: .fixed(0)).timeout == .fixed(10 * ms))
    #expect(Profile(timeout: .fixed(.max)).timeout == .fixed(second))
  }
}
