// Counts what a thread allocates. A program that links this has it in the place of libc's functions of the same names,
// and they pass everything on to it.

#ifndef ALLOCATION_COUNTER_H
#define ALLOCATION_COUNTER_H

#include <stdint.h>

/// Blocks of memory that the calling thread has asked for since it began.
uint64_t allocation_count(void);

/// The sum of their sizes.
uint64_t allocated_bytes(void);

/// Bytes of the process that lie in memory, once what it has freed is given back; 0 where the system does not tell.
uint64_t resident_memory(void);

#endif
