import Escaping
import Glibc
import Hosts
import Planning
import Systems

/// Holds the throwaway files of a rehearsal, and removes everything that a rehearsal creates on the host.
struct RehearsalSpace {
    static let databaseUnit = "trivet-rehearsal-database"
    /// The unit that removes the copy if the job is killed.
    private static let guardUnit = "trivet-rehearsal"

    let context: MoveContext
    var directory = "/var/lib/trivet/rehearsal"
    /// The directory for the overlays' changes. Docker's file system is known to support overlays.
    var changes = "/var/lib/docker/trivet-rehearsal"
    var volumes = "/srv/trivet/volumes"

    func create() async throws {
        let file = "\(directory)/remove.sh"
        // MariaDB's user must be able to reach its data directory.
        try HostFile.makeDirectory(directory, mode: 0o755)
        try HostFile.write(file, Array(removal.utf8), mode: "0600", owner: nil, group: nil)
        let arguments = [
            "--quiet", "--collect", "--unit=\(Self.guardUnit)", "--property=ExecStopPost=-/bin/sh \(file)",
            "--property=TimeoutStopSec=1h", "tail", "--pid=\(getpid())", "-f", "/dev/null",
        ]
        try await context.check(Command("systemd-run", arguments), "preparing the rehearsal failed")
    }

    /// Gives each existing volume a writable copy, and returns the copies' directories by volume name.
    ///
    /// An overlay needs space only for the files that change. If the kernel refuses it, all files are copied.
    func copy(volumes names: [String]) async throws -> [String: String] {
        let script = #"""
            volume=$0 copy=$1 layer=$2
            install -d -m 700 "${copy%/*}" "${layer%/*}"
            mkdir "$copy" "$layer" "$layer/upper" "$layer/work"
            chown --reference="$volume" "$layer/upper"
            chmod --reference="$volume" "$layer/upper"
            mount -t overlay overlay -o "lowerdir=$volume,upperdir=$layer/upper,workdir=$layer/work" "$copy" && exit
            needed=$(du -sk "$volume" | cut -f 1) free=$(df -k --output=avail "$copy" | tail -n 1)
            [ $((needed * 5 / 4)) -lt $free ] || { echo "$copy has no room for $needed kB" >&2; exit 1; }
            cp -a --reflink=auto "$volume/." "$copy"
            """#
        var copies: [String: String] = [:]
        for name in Set(names).sorted() where VolumeName.isValid(name) && HostFile.exists("\(volumes)/\(name)") {
            let copy = "\(directory)/files/\(name)"
            let command = Command(
                "sh",
                ["-ec", script, "\(volumes)/\(name)", copy, "\(changes)/\(name)"],
                timeout: 600
            )
            try await context.check(command.whileProgressing, "copying the volume \(name) for the rehearsal failed")
            copies[name] = copy
        }
        return copies
    }

    /// Returns a checksum of the copies' file names and times. Logs, caches and sessions do not count, because merely
    /// viewing a page changes them. Of an overlay, only the changed files are read.
    func fingerprint() async throws -> String {
        let script = #"""
            find "$@" -xdev -mindepth 1 \( -name '*.log' -o -name log -o -name logs -o -name cache -o -name sessions \
                -o -name tmp \) -prune -o ! -type d -printf '%p %s %C@\n' | cksum
            """#
        let command = Command("sh", ["-c", script, "sh", "\(directory)/files", changes], timeout: 600)
        return try await context.check(command.whileProgressing, "listing the rehearsal's files failed").output
    }

    func remove() async throws {
        guard HostFile.exists(directory) else { return }
        // Stopping the unit runs the removal. The direct run covers a reboot, and reports what went wrong.
        _ = try await context.run(Command("systemctl", ["stop", Self.guardUnit], timeout: 3600))
        guard HostFile.exists(directory) else { return }
        let command = Command("sh", ["-c", removal], timeout: 600)
        try await context.check(command.whileProgressing, "removing the rehearsal's copy in \(directory) failed")
    }

    /// Each step runs even if an earlier one fails. The directory goes last, because it marks an unfinished removal.
    private var removal: String {
        #"""
        directory=\#(Quote.shell(directory)) network=\#(RehearsalServices.network)
        systemctl stop \#(Self.databaseUnit) 2> /dev/null
        docker service ls -q --filter label=\#(RehearsalServices.label) | xargs -r docker service rm
        for attempt in $(seq 120); do
            docker network rm $network 2> /dev/null
            left=$(docker ps -aq --filter label=\#(RehearsalServices.label) &&
                docker network ls --format '{{.Name}}' | sed -n "/^$network\$/p") || left=unknown
            [ -n "$left" ] || break
            sleep 0.5
        done
        docker rmi \#(RehearsalServices.gatewayImage) 2> /dev/null
        for copy in "$directory"/files/*; do ! mountpoint -q "$copy" || umount -l "$copy"; done
        rm -rf --one-file-system \#(Quote.shell(changes)) "$directory/files" "$directory/database" || exit
        [ -z "$left" ] || { echo "Docker has not removed: $left" >&2; exit 1; }
        rm -rf --one-file-system "$directory"

        """#
    }
}
