// A private book on a devnet whose keystore holds the keys of the member and of all clients, so that one process can act for them.

import BookWallet
import Books
import Client
public import DevTools
import Platform
import Primitives
import Sodium
import ZeroKnowledge

public struct DevnetBook: Sendable {
  static let timeout: Duration = .seconds(30)

  let api: NodeAPI
  let terms: NetworkTerms
  let number: BookID
  let member: MemberWallet
  let memberKey: SigningKey

  private let keystore: Keystore
  private let wallets: String

  /// Each party's wallet is the directory under `wallets` that has its key's name.
  public init(_ number: UInt8, of devnet: Devnet, wallets: String) async throws {
    api = NodeAPI(socket: devnet.layout.socket(0))
    terms = try await NetworkTerms.load(from: api, timeout: Self.timeout)
    (self.number, self.wallets, keystore) = (number, wallets, devnet.layout.keys)
    let state: BookState = try await api.privateBook(number, timeout: Self.timeout)
    let name: String = try Self.name(of: state.memberKey, "the member", in: keystore)
    member = MemberWallet(directory: "\(wallets)/\(name)", chain: terms.chain, book: number)
    memberKey = try Devnet.openKey(at: keystore.path(of: name))
  }

  struct SeatHolder: Sendable {
    let seat: SeatNumber
    let wallet: ClientWallet
    let key: SigningKey
  }

  func client(of seat: SeatRecord) throws -> SeatHolder {
    let name: String = try Self.name(of: seat.client, "the client of seat \(seat.number)", in: keystore)
    return SeatHolder(
      seat: seat.number, wallet: ClientWallet(directory: "\(wallets)/\(name)", chain: terms.chain, book: number),
      key: try Devnet.openKey(at: keystore.path(of: name)))
  }

  private static func name(of key: PublicKey, _ role: String, in keystore: Keystore) throws -> String {
    guard let name: String = keystore.names().first(where: { (try? keystore.load($0))?.file.publicKey == key }) else {
      throw DevnetError("the key of \(role) is not in \(keystore.directory)")
    }
    return name
  }
}
