/// The regular expressions for text that reports an error, where the line's level does not decide that.
public enum ErrorWords {
    /// An exception, or the end of a process.
    public static let crash =
        #"(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|[Ss]egfault|SIGSEGV|Segmentation fault|[Oo]ut of memory|oom-kill:"#
        + #"|OOMKilled("?[:=] ?[^f ]|"?[^":=]|"?$)"#

    /// Go's logger has no levels, and its errors have no type.
    private static let goErrors =
        #"x509: |deadline exceeded|no such host|i/o timeout|\b(cannot|could not|unable to) [^:\n]+: "#

    /// Many of Ruby's exceptions have no suffix, and Sidekiq logs them as warnings.
    private static let rubyErrors = #"WARN: [A-Z]\w*::[\w:]+: |\.rb:\d+:in [`'].*\n.*:in [`']"#

    public static let any =
        crash + #"|\berr(or)?(": ?|=)"[^"]|[Ff]ailed(:| [a-z])|refused|timed out|<(error|fatal)>|"#
        + goErrors + "|" + rubyErrors

    /// Every match of ``any`` has one of these. They have no character that a text may escape or
    /// spell differently, as it may `i`.
    public static let fragments = [
        "err", "Error", "Except", "Traceback", "pan", "Seg", "egf", "SEGV", "memory", "oom-k",
        "OOMK", "led",
        "refused", "med", "fatal", "x509", "exceeded", "such", "meout", "cannot", "could", "unable",
        "WARN", "rb",
    ]
}
