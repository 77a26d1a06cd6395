import Planning

/// What runs on a host while an image comes to the estate's registry.
package enum ImageScript {
    /// The scripts' own statuses.
    package enum Status {
        /// The input ended early: nobody waits for the image any more.
        package static let cutOff: Int32 = 90
        /// What was sent could not be put on the host's disk.
        package static let noRoom: Int32 = 91
        package static let notBuilt: Int32 = 92
        package static let notPushed: Int32 = 93
    }

    /// Where things lie in the archive that ``build(_:archive:)`` takes.
    package enum Place {
        package static let context = "context"
        /// The Dockerfile, and what it ignores.
        package static let recipe = "recipe"
        /// A shell script that exports the values of build arguments.
        package static let variables = "variables"
        package static let logins = "docker/config.json"
    }

    /// Stands behind the archive when all of it was sent.
    package static let mark = "all of it\n"
    /// Said before the push begins.
    package static let pushing = "trivet: pushing"

    package struct Build: Sendable, Equatable {
        /// With the registry.
        package var image: String
        /// The Dockerfile's name.
        package var file: String
        /// Of `docker build`.
        package var options: [String]

        package init(image: String, file: String, options: [String]) {
            self.image = image
            self.file = file
            self.options = options
        }
    }

    /// Takes an archive of so many bytes and the mark. The rest of its input lasts for as long as somebody wants the image; with it
    /// goes all that was begun.
    package static func build(_ build: Build, archive size: Int) -> String {
        file.script("build", ["\(size)", String(mark.dropLast()), build.image, build.file] + build.options)
    }

    /// Takes what `docker save` gives of one image.
    package static func load(as image: String) -> String { file.script("load", [image]) }

    private static let file = ShellFile(PackageResources.image_sh)
}
