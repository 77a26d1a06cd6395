// Makes zlib declare its input pointers as const.
#define ZLIB_CONST
#include <zlib.h>
