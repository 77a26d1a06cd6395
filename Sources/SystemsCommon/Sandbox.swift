/// systemd's walls around a program that needs no privileges: who talks it into something harms nobody else.
/// A forbidden system call fails instead of ending the process: the runtime tries to set priorities of its threads, and goes on without.
package enum Sandbox {
    package static let unprivileged = """
        CapabilityBoundingSet=
        NoNewPrivileges=yes
        ProtectSystem=strict
        ProtectHome=yes
        PrivateTmp=yes
        PrivateDevices=yes
        ProtectProc=invisible
        ProtectClock=yes
        ProtectHostname=yes
        ProtectKernelTunables=yes
        ProtectKernelModules=yes
        ProtectKernelLogs=yes
        ProtectControlGroups=yes
        RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6
        RestrictNamespaces=yes
        RestrictRealtime=yes
        RestrictSUIDSGID=yes
        LockPersonality=yes
        MemoryDenyWriteExecute=yes
        RemoveIPC=yes
        SystemCallArchitectures=native
        SystemCallFilter=@system-service
        SystemCallFilter=~@privileged
        SystemCallErrorNumber=EPERM
        """

    /// Begins a command of a script of root's which works in a service's own directory: its user may have put links there that lead
    /// anywhere.
    package static func rights(of user: String) -> String { "setpriv --reuid=\(user) --regid=\(user) --clear-groups" }
}
