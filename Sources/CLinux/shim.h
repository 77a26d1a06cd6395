#include <linux/close_range.h>
#include <sys/fsuid.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sys/xattr.h>

long syscall(long number, ...);

/// Gives the calling thread a private file descriptor table that contains only the standard streams.
static inline void trivet_leave_descriptors(void) { syscall(SYS_close_range, 3, ~0U, CLOSE_RANGE_UNSHARE); }
