import Estate
import Foundation
import Testing

@testable import Systems

@Suite struct NewerTagsTests {
    private static let listed: [String] = [
        "5.0.4", "5.1.2", "6.0.5", "6", "16-alpine", "17-alpine", "20240329", "latest",
    ]

    private static func status(of tag: String) throws -> UpdateStatus {
        let json = """
            {"name": "a_b", "stack": "a", "services": ["a_b"], "policy": "off", "image": "app:\(tag)", "state": "current"}
            """
        var status = try JSONDecoder().decode(UpdateStatus.self, from: Data(json.utf8))
        let image = ImageReference(status.image)
        status.note(newerTags: NewerTags(than: image, among: listed).after(image) ?? [])
        return status
    }

    @Test(arguments: [
        ("5.0.4", "version 5.1.2 and the new major version 6.0.5"), ("16-alpine", "the new major version 17-alpine"),
        ("6.0.1", "version 6.0.5"),
    ])
    func `an image with a higher tag of the same form is outdated`(tag: String, versions: String) throws {
        let status = try Self.status(of: tag)
        #expect(status.state == .outdated)
        #expect(status.higherVersions == versions)
    }

    @Test(arguments: ["6.0.5", "17-alpine", "6"])
    func `the highest tag of its form is current, unless the tags are unknown`(tag: String) throws {
        var status = try Self.status(of: tag)
        #expect(status.state == .current)
        status.note(tagProblem: "the registry does not respond")
        #expect(status.state == .unchecked)
    }

    @Test func `a list of tags outlasts an update, but not a change to another image`() {
        let tags = NewerTags(than: ImageReference("app:5.0.4"), among: Self.listed)
        #expect(tags.after(ImageReference("app:5.1.2")) == ["6.0.5"])
        #expect(tags.after(ImageReference("app:16-alpine")) == nil)
        #expect(tags.after(ImageReference("other:5.0.4")) == nil)
    }
}
