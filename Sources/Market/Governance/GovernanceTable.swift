public import Ledger

/// The numbers of the governance tables, for code that reads their records from a store or a proof.
public enum GovernanceTable {
  @inlinable public static var members: TableID { TableID(22) }
  @inlinable public static var committees: TableID { TableID(23) }
  @inlinable public static var changes: TableID { TableID(24) }
  @inlinable public static var bonds: TableID { TableID(25) }
  @inlinable public static var offences: TableID { TableID(26) }
  @inlinable public static var offenders: TableID { TableID(27) }
  @inlinable public static var health: TableID { TableID(28) }
  @inlinable public static var standbys: TableID { TableID(29) }
  @inlinable public static var evidencePeriods: TableID { TableID(47) }
  @inlinable public static var jailPeriods: TableID { TableID(49) }
  @inlinable public static var versions: TableID { TableID(48) }
  @inlinable public static var activations: TableID { TableID(55) }
  @inlinable public static var parameters: TableID { TableID(56) }
  @inlinable public static var operatorKeys: TableID { TableID(106) }
  @inlinable public static var changeOutcomes: TableID { TableID(93) }
  @inlinable public static var attestationKeys: TableID { TableID(94) }
  @inlinable public static var declaredVersions: TableID { TableID(160) }
  @inlinable public static var activationBlock: TableID { TableID(161) }
  @inlinable public static var voteDeadlines: TableID { TableID(162) }
  @inlinable public static var lapsedVotes: TableID { TableID(163) }
}
