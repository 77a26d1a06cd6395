#include <errno.h>
#include <linux/close_range.h>
#include <sys/fsuid.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sys/xattr.h>

long syscall(long number, ...);

/// Gives the calling thread a private file descriptor table that contains only the standard streams.
static inline void trivet_leave_descriptors(void) { syscall(SYS_close_range, 3, ~0U, CLOSE_RANGE_UNSHARE); }

/// Duplicates another process's file descriptor. On failure, it returns the negated errno.
static inline int trivet_copy_descriptor(int process, int descriptor) {
    long handle = syscall(SYS_pidfd_open, process, 0);
    if (handle < 0) return -errno;
    long copy = syscall(SYS_pidfd_getfd, handle, descriptor, 0);
    if (copy < 0) copy = -errno;
    syscall(SYS_close, handle);
    return (int)copy;
}
