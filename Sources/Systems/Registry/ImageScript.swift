package import Planning

/// The shell scripts that build or load an image on a host and push it to the estate's registry.
package enum ImageScript {
    /// The exit statuses that the scripts define.
    package enum Status {
        /// Standard input closed early, which means that the client no longer waits for the image.
        package static let cutOff: Int32 = 90
        /// The upload could not be written to the host's disk.
        package static let noRoom: Int32 = 91
        package static let notBuilt: Int32 = 92
        package static let notPushed: Int32 = 93
    }

    /// The paths inside the archive that ``build(_:archive:)`` reads.
    package enum Place {
        package static let context = "context"
        /// The directory with the Dockerfile and its ignore file.
        package static let recipe = "recipe"
        /// A shell script that exports the values of build arguments.
        package static let variables = "variables"
        /// The directory with the build's secrets. Options name its files by this relative path.
        package static let secrets = "secrets"
        package static let logins = "docker/config.json"
    }

    /// The marker that follows the archive to show that the upload is complete.
    package static let mark = "all of it\n"
    /// The line that the script prints before it starts to push.
    package static let pushing = "trivet: pushing"

    package struct Build: Sendable, Equatable {
        /// The image name, including the registry.
        package var image: String
        /// The Dockerfile's name.
        package var file: String
        /// Additional options for `docker build`.
        package var options: [String]

        package init(image: String, file: String, options: [String]) {
            self.image = image
            self.file = file
            self.options = options
        }
    }

    /// Returns a script that reads an archive of `size` bytes and ``mark``, then builds and pushes the image. Standard
    /// input must stay open, because closing it cancels the build and cleans up.
    ///
    /// - Parameter group: the control group with a low priority, which the script creates for the build's commands.
    /// - Parameter builder: the functions that start and stop the Docker daemon for the build.
    package static func build(
        _ build: Build,
        archive size: Int,
        group: String = "",
        builder: ShellFile = ImageScript.builder
    ) -> String {
        let arguments = ["\(size)", String(mark.dropLast()), build.image, build.file] + build.options
        return builder.text + file.script("build", arguments, values: ["GROUP": group])
    }

    /// Returns a script that reads the `docker save` output of one image and pushes it as `image`.
    package static func load(as image: String) -> String { file.script("load", [image]) }

    /// Deletes the cache of the builds, and prints the bytes that this has freed.
    package static let clearCache = builder.call("clear_builder", timeout: 600)

    package static let builder = ShellFile(PackageResources.builder_sh)
    private static let file = ShellFile(PackageResources.image_sh)
}
