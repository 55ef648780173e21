"""Lists a build's compile commands by source file, even if several sources are compiled as one batch
(cmake/unity.cmake)."""
import json
import re
from pathlib import Path


def compile_commands(build: Path) -> list[dict[str, str]]:
    """Returns the entries of build/<preset>/compile_commands.json. A batch's entry is repeated for each of its
    sources."""
    found = []
    for entry in json.loads((build / "compile_commands.json").read_text()):
        file = entry["file"]
        sources = [file]
        if "/batches/" in file:  # a batch includes its sources by paths relative to the root
            sources = [str(build.parent.parent / path) for path in re.findall('#include "(.+)"', Path(file).read_text())]
        found += [{key: value.replace(file, source) for key, value in entry.items()} for source in sources]
    return found
