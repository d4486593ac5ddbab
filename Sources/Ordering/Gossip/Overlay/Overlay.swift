// The overlay of the nodes that are no validators: who is whose neighbour, how certificates reach everybody, and who gets
// final blocks from whom. Membership follows HyParView (Leitao, Pereira, Rodrigues; DSN 2007), the broadcast Plumtree (the
// same; SRDS 2007). Rules OVERLAY-1 to OVERLAY-9 of the protocol:
//
// - OVERLAY-1  A node is its Noise key. It has a few neighbours that it dialled, and takes a few that dialled it (the
//              active view); others it knows by address (the passive view).
// - OVERLAY-2  Whoever dials asks to be a neighbour and is accepted or refused, with contacts either way. A refusal is
//              the paper's DISCONNECT as well: who has no neighbour at all takes the place of the least useful one that
//              dialled. Whoever is to be a validator, or may become one, is never refused.
// - OVERLAY-3  The least useful neighbour that this node dialled is replaced once a minute, and every few seconds while
//              nothing new comes: so partitions merge again, and nobody stays surrounded.
// - OVERLAY-4  Addresses are passed on by those who have met the node there; nobody can send another into its own
//              network.
// - OVERLAY-5  The neighbours that a node dials are of different groups of addresses, and dialling in gives nobody
//              their places.
// - OVERLAY-6  Misbehaviour counts against an address, for longer than the session.
// - OVERLAY-7  A certificate that is new here and valid goes to all neighbours at once but to the one it came from: its
//              flood is the announcement (IHAVE) of the block.
// - OVERLAY-8  Final blocks come from one neighbour that this node dialled, the eager link. Where they stay away,
//              another one is asked that has said it holds the missing one (GRAFT); so links cannot form a ring.
// - OVERLAY-9  Validators are asked where no neighbour has the block, after a wait of random length: so that few ask
//              them.
//
// Not from the papers: there is no FORWARDJOIN and no random walk, since they let a stranger's word make others dial.
//
// The host's duties: step with `tick` at least four times a second; number each session with another node, and report its
// end once; carry out effects in order; say `held` when blocks have come, and `holds` when a peer says how far it is.

public import Primitives

/// What a node may choose alone.
public struct OverlaySettings: Sendable {
  /// Neighbours that an observer dials.
  public var dialledMax = 4
  public var acceptedMax = 16
  /// Where this node listens; 0 for nowhere.
  public var port: UInt16 = 0

  public init() {}
}

public struct Overlay: Sendable {
  /// The host's number of a session.
  public typealias Link = UInt16

  public enum Input: Sendable {
    case tick
    /// Contacts that the operator named.
    case named([Contact])
    /// Contacts from a validator.
    case learned([Contact])
    /// `address`: where it was dialled, or where it comes from.
    case connected(Link, NodeKey, NodeAddress, isDialled: Bool)
    case disconnected(Link)
    /// `dial` led to no session.
    case unreachable(NodeKey)
    case message(from: Link, OverlayMessage)
    /// A certificate that nobody has looked at yet.
    case announced(Height, from: Link)
    /// A valid certificate; nil: from a validator, or from this node's own work.
    case certified(Height, from: Link?)
    /// It sent a certificate that nobody signed.
    case forged(Link)
    /// It sent blocks that do not prove themselves here.
    case unproven(Link)
    /// It says that it holds all final blocks up to here; nil: validators do that are honest by their number.
    case holds(Link?, Height)
    /// This node has all of them up to here. `isFull`: and can take no more at present.
    case held(Height, isFull: Bool = false)
    /// Those who always have a place here, in the place of those before.
    case expected(Set<NodeKey>)
    /// Sessions have other numbers from here on, and each that is open is told again by `connected`.
    case renumbered(isValidator: Bool)
  }

  public enum Effect: Sendable {
    /// Answer with `connected` or `unreachable`. The host knows the address of a named node better.
    case dial(Contact)
    case hangUp(Link, String)
    case send(to: Link, OverlayMessage)
    /// The certificate just announced is worth a look: answer with `certified` or `forged`.
    case check(Height, from: Link)
    /// Send on the certificate just reported.
    case spread(Height, to: [Link])
    /// Ask for final blocks from here on; nil: of a validator.
    case ask(Link?, from: Height)
    /// Who was asked last need not send more (PRUNE).
    case release(Link)
  }

  struct Neighbour: Sendable {
    let link: Link
    let key: NodeKey
    /// The port is known after `neighbor`.
    var address: NodeAddress
    let isDialled: Bool
    /// Both want to be neighbours.
    var isActive = false
    var isRefused = false
    /// Of the session, or of its refusal.
    var since: Instant
    var heardAt: Instant
    /// It has said that it has the blocks up to here.
    var held: Height = 0
    /// When its blocks last stayed away.
    var failedAt: Instant?
    /// When it last failed to send a block that it had not claimed to have.
    var excusedAt: Instant?
    /// Certificates that it brought before everybody else, halved at each replacement.
    var firsts = 0
    var announcements: Allowance
    var questions: Allowance
    var isShuffling = false
  }

