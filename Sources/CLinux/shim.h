#include <linux/close_range.h>
#include <sys/fsuid.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sys/xattr.h>

long syscall(long number, ...);

/// Gives the calling thread a table of descriptors of its own, with the standard streams alone.
static inline void trivet_leave_descriptors(void) { syscall(SYS_close_range, 3, ~0U, CLOSE_RANGE_UNSHARE); }
