// The services that every measurement needs: a store for its results, a launcher, and a listener for its progress.
#pragma once

#include "harness/model/listener.h"
#include "harness/pairing/launcher.h"
#include "harness/store/store.h"

namespace harness {

struct Tools {
  Store& store;
  Launcher& launcher;
  Listener& listener;
};

}  // namespace harness
