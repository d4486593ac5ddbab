package import ArgumentParser

/// This module's commands, in the order of the help.
package enum TraderMenu {
  package static let trade: [any ParsableCommand.Type] = [
    OrderCommand.self, CancelCommand.self, ComboCommand.self, QuoteCommand.self, RFQCommand.self, LeaseCommand.self,
    SubmitCommand.self, AccountCommand.self, TransferCommand.self, WithdrawCommand.self, VaultCommand.self,
    SwapCommand.self,
    LinkCommand.self, ShardCommand.self, PrivateCommand.self, LiquidationCommand.self, FundCommand.self,
    KeyCommand.self,
  ]
  package static let query: [any ParsableCommand.Type] = [
    StatusCommand.self, TopCommand.self, BookCommand.self, TradesCommand.self, ChainCommand.self, ProfitCommand.self,
    QueryCommand.self, ReliabilityCommand.self, PriceCommand.self, VerifyCommand.self, ExportCommand.self,
  ]
}
