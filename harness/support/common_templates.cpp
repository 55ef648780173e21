#include "harness/support/common_templates.h"

SWARMPERF_REGEX_TEMPLATES(template)
SWARMPERF_JSON_TEMPLATES(template)
