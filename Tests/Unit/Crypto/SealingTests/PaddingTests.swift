import Testing
import Threshold

@Suite struct PaddingTests {
  @Test(arguments: [(0, 256), (254, 256), (255, 1_024), (1_022, 1_024), (1_023, 4_096), (4_094, 4_096)])
  func aBodyTakesTheSmallestSizeAndComesBackExactly(count: Int, size: Int) throws {
    // A body's own trailing zeros are not padding.
    for body in [[UInt8](repeating: 0, count: count), [UInt8](repeating: 0xff, count: count)] {
      let padded = try #require(SealPadding.pad(body))
      #expect(padded.count == size)
      #expect(SealPadding.unpad(padded) == body)
    }
  }

  @Test func aBodyAboveTheLargestSizeIsRefused() {
    #expect(SealPadding.pad([UInt8](repeating: 1, count: SealPadding.bodyBytesMax + 1)) == nil)
    #expect(SealPadding.size(forBodyBytes: .max) == nil)
  }

  @Test func anyNonZeroByteAfterTheBodyIsRefused() throws {
    let padded = try #require(SealPadding.pad([1, 2, 3]))
    for index in 5..<padded.count {
      var spoiled = padded
      spoiled[index] = 1
      #expect(SealPadding.unpad(spoiled) == nil)
    }
  }

  @Test func aLengthBeyondTheEndAndAnUnknownSizeAreRefused() {
    let zeros = [UInt8](repeating: 0, count: 254)
    #expect(SealPadding.unpad([255, 0] + zeros) == nil)
    #expect(SealPadding.unpad([255, 255] + zeros) == nil)
    for count in [0, 1, 2, 255, 257, 4_097] { #expect(SealPadding.unpad([UInt8](repeating: 0, count: count)) == nil) }
  }

  @Test func aSenderMayChooseALargerSize() {
    #expect(SealPadding.unpad([1, 0, 7] + [UInt8](repeating: 0, count: 4_093)) == [7])
  }
}
