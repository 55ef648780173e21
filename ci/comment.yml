# Puts what the gate found on the pull request, and updates it there. `swarmperf init` writes this file to .github/workflows.
# It has a token that may write, so it runs no code of the pull request and checks none out: it takes one text file of
# the artefact, and who is meant from GitHub's own event, never from the artefact.
name: performance comment
on:
  workflow_run:
    workflows: [performance]
    types: [completed]
permissions:
  actions: read
  pull-requests: write
jobs:
  comment:
    if: github.event.workflow_run.event == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/download-artifact@v8
        continue-on-error: true # A job that failed early or timed out has none.
        with:
          name: performance
          path: performance
          run-id: ${{ github.event.workflow_run.id }}
          github-token: ${{ github.token }}
      - uses: actions/github-script@v9
        with:
          script: |
            const fs = require('fs');
            const marker = '<!-- swarmperf:gate -->';
            const file = 'performance/comment.md';
            const run = context.payload.workflow_run;
            let text = fs.lstatSync(file, { throwIfNoEntry: false })?.isFile() ? fs.readFileSync(file, 'utf8') : '';
            // An earlier push's "Gate passed" mustn't stand for this one.
            if (!text.startsWith(marker) || text.length > 65000) {
              text = `${marker}\n### No verdict: the job left no result\n\nCommit ${run.head_sha.slice(0, 10)}. [The log](${run.html_url}) says why.\n`;
            }

            const kept = await github.rest.actions.listWorkflowRunArtifacts({ ...context.repo, run_id: run.id, name: 'performance' });
            const link = kept.data.artifacts.length ? `${run.html_url}/artifacts/${kept.data.artifacts[0].id}` : run.html_url;
            const body = text.replace('<!-- swarmperf:report -->', () => `[Full report](${link}): \`report.html\` in the archive`);
            const pulls = await github.rest.pulls.list({
              ...context.repo, state: 'open', head: `${run.head_repository.owner.login}:${run.head_branch}`,
            });
            const pull = pulls.data.find((candidate) => candidate.head.sha === run.head_sha);
            if (!pull) return core.info('no open pull request has this commit as its head any more');

            const where = { ...context.repo, issue_number: pull.number };
            const comments = await github.paginate(github.rest.issues.listComments, where);
            const mine = comments.find((comment) => comment.user.type === 'Bot' && comment.body.startsWith(marker));
            if (mine) await github.rest.issues.updateComment({ ...context.repo, comment_id: mine.id, body });
            else await github.rest.issues.createComment({ ...where, body });
