import Ledger
import Primitives
import Sodium
import Testing
import Wire

/// The tree's definition, computed from scratch over a plain map: what every root is compared with.
struct ReferenceState {
  struct Name: Hashable {
    var table: TableID
    var key: [UInt8]
  }

  var values: [Name: [UInt8]] = [:]

  mutating func apply(_ changes: [RecordChange]) {
    for change in changes { values[Name(table: change.table, key: change.key)] = change.value }
  }

  var root: Digest {
    let leaves = values.map { name, value in
      (path: Blake2b.hash([name.table.rawValue] + name.key), value: Blake2b.hash(value))
    }
    return Self.node(leaves, depth: 0)
  }

  static func node(_ leaves: [(path: Digest, value: Digest)], depth: Int) -> Digest {
    guard let first = leaves.first else { return .zero }
    if leaves.count == 1 { return Blake2b.hashPair(tag: 0x10, first.path, first.value) }
    let zeros = leaves.filter { !$0.path.bit(depth) }
    let ones = leaves.filter { $0.path.bit(depth) }
    return Blake2b.hashPair(tag: 0x11, node(zeros, depth: depth + 1), node(ones, depth: depth + 1))
  }
}

@Suite struct StateTreeTests {
  static func randomChanges(_ random: inout SeededRandom, count: UInt64, keys: UInt64) -> [RecordChange] {
    (0..<random.below(count)).map { _ in
      let key = [UInt8(truncatingIfNeeded: random.below(keys)), UInt8(truncatingIfNeeded: random.below(3))]
      let value: [UInt8]? = random.below(3) == 0 ? nil : [UInt8(truncatingIfNeeded: random.below(5))]
      return RecordChange(table: TableID(UInt8(random.below(3))), key: key, value: value)
    }
  }

  /// An update divides changes by 32 bits of their paths at a time. The paths of these keys share more than that.
  @Test func pathsWithALongCommonPrefixPartAndCollapse() {
    let keys: [[UInt8]] = [[13, 20, 5, 0], [17, 134, 4, 0]]
    let values: [[UInt8]?] = [nil, [1], [2]]
    var (tree, reference) = (StateTree(), ReferenceState())
    var random: SeededRandom = SeededRandom(seed: 3)
    var deepest: Int = 0
    for _ in 0..<200 {
      let changes: [RecordChange] = (0..<random.below(4)).map { _ in
        RecordChange(table: TableID(1), key: keys[Int(random.below(2))], value: values[Int(random.below(3))])
      }
      tree.update(changes)
      reference.apply(changes)
      #expect(tree.root == reference.root && tree.count == reference.values.count)
      deepest = max(deepest, tree.proof(table: TableID(1), key: keys[0]).siblings.count)
    }
    #expect(deepest == 40)
  }

  /// The builder sorts by 32 bits of a path first, and the paths of these two keys share more.
  @Test(arguments: [[0, 1], [1, 0], [0, 1, 0, 1], [1, 1], [1, 2, 0, 1]])
  func aBuilderTellsSimilarPathsApart(order: [Int]) {
    let keys: [[UInt8]] = [[13, 20, 5, 0], [17, 134, 4, 0], [1]]
    let changes = order.enumerated().map { RecordChange(table: TableID(1), key: keys[$1], value: [UInt8($0)]) }
    var (builder, reference) = (StateTree.Builder(count: 0), ReferenceState())
    for change in changes { change.withBytes { builder.add(table: change.table, key: $0, value: $1 ?? $0) } }
    reference.apply(changes)
    let tree: StateTree = builder.finish()
    #expect(tree.root == reference.root && tree.count == reference.values.count)
  }

  @Test func aBuilderCarriesTheTreeAcrossItsBatches() {
    var (builder, tree) = (StateTree.Builder(count: 0), StateTree())
    // The last thousand replace records of the first batch.
    let changes: [RecordChange] = (0..<34_000 as Range<UInt32>).map { number in
      let key: [UInt8] = withUnsafeBytes(of: number % 33_000) { Array($0) }
      return RecordChange(table: TableID(1), key: key, value: withUnsafeBytes(of: number) { Array($0) })
    }
    for change in changes { change.withBytes { builder.add(table: change.table, key: $0, value: $1 ?? $0) } }
    tree.update(changes)
    let built: StateTree = builder.finish()
    #expect(built.root == tree.root && built.count == 33_000)
    #expect(builder.finish().root == .zero)
  }

