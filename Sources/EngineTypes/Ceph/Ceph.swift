/// The namespace for Ceph, which Trivet controls through the `ceph` and `rados` commands.
package enum Ceph {}
