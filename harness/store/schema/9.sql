-- Schema 9: a comparison's whole result, so that no reader has to infer any of it.

-- As in 3.sql, a column may hold another word and nothing on disk changes.
PRAGMA writable_schema = ON;
UPDATE sqlite_schema SET sql = replace(sql, '''repeated'', ''apart''', '''repeated'', ''apart'', ''replaced''')
WHERE type = 'table' AND name = 'launch';
PRAGMA writable_schema = RESET;

-- JSON: all exit codes, what the verdict doesn't cover, the changed files ... (harness/model/comparison_result.h).
-- '' marks a session of an earlier schema, until harness/store/earlier_results.cpp has filled in these columns.
ALTER TABLE session ADD COLUMN outcome TEXT NOT NULL DEFAULT '';

ALTER TABLE verdict ADD COLUMN remarks TEXT;        -- JSON: the parts of `note`, each with its reason (harness/model/note.h)
ALTER TABLE verdict ADD COLUMN base_values BLOB;    -- the pairs that decided it: the median of each launch; doubles, little endian
ALTER TABLE verdict ADD COLUMN head_values BLOB;    -- the same, scaled to the old version's amount of work
ALTER TABLE verdict ADD COLUMN differences BLOB;    -- of each pair, on the scale of `change`
ALTER TABLE verdict ADD COLUMN other_metrics TEXT;  -- JSON: the medians of the other figures that its launches reported
ALTER TABLE verdict ADD COLUMN cause TEXT;          -- JSON: the function, line and commit (harness/model/cause.h)
ALTER TABLE verdict ADD COLUMN allocations TEXT;    -- JSON: the calls and bytes of one operation, if they clearly changed
ALTER TABLE verdict ADD COLUMN source TEXT NOT NULL DEFAULT '';        -- file:line of the benchmark, or of its crash
ALTER TABLE verdict ADD COLUMN printed TEXT NOT NULL DEFAULT '';       -- a script's own name for the figure
ALTER TABLE verdict ADD COLUMN base_failure TEXT NOT NULL DEFAULT '';  -- how the old version failed, if it did
ALTER TABLE verdict ADD COLUMN is_edited INTEGER NOT NULL DEFAULT 0;   -- 1: the change edits the benchmark itself
ALTER TABLE verdict ADD COLUMN lacks_pairs INTEGER NOT NULL DEFAULT 0; -- 1: time ran out before it was settled
ALTER TABLE verdict ADD COLUMN withholds INTEGER NOT NULL DEFAULT 0;   -- 1: the session has no verdict because of it

CREATE INDEX finding_by_session ON finding(session);
CREATE INDEX session_by_parent ON session(parent);
