#include <lmdb.h>

#include "map_guard.h"
#include "map_place.h"
