// The functions that Debian's Swift packages expect of glibc 2.38, and that Debian 12's glibc 2.36 lacks.
// This file includes no system header, because newer headers would redirect these calls back to themselves.
#include <stdarg.h>
#include <stddef.h>

// C23 lets these functions also read binary numbers with the prefix 0b. Swift's libraries do not rely on that.
#define FORWARD(type, name)                    \
    type name(const char *, char **, int);     \
    type __isoc23_##name(const char *text, char **end, int base) { return name(text, end, base); }

FORWARD(long, strtol)
FORWARD(long long, strtoll)
FORWARD(unsigned long, strtoul)
FORWARD(unsigned long long, strtoull)

int __isoc99_vsscanf(const char *, const char *, va_list);

int __isoc23_sscanf(const char *text, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    int count = __isoc99_vsscanf(text, format, arguments);
    va_end(arguments);
    return count;
}

size_t strlcpy(char *target, const char *source, size_t size) {
    size_t length = 0;
    for (; source[length]; length++) {
        if (length + 1 < size) target[length] = source[length];
    }
    if (size > 0) target[length < size ? length : size - 1] = 0;
    return length;
}

size_t strlcat(char *target, const char *source, size_t size) {
    size_t used = 0;
    while (used < size && target[used]) used++;
    return used + strlcpy(target + used, source, size - used);
}

// Only the toolchain's own programs need the rest. They ask for these functions by a newer symbol version.
#ifdef FOR_TOOLCHAIN
long double fmodl(long double, long double);
double fmod(double x, double y) { return (double)fmodl(x, y); }
float fmodf(float x, float y) { return (float)fmodl(x, y); }

// This is std::ios_base_library_init, which newer C++ programs never call. They only require it to exist.
void _ZSt21ios_base_library_initv(void) {}
#endif
