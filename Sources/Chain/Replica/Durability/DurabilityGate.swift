// What may leave a node, and when: effects wait here until the journal records that they depend on are durable, while
// the replica goes on with its next inputs. Records of all turns that end during one write share the next one.
//
// - A message that promises nothing, and whatever stays inside the node, passes at once.
// - A binding message waits for every record before it, and starts a write as soon as the journal is free.
// - What holds votes of many, certificates and blocks, waits for all votes of this node: one of them may be among
//   those. So does a commit to the ledger, so that the journal is never the older of the two.
// - An unhurried message waits for its records but starts no write by itself before `hurry`.
// - Receipts, reads and final blocks wait for nothing here: the replica makes no block final before the journal holds what
//   that rests on (`Replica.journalWanted`).

import Consensus
import Primitives

/// What the journal has to do next, as one durable write.
public struct JournalWrite: Sendable {
  /// Replace the journal by these first; what was in it is in the ledger.
  public var replacement: [JournalRecord]?
  public var records: [JournalRecord] = []
}

public struct DurabilityGate: Sendable {
  private struct Held: Sendable {
    var needs: UInt64
    var effect: Effect
  }

  /// Records taken, given to a write, and durable, counted from the start; a replacement of the journal counts as one.
  public private(set) var taken: UInt64 = 0
  private var writing: UInt64 = 0
  public private(set) var durable: UInt64 = 0
  /// The last vote of any kind.
  private var lastVote: UInt64 = 0
  /// The highest record that something hurried waits for.
  private var hurried: UInt64 = 0
  private var next = JournalWrite()
  private var held: [Held] = []

  public init() {}

  /// Takes a turn's effects: what may be performed at once goes to `ready`, in order.
  public mutating func take(_ effects: [Effect], into ready: inout [Effect]) {
    for effect in effects {
      switch effect {
      case .persist(let record):
        taken += 1
        if record.isVote { lastVote = taken }
        // After a crash it would be amnesiac again, and perhaps no longer the only one.
        if case .consensus(.amnesiac(false)) = record { hurried = taken }
        next.records.append(record)
      case .rewriteJournal(let records):
        // The replacement says what all records so far say.
        next = JournalWrite(replacement: records)
        taken += 1
        hurried = taken
      case .send(_, let message), .broadcast(let message):
        switch message.promise {
        case .none: ready.append(effect)
        case .votes: hold(effect, until: lastVote, isHurried: false, into: &ready)
        case .binding: hold(effect, until: Mutant.has(.voteBeforeSync) ? 0 : taken, into: &ready)
        case .unhurried: hold(effect, until: taken, isHurried: false, into: &ready)
        }
      // A ledger with a vote of this node that the journal lacks would show, after a loss of power, a journal that is
      // older: amnesia for nothing.
      case .commit, .publish, .proven, .certified: hold(effect, until: lastVote, isHurried: false, into: &ready)
      // RECONF-3: what waits for a peer of the former committee would go to whoever has its number now.
      case .committee:
        held.removeAll { if case .send = $0.effect { true } else { false } }
        ready.append(effect)
      default: ready.append(effect)
      }
    }
  }

  private mutating func hold(
    _ effect: Effect, until needs: UInt64, isHurried: Bool = true, into ready: inout [Effect]
  ) {
    guard needs > durable else { return ready.append(effect) }
    held.append(Held(needs: needs, effect: effect))
    if isHurried { hurried = max(hurried, needs) }
  }

  /// Something waits that only `hurry` or the next write would let out.
  public var isPatient: Bool { !held.isEmpty && hurried <= writing && writing == durable }

  /// Whether some record is in no write yet.
  public var hasUnwritten: Bool { taken > writing }

  /// Effects that are held back.
  public var waiting: Int { held.count }

  /// Lets what waits without hurry start a write.
  public mutating func hurry() { if !held.isEmpty { hurried = taken } }

  /// The replica waits for so many records.
  public mutating func hurry(through wanted: UInt64?) { hurried = max(hurried, min(wanted ?? 0, taken)) }

  /// The next write, if one is called for and none is under way. `complete` must follow when it is durable.
  public mutating func beginWrite() -> JournalWrite? {
    guard writing == durable, hurried > writing else { return nil }
    writing = taken
    defer { next = JournalWrite() }
    return next
  }

  /// The write is durable: what waited for it goes to `ready`, in order.
  public mutating func complete(into ready: inout [Effect]) {
    durable = writing
    for item in held where item.needs <= durable { ready.append(item.effect) }
    held.removeAll { [durable] in $0.needs <= durable }
  }
}
