#pragma once

#include "field.h"

/// SHA-512(R || key || message).
void edwards_challenge_hash(uint8_t digest[64], const edwards_signed_message *item);
