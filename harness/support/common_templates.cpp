#include "harness/common_templates.h"

SWARMPERF_REGEX_TEMPLATES(template)
SWARMPERF_JSON_TEMPLATES(template)
