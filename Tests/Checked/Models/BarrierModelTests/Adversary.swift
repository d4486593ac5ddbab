// Every move that is possible in a state. The adversary controls the faulty validator, the network and the clock, so
// even an honest leader may lack any entry, and any leader may follow any other.

struct Adversary {
  let scenario: Scenario
  let world: World

  private typealias Option = (inout Block) -> Void

  func forEachMove(_ visit: (Move) -> Void) {
    if world.tip != world.final {
      visit(.finalize)
      visit(.undo)
    }
    for validator in (world.final.members & ~world.final.faulty).elements {
      visit(.release(validator))
      guard scenario.hasLosses else { continue }
      if world.posted.has(validator) { visit(.crash(validator)) }
      for key in keys(of: world.final) where world.holders(of: key, in: world.final).has(validator) {
        visit(.lose(validator, key: key))
      }
    }
    let (options, headers) = (options, headers)
    func combine(_ block: Block, from next: Int, room: Int) {
      for header in headers {
        var whole = block
        (whole.leader, whole.isLate, whole.closes) = (header.leader, header.isLate, header.closes)
        propose(whole, visit)
      }
      guard room > 0 else { return }
      for index in next..<options.count {
        var larger = block
        options[index](&larger)
        combine(larger, from: index + 1, room: room - 1)
      }
    }
    combine(Block(), from: 0, room: scenario.blockSizeMax)
  }

  private func propose(_ block: Block, _ visit: (Move) -> Void) {
    let tip = world.tip
    guard block.leaver.count <= 1, block.closes || block.expires == 0, (block.items | tip.held).has(block.refuses)
    else { return }
    if scenario.isTimely, block.isLate, !tip.faulty.has(block.leader) {
      guard (tip.bundles | block.bundles).has(world.holders(of: tip.lockedKey, in: tip)) else { return }
    }
    visit(.extend(block, isFinal: true))
    // RECONF-1: nothing executes above a committee's last block until it is final.
    guard block.leaver == 0 else { return }
    if scenario.undoes == .anyBranch || tip != world.final {
      if scenario.undoes != .closingBlock { visit(.extend(block, isFinal: false)) }
    } else if block.closes {
      var next = tip
      _ = try? next.apply(block, flaw: scenario.flaw)
      if next.isLocked, next.batch != tip.batch { visit(.extend(block, isFinal: false)) }
    }
  }

  /// The keys that still matter to an envelope.
  private func keys(of chain: Chain) -> [UInt8] {
    [0, 1].filter { chain.needs(key: $0) && chain.envelopes(under: $0) & envelopes & ~chain.resolved != 0 }
  }

  private var envelopes: Items { Items(1 << scenario.envelopes - 1) }

  /// The leader, the time, and whether the window has passed. The leader matters only once the deadline has.
  private var headers: [Block] {
    let tip = world.tip
    var headers = tip.isLate ? [] : [Block()]
    if tip.isLocked, scenario.hasLosses {
      headers += tip.members.elements.map { Block(leader: $0, isLate: true) }
      if scenario.flaw == .abandonsWithoutDeadline { headers += tip.members.elements.map { Block(leader: $0) } }
    }
    guard envelopes & ~(tip.resolved | tip.batch) != 0 || scenario.flaw != nil else { return headers }
    return headers + headers.map { Block(leader: $0.leader, isLate: $0.isLate, closes: true) }
  }

  private var options: [Option] { shareOptions + trafficOptions + committeeOptions }

  /// A false bundle fails its proof, which is the same as withholding it.
  private var shareOptions: [Option] {
    let tip = world.tip
    var options: [Option] = []
    if tip.isLocked {
      let faulty = tip.faulty & tip.members & tip.keyMembers[tip.lockedKey]
      let available = (tip.batch == world.final.batch ? world.posted : 0) | faulty
      for sender in (available & ~tip.bundles).elements { options.append { $0.bundles |= sender } }
    }
    for key in keys(of: tip) where scenario.hasLosses {
      let available = world.deniers(of: key, flaw: scenario.flaw) | tip.faulty & tip.members & tip.keyMembers[key]
      for sender in (available & ~tip.denials[key]).elements { options.append { $0.denials[key] |= sender } }
    }
    return options
  }

  /// Anything can be included at any time, also a second time. So the plain transaction stands for one that the
  /// adversary makes after reading a batch.
  private var trafficOptions: [Option] {
    let tip = world.tip
    var options: [Option] = []
    let items = scenario.hasTraffic ? envelopes | plain | dueStep : envelopes & ~tip.usedNonces
    for item in (items & ~tip.held & ~(tip.resolved & tip.usedNonces)).elements { options.append { $0.items |= item } }
    for envelope in (envelopes & ~tip.resolved & ~tip.batch).elements where scenario.hasTraffic {
      if !tip.usedNonces.has(envelope) { options.append { $0.refuses |= envelope } }
      options.append { $0.expires |= envelope }
    }
    return options
  }

  private var committeeOptions: [Option] {
    let tip = world.tip
    var options: [Option] = []
    if scenario.renewsKey, tip.activeKey == 0 { options.append { $0.renewsKey = true } }
    if scenario.changesMembers, tip.members == founders {
      for leaver in founders.elements { options.append { $0.leaver |= leaver } }
    }
    return options
  }
}
