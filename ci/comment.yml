# Puts what the gate found on the pull request, and updates it there. `swarmperf init` writes this file to .github/workflows.
# It has a token that may write, so it runs no code of the pull request and checks none out: it takes one text file of
# each artefact, and who is meant from GitHub's own event, never from an artefact.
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
    # A run that was skipped, or that waits for approval, says nothing about the commit.
    if: github.event.workflow_run.event == 'pull_request' && github.event.workflow_run.conclusion != 'skipped' && github.event.workflow_run.conclusion != 'action_required'
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/download-artifact@v8
        continue-on-error: true # A job that failed early or timed out has none.
        with:
          pattern: performance* # The action adds the project's folder to the name.
          path: performance
          run-id: ${{ github.event.workflow_run.id }}
          github-token: ${{ github.token }}
      - uses: actions/github-script@v9
        with:
          script: |
            const fs = require('fs');
            const marker = '<!-- swarmperf:gate -->';
            const run = context.payload.workflow_run;
            const kept = await github.rest.actions.listWorkflowRunArtifacts({ ...context.repo, run_id: run.id, per_page: 100 });
            // A repeated job leaves a second artefact of the same name, and only the newest is downloaded.
            const isNewest = (one, _, all) => !all.some((other) => other.name === one.name && other.id > one.id);
            const artefacts = kept.data.artifacts.filter(({ name }) => name.startsWith('performance')).filter(isNewest);
            const read = (folder) => {
              const file = `${folder}/comment.md`;
              const isFile = fs.lstatSync(folder, { throwIfNoEntry: false })?.isDirectory() && fs.lstatSync(file, { throwIfNoEntry: false })?.isFile();
              return isFile ? fs.readFileSync(file, 'utf8') : '';
            };
            // A single artefact is unpacked into the folder itself, and several into a folder each.
            const verdictOf = (artefact) => {
              let text = (artefact && read(`performance/${artefact.name}`)) || (artefacts.length < 2 ? read('performance') : '');
              // An earlier push's "Gate passed" mustn't stand for this one.
              if (!text.startsWith(marker) || text.length > 65000) {
                text = `${marker}\n### No verdict: the job left no result\n\nCommit ${run.head_sha.slice(0, 10)}. [The log](${run.html_url}) says why.\n`;
              }
              const link = artefact ? `${run.html_url}/artifacts/${artefact.id}` : run.html_url;
              const title = artefacts.length > 1 ? `\n## ${artefact.name.replace(/[^\w.-]/g, '-')}\n` : '';
              return title + text.slice(marker.length).replace('<!-- swarmperf:report -->', () => `[Full report](${link}): \`report.html\` in the archive`);
            };
            const verdicts = artefacts.length ? artefacts.map(verdictOf) : [verdictOf()];
            // GitHub limits a comment's length, and each verdict begins with its headline.
            const fits = verdicts.join('').length <= 65300;
            // Each further project of a repository has a workflow of its own, and so a comment of its own.
            const isFurther = run.name !== 'performance';
            const start = isFurther ? `<!-- swarmperf:gate ${run.workflow_id} -->` : marker;
            const project = isFurther ? `\n## ${run.name.replace(/[^\w./ -]/g, '-')}\n` : '';
            const body = start + project + verdicts.map((text) => (fits ? text : `${text.split('\n').slice(0, 5).join('\n').slice(0, 600)}\n`)).join('');

            const pulls = await github.rest.pulls.list({
              ...context.repo, state: 'open', head: `${run.head_repository.owner.login}:${run.head_branch}`,
            });
            const pull = pulls.data.find((candidate) => candidate.head.sha === run.head_sha);
            if (!pull) return core.info('no open pull request has this commit as its head any more');

            const where = { ...context.repo, issue_number: pull.number };
            const comments = await github.paginate(github.rest.issues.listComments, where);
            const mine = comments.find((comment) => comment.user.type === 'Bot' && comment.body.startsWith(start));
            if (mine) await github.rest.issues.updateComment({ ...context.repo, comment_id: mine.id, body });
            else await github.rest.issues.createComment({ ...where, body });
