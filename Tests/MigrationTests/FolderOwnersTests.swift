import Testing

@testable import Migration

@Suite struct `The owners of a folder that moves back` {
    private func options(estate: [String], old: [String]) -> [String] {
        FolderOwners(estate).rsyncOptions(restoring: FolderOwners(old))
    }

    @Test func `are restored where a container has taken a directory over`() {
        let old = ["103 106 /", "103 106 /15/my main"]
        #expect(options(estate: ["103 106 /", "999 106 /15/my main"], old: old) == ["--usermap=999:103"])
        #expect(options(estate: ["999 998 /"], old: old) == ["--usermap=999:103", "--groupmap=998:106"])
    }

    @Test func `stay if the old server knows them, or if only new directories have them`() {
        let old = ["1001 33 /", "33 33 /uploads", "1001 33 /cache"]
        #expect(options(estate: ["1001 33 /", "33 33 /uploads", "33 33 /cache", "7 7 /new"], old: old).isEmpty)
    }

    @Test func `never become root, and ignore lines that are no listing`() {
        #expect(options(estate: ["999 999 /", "5 5 /a"], old: ["0 0 /", "1,*:0 1 /a", "junk"]).isEmpty)
    }
}
