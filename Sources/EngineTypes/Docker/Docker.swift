/// The Docker Engine on this host, through its socket.
package enum Docker {}
