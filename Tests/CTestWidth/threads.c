// Gives each running test a thread of its own.
//
// Swift runs all tasks on one thread per processor, and never interrupts a task. On two processors, tests that only
// compute would hold up the others until their timeouts expire. Swift has no setting for the number of threads, so these
// functions replace the two through which it limits them.
#define _GNU_SOURCE
#include <pthread.h>
#include <sched.h>

// Somewhat more than the number of tests that run at once, because a test can have several tasks.
static const int thread_count = 20;

// libdispatch starts one thread for each processor in this set.
int pthread_getaffinity_np(pthread_t thread, size_t size, cpu_set_t *processors) {
    CPU_ZERO_S(size, processors);
    for (int number = 0; number < thread_count; number++) CPU_SET_S(number, size, processors);
    return 0;
}

// Swift calls this to restrict its queues to the number of processors.
void dispatch_queue_set_width(void *queue, long width) {}