  /// More than 4,096 changes are applied in groups by path, and fewer all at once.
  @Test func aLargeUpdateEqualsSmallOnes() {
    var random = SeededRandom(seed: 8)
    var (large, small) = (StateTree(), StateTree())
    for _ in 0..<2 {
      let changes: [RecordChange] = (0..<4_200).map { number in
        let key: [UInt8] = withUnsafeBytes(of: random.below(3_000)) { Array($0) }
        return RecordChange(table: TableID(1), key: key, value: number % 4 == 0 ? nil : [UInt8(number & 255)])
      }
      large.update(changes)
      small.update(Array(changes[..<2_100]))
      small.update(Array(changes[2_100...]))
      #expect(large.root == small.root && large.count == small.count && large.count > 0)
    }
  }

  @Test func emptyTreeHasRootZero() {
    var tree = StateTree()
    #expect(tree.root == .zero && tree.count == 0)
    tree.update([RecordChange(table: TableID(1), key: [1], value: nil)])
    #expect(tree.root == .zero && tree.count == 0)
  }

  /// Whatever it was asked for before: records that came, went or changed, and others altogether.
  @Test(arguments: 0..<10 as Range<UInt64>)
  func aTreeMadeAgainIsThatOfTheRecordsGiven(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    let memory = TreeMemory()
    var reference = ReferenceState()
    for round in 0..<20 {
      if round % 7 == 6 { reference = ReferenceState() }
      reference.apply(Self.randomChanges(&random, count: 40, keys: 8))
      let records = reference.values.map { RecordChange(table: $0.table, key: $0.key, value: $1) }.sorted {
        $0.table == $1.table ? bytesPrecede($0.key, $1.key) : $0.table < $1.table
      }
      let tree = memory.tree(over: records)
      #expect(tree.root == reference.root && tree.count == records.count)
    }
  }

  @Test(arguments: 0..<30 as Range<UInt64>)
  func rootIsThatOfTheDefinitionAfterEveryBlock(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    var tree = StateTree()
    var reference = ReferenceState()
    for _ in 0..<25 {
      let changes = Self.randomChanges(&random, count: 40, keys: seed % 2 == 0 ? 8 : 200)
      tree.update(changes)
      reference.apply(changes)
      #expect(tree.root == reference.root)
      #expect(tree.count == reference.values.count)
    }
    // Delete everything: nothing may be left behind.
    tree.update(reference.values.keys.map { RecordChange(table: $0.table, key: $0.key, value: nil) })
    #expect(tree.root == .zero && tree.count == 0)
  }

  @Test(arguments: 0..<10 as Range<UInt64>)
  func rootDoesNotDependOnOrderOrBatches(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    var changes = (0..<200).map { RecordChange(table: TableID(1), key: [UInt8($0)], value: [UInt8($0), 7]) }
    var whole = StateTree()
    whole.update(changes)
    changes.shuffle(using: &random)
    var single = StateTree()
    for change in changes {
      single.update([RecordChange(table: TableID(2), key: change.key, value: [0])])
      single.update([change, RecordChange(table: TableID(2), key: change.key, value: nil)])
    }
    #expect(single.root == whole.root)
  }

  /// All at once or one after the other: the same tree, which goes on in the same way. The last of several with one key
  /// counts.
  @Test(arguments: [0, 1, 2, 3, 40, 5_000]) func aTreeMadeAtOnceIsTheSame(count: Int) throws {
    var random = SeededRandom(seed: UInt64(count))
    var (builder, store, reference) = (StateTree.Builder(count: 0), InMemoryStore(), ReferenceState())
    for _ in 0..<count {
      let number = random.below(UInt64(count))
      let change = RecordChange(
        table: TableID(UInt8(number % 3)), key: [UInt8(number & 255), UInt8(number >> 8)],
        value: [UInt8(random.below(256))])
      reference.apply([change])
      change.key.withUnsafeBytes { key in
        (change.value ?? []).withUnsafeBytes { builder.add(table: change.table, key: key, value: $0) }
      }
    }
    try store.commit(
      LedgerCommit(changes: reference.values.map { RecordChange(table: $0.table, key: $0.key, value: $1) }))
    for var tree in [builder.finish(), try StateTree(of: store)] {
      var now = reference
      #expect(tree.root == now.root && tree.count == now.values.count)
      for _ in 0..<5 {
        let changes = Self.randomChanges(&random, count: 40, keys: 200)
        tree.update(changes)
        now.apply(changes)
        #expect(tree.root == now.root && tree.count == now.values.count)
      }
    }
    #expect(builder.finish().root == .zero)
  }

