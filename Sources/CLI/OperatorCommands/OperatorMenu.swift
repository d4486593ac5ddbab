package import ArgumentParser

/// This module's commands, in the order of the help.
package enum OperatorMenu {
  package static let operate: [any ParsableCommand.Type] = [
    InitCommand.self, InviteCommand.self, GenesisCommand.self, StartCommand.self, ValidatorCommand.self,
    AttestCommand.self,
    InstrumentCommand.self, OracleCommand.self, TuneCommand.self, RiskCommand.self, ReportCommand.self,
    PauseAfterFailureCommand.self,
  ]
  package static let maintenance: [any ParsableCommand.Type] = [
    DoctorCommand.self, BackupCommand.self, SnapshotCommand.self, RestoreCommand.self, PruneCommand.self,
    ExportStateCommand.self, ReconcileCommand.self,
  ]
  package static let develop: [any ParsableCommand.Type] = [
    DevnetCommand.self, ReplayCommand.self, BenchCommand.self,
  ]
}
