import Estate
import Testing

struct EstateTextRemovalTests {
    private let text = """
        estate: tern
        watch:
          - name: front
            http: https://forum.example/
        stacks:   # All applications.
          forum:  # The members' forum.
            compose: forum.yaml
            # The key for mail.
            env: { KEY: !secret forum-key, PORT: 25 }

          # The public site.
          site: { compose: site.yaml }

        """
    private let forum = EstateEntry(["stacks", "forum"])

    @Test func `an entry goes with its own comments, and those of its neighbours stay`() throws {
        let rest = try #require(EstateText.removing([forum], from: text))
        #expect(
            rest.hasSuffix("stacks:   # All applications.\n\n  # The public site.\n  site: { compose: site.yaml }\n")
        )
    }

    @Test(arguments: [
        ("a", "s: { b: \"x, }\", c: 3 } # note\n"), ("b", "s: { a: [1, 2], c: 3 } # note\n"),
        ("c", "s: { a: [1, 2], b: \"x, }\" } # note\n"),
    ])
    func `an entry in braces goes with its comma`(key: String, expected: String) {
        let flow = "s: { a: [1, 2], b: \"x, }\", c: 3 } # note\n"
        #expect(EstateText.removing([EstateEntry(["s", key])], from: flow) == expected)
    }

    @Test func `an entry whose anchor another one uses is not removed`() {
        let shared = "stacks:\n  forum: &all { compose: a.yaml }\n  site: *all\n"
        #expect(EstateText.removing([forum], from: shared) == nil)
    }

    @Test func `an unchanged file comes back byte for byte`() throws {
        let rest = try #require(EstateText.removing([forum], from: text))
        #expect(EstateText.restoring([forum], of: text, in: rest) == text)
    }

    @Test func `entries return to an edited file with their comments and secrets`() throws {
        let watch = EstateEntry(["watch"], item: YAMLNode.read(text)?["watch"]?.items.first)
        let rest = try #require(EstateText.removing([forum, watch], from: text))
        #expect(watch.value(in: rest) == nil)
        let back = try #require(EstateText.restoring([forum, watch], of: text, in: rest + "timezone: UTC\n"))
        #expect(back.contains("    # The key for mail.\n    env: { KEY: !secret forum-key, PORT: 25 }\n"))
        #expect(back.contains("timezone: UTC"))
        #expect(watch.value(in: back) == watch.value(in: text))
    }
}
