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

/// Returns a descriptor for a new private mount of an open directory, in which no symbolic link is followed. The mount
/// is attached nowhere, and ends with the descriptor. On failure, it returns -1 and sets errno.
static inline int trivet_mount_without_links(int directory) {
    // The headers that define these values conflict with those of glibc.
    enum { copy = 1, close_on_exec = 0x80000, empty_path = 0x1000, nosymfollow = 0x200000, unshared = 1 << 18 };
    unsigned long long attributes[4] = { nosymfollow, 0, unshared, 0 };
    int tree = (int)syscall(SYS_open_tree, directory, "", copy | close_on_exec | empty_path);
    if (tree < 0 || syscall(SYS_mount_setattr, tree, "", empty_path, attributes, sizeof attributes) == 0) return tree;
    syscall(SYS_close, tree);
    return -1;
}