  /// Who sends final blocks.
  enum Source: Hashable, Sendable {
    case nobody
    case neighbour(Link)
    case validators
  }

  let key: NodeKey
  let settings: OverlaySettings
  /// OVERLAY-2: a validator dials nobody here, and asks nobody for blocks.
  var isValidator: Bool
  var random: SeededRandom
  var neighbours: [Neighbour] = []
  /// Who had dialled this node and was its neighbour when its sessions were numbered anew.
  var accepted: Set<NodeKey> = []
  /// Who is to be a validator, or may become one.
  var expected: Set<NodeKey> = []
  var book = AddressBook()
  var offences = Offences()
  var dialling: [(contact: Contact, since: Instant)] = []
  var maintainAt: Instant = .min
  var replaceAt: Instant = .min
  var shuffleAt: Instant = .min

  /// Highest certified height known here.
  var certified: Height = 0
  /// When a new certificate or block came.
  var newsAt: Instant?
  var tree = Tree()

  /// - Parameter seed: differs from node to node, or all would choose alike.
  public init(key: NodeKey, isValidator: Bool, settings: OverlaySettings = OverlaySettings(), seed: UInt64) {
    self.key = key
    self.isValidator = isValidator
    self.settings = settings
    random = SeededRandom(seed: seed)
  }

  public mutating func step(_ input: Input, at now: Instant, into effects: inout [Effect]) {
    switch input {
    case .tick: break
    case .named(let contacts): for contact in contacts.prefix(AddressBook.metMax / 2) { book.name(contact) }
    case .learned(let contacts): learn(contacts, from: .machine)
    case .connected(let link, let key, let address, let isDialled):
      connected(link, key, address, isDialled: isDialled, at: now, into: &effects)
    case .disconnected(let link):
      // Who hangs up without an answer, or as soon as it has given one, would do so again at once.
      if let place = place(link), neighbours[place].isDialled,
        !neighbours[place].isActive || now - neighbours[place].since < Self.patience
      {
        book.failed(neighbours[place].key, at: now)
      }
      lost(link, at: now)
    case .unreachable(let key):
      dialling.removeAll { $0.contact.key == key }
      book.failed(key, at: now)
    case .message(let link, let message): receive(message, from: link, at: now, into: &effects)
    case .announced(let height, let link): announced(height, from: link, at: now, into: &effects)
    case .certified(let height, let link): spread(height, from: link, at: now, into: &effects)
    case .forged(let link): offend(link, Offences.limit, "sent an invalid proof", at: now, into: &effects)
    case .unproven(let link):
      offend(link, Offences.limit / 2, "sends blocks without proof", at: now, into: &effects)
      if tree.source == .neighbour(link) { leaveSource(into: &effects) }
    case .holds(let link, let height): holds(link, height, at: now)
    case .held(let height, let isFull): held(height, isFull: isFull, at: now)
    case .expected(let keys): expected = keys
    case .renumbered(let isValidator):
      self.isValidator = isValidator
      accepted = Set(neighbours.filter { !$0.isDialled && $0.isActive }.map(\.key))
      (neighbours, tree) = ([], Tree())
      // The group key may have retired with the committee, and past validators can certify any height under it (REKEY-5).
      certified = 0
    }
    if maintainAt <= now { maintain(at: now, into: &effects) }
    graftIfDue(at: now, into: &effects)
  }

  /// OVERLAY-9: whether a neighbour sends the final blocks, or may yet: validators are to be left alone.
  public var sparesValidators: Bool { tree.source != .validators && knowsOthers }
  var knowsOthers: Bool { !book.met.isEmpty || !book.heard.isEmpty }
  public func isSource(_ link: Link) -> Bool { tree.source == .neighbour(link) }
  public var hasSource: Bool { if case .neighbour = tree.source { true } else { false } }
  /// Neighbours, by the host's numbers.
  public var links: [Link] { neighbours.filter(\.isActive).map(\.link) }
  /// Those from whom blocks and states are taken: that this node dialled, or its operator named. Such a one may have dialled
  /// first, and be the only one in reach.
  public var givers: [Link] { neighbours.filter(isGiver).map(\.link) }
  func isGiver(_ neighbour: Neighbour) -> Bool { neighbour.isActive && (neighbour.isDialled || isNamed(neighbour.key)) }

  func place(_ link: Link) -> Int? { neighbours.firstIndex { $0.link == link } }

  mutating func learn(_ contacts: [Contact], from scope: NodeAddress.Scope) {
    for contact in contacts where contact.key != key { book.hear(contact, from: scope, random: &random) }
  }

  /// OVERLAY-6
  mutating func offend(
    _ link: Link, _ weight: Int, _ reason: String, at now: Instant, into effects: inout [Effect]
  ) {
    guard let place = place(link) else { return }
    let neighbour = neighbours[place]
    if offences.add(weight, of: .init(neighbour.key, neighbour.address), at: now) {
      hangUp(link, reason, at: now, into: &effects)
    }
  }

  mutating func hangUp(_ link: Link, _ reason: String, at now: Instant, into effects: inout [Effect]) {
    lost(link, at: now)
    effects.append(.hangUp(link, reason))
  }
}
