/// The scripts that configure a lab's base system. `sh -s` runs them in a chroot, with package names as arguments.
///
/// Their text is part of the base system's cache key, so any edit, even to a comment, causes a rebuild.
package enum BaseScripts {
    /// Sets up Debian as a hosting provider delivers it, and downloads the packages without installing them.
    package static let plain = String(decoding: PackageResources.plain_sh, as: UTF8.self)
    /// Installs the downloaded packages, without starting or enabling their services.
    package static let prepared = String(decoding: PackageResources.prepared_sh, as: UTF8.self)
    /// Makes a base system bootable as a virtual machine. Its arguments are the release and the kind of base system.
    package static let virtual = String(decoding: PackageResources.virtual_sh, as: UTF8.self)
}
