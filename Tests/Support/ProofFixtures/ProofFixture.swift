// A small network's genesis, a state, and certificates of it with real signatures: what a proof is made of.

import Clearing
package import Consensus
package import Execution
package import Ledger
package import Platform
package import Primitives
import Replica
package import Sodium
import Threshold
package import Verifier
import Wire

package struct ProofFixture: Sendable {
  package let keys: [SigningKey]
  /// Whoever holds the whole key signs like the group does.
  package let group: SigningKey
  package let receipts: [[UInt8]]
  package let genesis: Genesis
  package let committee: Committee
  package let tree: StateTree
  package let changes: [RecordChange]
  let solvency: SolvencyRecord
  package let solvencyPath: SumPath
  /// Of the blocks 3, 4 and 5; the last one is certified.
  package let headers: [Header]
  package let header: Header
  package let account = AccountID(words: (7, 7, 7, 7))

  package init(epoch: Epoch = 0) throws {
    keys = (1...4).compactMap { SigningKey(seed: [UInt8](repeating: UInt8($0), count: 32)) }
    group = try present(SigningKey(seed: [UInt8](repeating: 99, count: 32)))
    let time: Timestamp = 1_767_600_000 * Duration64.second
    let market = MarketGenesis(
      network: "test", time: time, underlyings: [UnderlyingTerms(symbol: "BTC")], custodian: keys[0].publicKey,
      listingAuthority: keys[1].publicKey, validators: keys.map(\.publicKey),
      accounts: [
        FundedAccount(account: account, amount: 1_000_500_000),
        FundedAccount(account: AccountID(words: (8, 8, 8, 8)), amount: 5_000_000),
      ])
    genesis = Genesis(
      name: "proof",
      validators: keys.enumerated().map {
        GenesisValidator(name: "v\($0.offset)", key: $0.element.publicKey, host: "host", port: 1)
      }, market: market)
    committee = Committee(chain: genesis.chain, epoch: epoch, keys: keys.map(\.publicKey))
    var house = ClearingHouse(genesis: market, chain: genesis.chain)
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
    let receipts = (0..<5).map { number in
      TransactionOutcome(hash: Digest(words: (UInt64(number), 0, 0, 9)), input: UInt32(number)).wireBytes
    }
    let block = BlockRecord(
      height: 5, receipts: UInt32(receipts.count), receiptsRoot: ReceiptTree.root(receipts), events: .zero,
      underlyings: market.underlyings)
    changes.append(
      RecordChange(table: SystemTables().blocks.id, key: SystemKey().wireBytes, value: block.wireBytes))
    changes += try Self.withdrawal(from: house, of: account, at: time + Duration64.second)
    changes += try Self.market(of: account, at: time)
    var tree = StateTree()
    tree.update(changes)
    solvency = try present(house.solvency)
    let path = house.solvencyPath(of: account)
    solvencyPath = try present(path)
    self.receipts = receipts
    (self.changes, self.tree) = (changes, tree)
    // The block 5 names the state after 4, and nobody that after 3.
    var headers: [Header] = []
    for height in Height(3)...5 {
      headers.append(
        Header(
          epoch: epoch, view: height + 4, height: height, parentHash: headers.last?.hash(chain: genesis.chain) ?? .zero,
          parentView: height + 3, cutHash: .zero, executedHeight: height == 5 ? 4 : 1, executedRoot: Self.rootAfter4,
          timestamp: time + Duration64.second, validatorSetHash: committee.setHash,
          extensionSlot: Header.extensionSlot(under: .newest, isCandidate: height == 4), historyRoot: .zero, leader: 1))
    }
    self.headers = headers
    header = headers[2]
  }

  package static let rootAfter4 = Digest(words: (4, 4, 4, 4))

  /// The record of a withdrawal of 5 USD, number 1.
  private static func withdrawal(
    from house: ClearingHouse, of account: AccountID, at time: Timestamp
  ) throws -> [RecordChange] {
    var house = house
    let transaction = Transaction(
      chain: house.chain, signer: PublicKey(words: account.words), nonce: Nonce.make(time: time, random: 1),
      expiry: time, actions: [.withdraw(amount: 5_000_000, destination: Array("me".utf8))])
    var result = BlockResult()
    let input = TransactionInput(hash: .zero, transaction: transaction, signatureValid: true)
    house.apply(BlockInput(height: 5, timestamp: time, transactions: [input]), into: &result)
    let changes = result.changes.filter { $0.table == Custody().tables.withdrawals.id }
    precondition(changes.count == 1, "one withdrawal is one record")
    return changes
  }

  package var verifier: ProofVerifier {
    get throws { try ProofVerifier(chain: genesis.chain, groupKey: group.publicKey) }
  }

  /// By the votes alone, as the genesis has their keys.
  package var strict: ProofVerifier {
    get throws { try ProofVerifier(chain: genesis.chain, groupKey: nil, genesis: genesis) }
  }

  /// A certificate document, with the votes of these voters where there are any.
  package func certificate(
    voters: [Int] = [], root: Digest? = nil, forging: Bool = false, by signer: SigningKey? = nil
  ) -> JSONValue {
    let hash = header.hash(chain: genesis.chain)
    let root = root ?? tree.root
    let statement = CertificateStatement(
      chain: genesis.chain, epoch: header.epoch, view: header.view, height: header.height, headerHash: hash,
      stateRoot: root)
    let signer = signer ?? group
    let votes = voters.map { voter -> Vote in
      Vote(
        kind: .finalize, epoch: header.epoch, view: header.view, block: hash, stateRoot: root,
        voter: ValidatorIndex(voter)
      ).signed(by: .ed25519(keys[forging ? 0 : voter]), committee: committee)
    }
    var writer = WireWriter()
    writer.write(CertificateKind.state.rawValue)
    writer.write(header.epoch)
    writer.write(header.view)
    writer.write(Digest?.some(hash))
    writer.write(root)
    writer.write(UInt32(votes.count))
    for vote in votes {
      writer.write(vote.voter)
      writer.write(vote.kind.rawValue)
      writer.write(vote.signature)
    }
    return [
      "height": .integer(Int64(header.height)), "header": .string(Hex.encode(header.wireBytes)),
      "headerHash": .string(hash.hex), "stateRoot": .string(root.hex),
      "message": .string(Hex.encode(statement.message)), "signature": .string(signer.sign(statement.message).hex),
      "groupKey": .string(signer.publicKey.hex), "chainId": .string(genesis.chain.hex),
      "epoch": .integer(Int64(header.epoch)),
      "view": .integer(Int64(header.view)), "receipt": .null,
      "certificate": votes.isEmpty ? .null : .string(Hex.encode(writer.bytes)),
      "votes": .array(
        votes.map { vote in
          [
            "validator": .integer(Int64(vote.voter)),
            "message": .string(Hex.encode(vote.signingBytes(committee: committee))),
            "publicKey": .string(keys[Int(vote.voter)].publicKey.hex), "signature": .string(vote.signature.hex),
          ]
        }),
    ]
  }

  package func record<Key: TableKey>(_ table: TableID, _ key: Key) -> JSONValue {
    let key = key.wireBytes
    let value = changes.first { $0.table == table && $0.key == key }?.value ?? []
    return [
      "table": .integer(Int64(table.rawValue)), "key": .string(Hex.encode(key)), "value": .string(Hex.encode(value)),
      "path": .string(Hex.encode(tree.proof(table: table, key: key).wireBytes)),
    ]
  }

  /// The receipt at a place of the block, with its way to the certificate.
  package func receipt(at index: Int) -> JSONValue {
    let table = SystemTables().blocks.id
    let key = SystemKey().wireBytes
    let value = changes.first { $0.table == table && $0.key == key }?.value ?? []
    let inclusion: JSONValue = [
      "outcome": .string(Hex.encode(receipts[index])), "record": .string(Hex.encode(value)),
      "recordPath": .string(Hex.encode(tree.proof(table: table, key: key).wireBytes)),
      "path": .array(ReceiptTree.path(to: index, of: receipts).map { .string($0.hex) }),
    ]
    return [
      "transaction": .string(Digest(words: (UInt64(index), 0, 0, 9)).hex), "height": 5, "index": .integer(Int64(index)),
      "status": "final", "error": .null, "stateRoot": .string(tree.root.hex), "orders": [], "fills": [],
      "proof": certificate().replacing("receipt", with: inclusion),
    ]
  }

  package func withdrawalDocument() -> JSONValue {
    let time = ISO8601.format(header.timestamp)
    return [
      "withdrawal": 1, "account": .string(account.hex), "amount": "5.000000", "destination": "6d65", "source": 0,
      "sourceName": .null, "requested": .string(time), "payableFrom": .string(time), "payableUntil": .null,
      "authorised": true, "height": .integer(Int64(header.height)), "stateRoot": .string(tree.root.hex),
      "consistency": "linearizable",
      "proof": [
        "records": [record(Custody().tables.withdrawals.id, WithdrawalKey(1))], "stateRoot": .string(tree.root.hex),
        "certificate": certificate(),
      ],
    ]
  }

  /// The account's document with its record and path.
  package func accountDocument(cash: String = "1000.500000", of proven: AccountID? = nil) -> JSONValue {
    let records: JSONValue = [
      record(Portfolios().tables.accounts.id, AccountKey(proven ?? account)),
      record(SystemTables().blocks.id, SystemKey()), record(Custody().tables.solvency.id, SingletonKey()),
    ]
    let solvency: JSONValue = [
      "owed": "1005.500000", "held": "1005.500000", "accounts": .integer(Int64(self.solvency.accounts)),
      "path": .string(Hex.encode(solvencyPath.wireBytes)),
    ]
    return [
      "account": .string(account.hex), "balances": ["USD": .string(cash)], "positions": [], "orders": [],
      "margin": [
        "mode": "standard", "equity": "1000.500000", "initial": "0.000000", "maintenance": "0.000000",
        "excess": "1000.500000",
      ],
      "height": .integer(Int64(header.height)), "stateRoot": .string(tree.root.hex), "consistency": "linearizable",
      "proof": [
        "records": records, "solvency": solvency, "stateRoot": .string(tree.root.hex), "certificate": certificate(),
      ],
    ]
  }
}

extension JSONValue {
  package var bytes: [UInt8] { Array(JSONText.render(self).utf8) }

  /// A copy with one member replaced, by path.
  package func replacing(_ path: String..., with value: JSONValue) -> JSONValue { replacing(path[...], with: value) }

  private func replacing(_ path: ArraySlice<String>, with value: JSONValue) -> JSONValue {
    guard let first = path.first else { return value }
    switch self {
    case .object(var members):
      members[first] = (members[first] ?? .null).replacing(path.dropFirst(), with: value)
      return .object(members)
    case .array(var elements):
      guard let place = Int(first), elements.indices.contains(place) else { return self }
      elements[place] = elements[place].replacing(path.dropFirst(), with: value)
      return .array(elements)
    default: return self
    }
  }
}

extension ProofVerifier {
  /// Whether a document is refused, and for a reason with these words.
  package func refuses(_ document: JSONValue, _ part: String) -> Bool {
    do throws(ProofFault) {
      _ = try verify(document.bytes)
      return false
    } catch {
      return error.description.contains(part)
    }
  }
}
