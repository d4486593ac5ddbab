// HISTORY-9: the file with the lists of each account's blocks, and how the lists catch up with the ledger.
//
// The file holds nothing that the ledger lacks. It lies in the ledger's database directory, and so goes when that is replaced.
// What was not saved before a stop is read from the ledger again.

package import ClearingModel
package import History
package import Ledger
import Platform
package import Primitives
import Storage

package protocol EventLedger {
  /// The oldest and the newest block.
  func extent() throws -> (first: Height, head: Height)
  /// Nil if the block is gone for good.
  func events(at height: Height) throws -> BlockEvents?
}

/// After an error, close it.
package struct EventIndex {
  /// A save costs a record for each account that was active, so saves are rare. A restart reads this many events again at most.
  package static let unsavedWeightMax: Int = 500_000

  private let path: String
  /// Nil until the first save.
  private var file: IndexFile?
  private var lists: EventHeights

  /// Deletes a file of another chain or format.
  package init(path: String, chain: Digest) throws(StoreError) {
    self.path = path
    lists = EventHeights(chain: chain)
    guard FileAccess.exists(path) else { return }
    let existing = try IndexFile(path: path)
    if let found = try? EventHeights(opening: existing, chain: chain) {
      file = existing
      lists = found
    } else {
      existing.close()
      IndexFile.remove(at: path)
    }
  }

  /// The latest block.
  package var height: Height { lists.height }
  package var isSaveDue: Bool { lists.unsavedWeight >= Self.unsavedWeightMax }

  package func close() { file?.close() }

  /// Takes the block after `height`.
  package mutating func add(_ block: BlockAccounts) { lists.add(block) }

  /// Takes the block after `height` from the ledger. False if that has yet to commit or repair it.
  package mutating func readNext(from ledger: some EventLedger) -> Bool {
    let next = height + 1
    do {
      guard try ledger.extent().head >= next else { return false }
      if let block = try ledger.events(at: next) {
        lists.add(BlockAccounts(block.events, height: next))
      } else {
        lists.skip(to: try ledger.extent().first)
      }
      return true
    } catch {
      return false
    }
  }

  /// Also forgets the blocks that the ledger has pruned.
  package mutating func save(following ledger: some EventLedger) throws(StoreError) {
    if file == nil { file = try IndexFile(path: path) }
    guard let file else { return }
    // An event has about two accounts at most, so a save can remove as many records as one adds.
    try lists.save(to: file, pruningBelow: (try? ledger.extent().first) ?? 0, limit: 2 * Self.unsavedWeightMax)
  }

  package func blocks(of account: AccountID, in heights: Range<Height>, limit: Int) throws(StoreError) -> BlockSelection
  {
    try lists.blocks(of: account, in: heights, limit: limit)
  }
}
