/// The Ceph of the estate, through its own command line tools `ceph` and `rados`.
package enum Ceph {}