  @Test func rollbackOfATableTakesTheTreeBack() {
    var random = SeededRandom(seed: 5)
    var table = Table<NumberKey, NumberRecord>(id: TableID(9))
    var tree = StateTree()
    var roots: [Digest] = []
    for _ in 0..<8 {
      roots.append(tree.root)
      for _ in 0..<40 { TableTests.change(&table, &random, keys: 50) }
      var seal = SealBlock()
      seal.visit(&table)
      tree.update(seal.finish())
    }
    for root in roots.reversed() {
      var rollback = RollbackBlock()
      rollback.visit(&table)
      tree.update(rollback.finish())
      #expect(tree.root == root)
    }
  }

  @Test(arguments: [0, 1, 2, 3, 50, 500])
  func proofsHoldForEveryKeyPresentOrAbsent(records: Int) throws {
    var tree = StateTree()
    func key(_ number: Int) -> [UInt8] { [UInt8(number & 255), UInt8(number >> 8)] }
    tree.update((0..<records).map { RecordChange(table: TableID(4), key: key($0), value: [UInt8($0 & 15)]) })
    for number in 0..<records + 100 {
      let proof = try WireReader.decode(
        StateProof.self, from: tree.proof(table: TableID(4), key: key(number)).wireBytes)
      let value: [UInt8]? = number < records ? [UInt8(number & 15)] : nil
      #expect(proof.verify(root: tree.root, table: TableID(4), key: key(number), value: value))
      // The opposite claim, another value, another table, another root.
      let opposite: [UInt8]? = value == nil ? [0] : nil
      #expect(!proof.verify(root: tree.root, table: TableID(4), key: key(number), value: opposite))
      #expect(!proof.verify(root: tree.root, table: TableID(4), key: key(number), value: [99]))
      #expect(!proof.verify(root: Blake2b.hash([1]), table: TableID(4), key: key(number), value: value))
      if value != nil { #expect(!proof.verify(root: tree.root, table: TableID(5), key: key(number), value: value)) }
    }
  }

  @Test func everyTamperedBitOfAProofIsRefused() throws {
    var tree = StateTree()
    tree.update((0..<40).map { RecordChange(table: TableID(1), key: [UInt8($0)], value: [UInt8($0)]) })
    for number in 30..<60 as Range<UInt8> {
      let bytes = tree.proof(table: TableID(1), key: [number]).wireBytes
      let value: [UInt8]? = number < 40 ? [number] : nil
      for bit in 0..<bytes.count * 8 {
        var tampered = bytes
        tampered[bit / 8] ^= 1 << UInt8(bit % 8)
        let proof = try? WireReader.decode(StateProof.self, from: tampered)
        #expect(proof?.verify(root: tree.root, table: TableID(1), key: [number], value: value) != true)
      }
      for length in 0..<bytes.count {
        #expect(throws: WireError.self) { try WireReader.decode(StateProof.self, from: Array(bytes[..<length])) }
      }
    }
  }

  @Test func verifyIsTotalOnAnyProof() {
    var random = SeededRandom(seed: 3)
    for _ in 0..<2000 {
      let bytes = (0..<random.below(200)).map { _ in UInt8(truncatingIfNeeded: random.below(4)) }
      let proof = try? WireReader.decode(StateProof.self, from: bytes)
      #expect(proof?.verify(root: Blake2b.hash(bytes), table: TableID(0), key: bytes, value: nil) != true)
    }
    let long = StateProof(siblings: Array(repeating: .zero, count: 257), end: .empty)
    #expect(!long.verify(root: .zero, table: TableID(0), key: [], value: nil))
  }

  @Test func anotherLeafProvesAbsenceOnlyWhereItsPathLeads() {
    var tree = StateTree()
    tree.update((0..<64).map { RecordChange(table: TableID(1), key: [UInt8($0)], value: [1]) })
    // A record's own leaf must not serve as the "other" leaf that proves the record absent.
    let honest = tree.proof(table: TableID(1), key: [7])
    let path = StateTree.path(table: TableID(1), key: [7])
    let forged = StateProof(siblings: honest.siblings, end: .other(path: path, valueHash: Blake2b.hash([1])))
    #expect(honest.verify(root: tree.root, table: TableID(1), key: [7], value: [1]))
    #expect(!forged.verify(root: tree.root, table: TableID(1), key: [7], value: nil))
    // The leaf of 7 must not prove absence of a key whose path lies elsewhere.
    #expect(!forged.verify(root: tree.root, table: TableID(1), key: [8], value: nil))
  }

  @Test func copiesAreIndependentValues() {
    var tree = StateTree()
    tree.update([RecordChange(table: TableID(1), key: [1], value: [1])])
    let copy = tree
    tree.update([RecordChange(table: TableID(1), key: [1], value: [2])])
    #expect(copy.root != tree.root)
    #expect(copy.proof(table: TableID(1), key: [1]).verify(root: copy.root, table: TableID(1), key: [1], value: [1]))
  }
}
