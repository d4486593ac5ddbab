// Reading a simulated network's records, as an honest node serves them and as a corrupt network would.

import Clearing
import Consensus
import Execution
public import Interchain
public import Ledger
public import Primitives
public import Sodium
import Threshold
import Wire

extension SimulatedNetwork {
  /// All records after a block, by default the newest, ascending by table and key.
  public func records(at height: Height? = nil) -> [RecordChange] { history.applying(changes(backTo: height)).all }

  public func value(_ table: TableID, key: [UInt8], at height: Height? = nil) -> [UInt8]? {
    history.applying(changes(backTo: height)).value(table, key: key)
  }

  public func value(_ name: RecordName, at height: Height? = nil) -> [UInt8]? {
    value(name.table, key: name.key, at: height)
  }

  /// Under the key that was in force at that height.
  public func certified(_ names: [RecordName], at height: Height? = nil) -> CertifiedRecords {
    prove(names, after: changes(backTo: height), header: block(at: height ?? self.height).header, signedBy: nil)
  }

  /// Certifies the newest state with any changes. At a height that the network has reached, this is equivocation.
  public func forge(
    _ names: [RecordName], changing changes: [RecordChange] = [], height: Height? = nil, time: Timestamp? = nil,
    signedBy key: SigningKey? = nil
  ) -> CertifiedRecords {
    var header: Header = lastBlock.header
    header.height = height ?? header.height
    header.timestamp = time ?? header.timestamp
    var totals: TotalsRecord = executor.clearing.statistics
    (totals.height, totals.timestamp) = (header.height, header.timestamp)
    let clock: RecordChange = RecordChange(
      table: RecordName.totals.table, key: RecordName.totals.key, value: totals.wireBytes)
    return prove(names, after: [clock] + changes, header: header, signedBy: key ?? groupSigners.last)
  }

  public func block(at height: Height) -> SimulatedBlock { blocks[Int(height - genesis.base - 1)] }

  private func changes(backTo height: Height?) -> [RecordChange] {
    history.changes(back: Int(self.height - (height ?? self.height)))
  }

  private func prove(
    _ names: [RecordName], after changes: [RecordChange], header: Header, signedBy key: SigningKey?
  ) -> CertifiedRecords {
    let records: RecordHistory = history.applying(changes)
    var tree: StateTree = executor.tree
    tree.update(changes)
    let statement: CertificateStatement = CertificateStatement(
      chain: chain, epoch: header.epoch, view: header.view, height: header.height,
      headerHash: header.hash(chain: chain),
      stateRoot: tree.root)
    let inForce: PublicKey? = executor.system.keys.groupKey(at: header.height)
    let signer: SigningKey = key ?? groupSigners.first { $0.publicKey == inForce } ?? groupSigners[0]
    return CertifiedRecords(
      certificate: GroupCertificate(statement, signature: signer.sign(statement.message)),
      entries: names.map {
        CertifiedRecords.Entry(
          name: $0, value: records.value($0.table, key: $0.key), proof: tree.proof(table: $0.table, key: $0.key))
      })
  }
}
