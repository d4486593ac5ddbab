// Read access to what the parts of a replica own. The accessors lend the values, because a copy would be large.

public import Clearing
public import Execution
public import Ledger

extension Replica {
  @inlinable public var clearing: ClearingHouse { @inline(__always) _read { yield executor.clearing } }
  @inlinable public var system: SystemState { @inline(__always) _read { yield executor.system } }
  @inlinable public var tree: StateTree { @inline(__always) _read { yield executor.tree } }
}
