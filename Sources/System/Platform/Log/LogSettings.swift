// The values of `log.level` and `log.format`.

public enum LogLevel: String, Sendable, CaseIterable { case trace, debug, info, notice, warning, error, critical }

public enum LogFormat: String, Sendable, CaseIterable { case text, json }
