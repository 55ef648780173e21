// The text of ci/agents/SKILL.md, which explains swarmperf to coding agents. The build embeds it.
#pragma once

namespace setup {
extern const char* const agent_skill;

// The paths, relative to a repository's root, at which agents look for skills: Claude Code, then Codex and others.
inline constexpr const char* skill_paths[] = {".claude/skills/swarmperf/SKILL.md", ".agents/skills/swarmperf/SKILL.md"};
}  // namespace setup
