// The group key that a signing command trusts, which lets it check what a node says.

package import ArgumentParser
package import Client
import Glibc
package import Platform
import Primitives
import Verifier

package struct PinOptions: ParsableArguments {
  static let variable: String = "NOVATION_GROUP_KEY"
  /// Made once, so that a command asks its node only once who it is.
  private static let remembered: RememberedNetwork = RememberedNetwork()

  @Option(
    help: ArgumentHelp(
      """
      A group key of the network, against which the node's answers are checked before signing. With --node or --sealed, \
      \(variable) sets the default. (default: the first key that the remote node has shown)
      """, valueName: "key"), transform: IDArgument.read)
  package var groupKey: String?
  @Option(
    help: ArgumentHelp("Take the chain ID and group key from a file of `novation verify --trust`.", valueName: "file"),
    completion: .file())
  package var trust: String?

  package init() {}

  /// The option that was given, if any.
  package var given: String? { groupKey != nil ? "--group-key" : trust != nil ? "--trust" : nil }

  package func validate() throws {
    if groupKey != nil, trust != nil { throw ValidationError("Give either --group-key or --trust.") }
    if let groupKey, PublicKey(hex: groupKey) == nil {
      throw ValidationError("--group-key must be 64 hexadecimal digits, as `novation status` prints it.")
    }
  }

  /// The node's API under the given pin, or the remembered one. A remote node proves its receipts unless `proven` is false.
  package func api(_ node: some NodeChoice, isSealed: Bool = false, proven: Bool? = nil) throws(CommandFailure)
    -> NodeAPI
  {
    var api = NodeAPI(client: node.api.client, pin: try pin(usesEnvironment: isSealed || node.socket == nil))
    api.releaseCheck = node.api.releaseCheck
    guard node.socket == nil else { return api }
    api.provesReceipts = proven != false
    api.wantsWholeProofs = proven == true
    api.remembered = Self.remembered
    return api
  }

  private func pin(usesEnvironment: Bool) throws(CommandFailure) -> NetworkPin? {
    if let trust {
      do {
        let file: TrustFile = try StoredPin.read(trust)
        return NetworkPin(chain: file.chain, key: file.key(memory: .standard))
      } catch {
        throw CommandFailure(.failed, "\(error)", hint: "`novation verify --trust` creates a trust file")
      }
    }
    let inherited: String? = usesEnvironment ? getenv(Self.variable).map { String(cString: $0) } : nil
    guard let text: String = groupKey ?? inherited else { return nil }
    guard let key: PublicKey = PublicKey(hex: TypedID.digits(text)) else {
      throw CommandFailure(.usage, "\(Self.variable) must be 64 hexadecimal digits, as `novation status` prints it")
    }
    return NetworkPin(chain: nil, groupKey: key)
  }
}
