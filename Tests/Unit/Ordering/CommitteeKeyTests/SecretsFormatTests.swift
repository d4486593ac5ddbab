import Primitives
import Sodium
import Testing
import Threshold

@Suite struct SecretsFormatTests {
  /// Format 1: one seed with its ceremony id, and one share with its epoch.
  private static let released: [UInt8] = [
    [1, 1], [UInt8](repeating: 7, count: 64), [1], [UInt8](repeating: 3, count: 40),
  ]
  .flatMap { $0 }
  private static let entry: [UInt8] = [1, 2, 5, 0, 0, 0, 0, 0, 0, 0] + [UInt8](repeating: 4, count: 32)

  private func open(_ bytes: [UInt8]) -> ShareKeeper? { ShareKeeper(contents: SecretBytes(copying: bytes)) }

  @Test func formatTwoIsWrittenOnlyWhileThereAreCommitteeSecrets() throws {
    let keeper = try #require(open(Self.released))
    #expect(keeper.contents.withBytes { Array($0) } == Self.released)
    let label = CeremonySecrets.Label(purpose: 1, kind: .share, ceremony: 5)
    keeper.committee.keep(SecretBytes(copying: [UInt8](repeating: 4, count: 32)), as: label)
    let extended = keeper.contents.withBytes { Array($0) }
    #expect(extended == [2] + Array(Self.released.dropFirst()) + Self.entry)
    let reopened = try #require(open(extended))
    #expect(reopened.committee.labels == [label] && reopened.epochs == keeper.epochs)
    #expect(reopened.committee.wipe { $0 == label })
    #expect(reopened.contents.withBytes { Array($0) } == Self.released)
  }

  @Test func aSourceForgetsWhatDeterminedACeremonysSeed() {
    let (ratcheted, plain) = (SeedSource(SecretBytes(count: 32)), SeedSource(SecretBytes(count: 32)))
    #expect(ratcheted.drawAndRatchet().isEqual(to: plain.draw()))
    #expect(!ratcheted.draw().isEqual(to: plain.draw()))
  }

  @Test func damagedContentsDoNotOpen() {
    let whole: [UInt8] = [2, 0, 0] + Self.entry
    #expect(open(whole) != nil)
    for length in 0..<whole.count { #expect(open(Array(whole.prefix(length))) == nil) }
    #expect(open([1, 0, 0] + Self.entry) == nil && open([3, 0, 0] + Self.entry) == nil)
    #expect(open([2, 0, 0, 1, 9] + Self.entry.dropFirst(2)) == nil)
    #expect(open([2, 0, 0] + (0..<65).flatMap { _ in Self.entry }) == nil)
  }
}
