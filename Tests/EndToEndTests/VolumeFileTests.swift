import Planning
import TestSupport
import Testing

extension EndToEnd.VolumeCopy {
    @Test func `files go into a volume and come out again while its service runs`() async throws {
        let lab = try await Labs.shared.weather()
        let files = try ScratchDirectory(["visit/note": "first", "note": "second"])
        try files.link("visit/out", to: "../../elsewhere")
        let name = "site_readings"
        let visit = "/srv/trivet/volumes/site_readings/visit"
        try await lab.on("kestrel", "rm -rf \(visit)").expect(0)

        try await lab.trivet("volume", "upload", name, files["visit"], "--owner", "33:34").expect(0).says("1 file")
        try await lab.trivet("volume", "upload", name, files["note"], "visit").expect(4).says("visit/note exists")
        try await lab.trivet("volume", "upload", name, files["note"], "visit", "--host", "kestrel", "--yes").expect(0)
        try await lab.on("kestrel", "stat -c %u:%g \(visit)/note").says("33:34")

        try await lab.trivet("volume", "download", name, "visit/out/x", files["x"]).expect(2).says("symbolic link")
        try await lab.trivet("volume", "download", name, "visit", files.path, "--host", "kestrel", "--yes").expect(0)
            .says("left out the link out")
        #expect(files.text("visit/note") == "second")
        try await lab.on("kestrel", "rm -rf \(visit)").expect(0)
    }
}
