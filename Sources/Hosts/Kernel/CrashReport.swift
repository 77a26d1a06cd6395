import CProgram

/// Prints the addresses of the call stack when the process crashes. A release's symbol file turns them into functions.
package enum CrashReport {
    package static func enable() { trivet_report_crashes() }
}
