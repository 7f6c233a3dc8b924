name: Stampede load test
description: Runs a load test, compares it with the last one on the default branch, and shows the result in the pull request
branding: { icon: activity, color: orange }

inputs:
  task:
    description: Task file, k6 script, file of another tool, or URL
    required: true
  target:
    description: Server to test, instead of the one in the task
    default: ''
  flags:
    description: 'Further flags of `stampede run`, one on each line: --rate=200'
    default: ''
  name:
    description: Name of this test, if a workflow has several
    default: load-test
  fail-on:
    description: 'worse: fail if the run is clearly worse than the last one on the default branch, or cannot be compared with it. Empty: never'
    default: worse
  tolerance:
    description: 'How much slower the run may be, instead of the tolerances of the task, one on each line: 20% and 50ms'
    default: ''
  comment:
    description: 'true: comment on the pull request. Needs the permission pull-requests: write'
    default: 'false'
  token:
    description: Token for the comment
    default: ${{ github.token }}

outputs:
  exit-code:
    description: Exit code of `stampede run`
    value: ${{ steps.run.outputs.exit-code }}
  folder:
    description: Folder with result.json, report.html, junit.xml and summary.md
    value: ${{ steps.prepare.outputs.folder }}

runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with: { node-version: 26, package-manager-cache: false }

    - id: prepare
      shell: bash
      env:
        NAME: ${{ inputs.name }}
      run: node "$GITHUB_ACTION_PATH/scripts/action/prepare.mjs"

    - id: installed
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.prepare.outputs.program }}
        key: stampede-${{ runner.os }}-${{ steps.prepare.outputs.version }}

    - if: steps.installed.outputs.cache-hit != 'true'
      shell: bash
      env:
        PROGRAM: ${{ steps.prepare.outputs.program }}
      run: |
        cd "$GITHUB_ACTION_PATH"
        npm pack --no-ignore-scripts --pack-destination "$RUNNER_TEMP"
        npm install --prefix "$PROGRAM" --no-audit --no-fund "$RUNNER_TEMP"/stampede-*.tgz
        node scripts/release/ship-code-cache.ts node "$PROGRAM/node_modules/stampede/out/main/cli.js"

    # Saved at once, because the next run needs it also if this test fails.
    - if: steps.installed.outputs.cache-hit != 'true'
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.prepare.outputs.program }}
        key: stampede-${{ runner.os }}-${{ steps.prepare.outputs.version }}

    - uses: actions/cache/restore@v6
      with:
        path: ${{ steps.prepare.outputs.folder }}/baseline.json
        key: ${{ steps.prepare.outputs.baseline }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ steps.prepare.outputs.baseline }}-

    - id: run
      shell: bash
      env:
        PROGRAM: ${{ steps.prepare.outputs.program }}
        FOLDER: ${{ steps.prepare.outputs.folder }}
        TASK: ${{ inputs.task }}
        TARGET_URL: ${{ inputs.target }}
        FLAGS: ${{ inputs.flags }}
        TOLERANCE: ${{ inputs.tolerance }}
        FAIL_ON: ${{ steps.prepare.outputs.default-branch != 'true' && inputs.fail-on || '' }}
      run: |
        flags=(--baseline "$FOLDER/baseline.json")
        if [ -n "$TARGET_URL" ]; then flags+=(--target "$TARGET_URL"); fi
        if [ -n "$FAIL_ON" ]; then flags+=(--fail-on "$FAIL_ON"); fi
        while IFS= read -r line; do
          if [ -n "$line" ]; then flags+=("$line"); fi
        done <<< "$FLAGS"
        while IFS= read -r line; do
          if [ -n "$line" ]; then flags+=(--tolerance "$line"); fi
        done <<< "$TOLERANCE"
        if [ -n "$FAIL_ON" ] && [ ! -f "$FOLDER/baseline.json" ]; then
          echo "There is no baseline to compare with. Run this workflow on the default branch, then repeat this job." > "$FOLDER/summary.md"
          echo "::error::$(cat "$FOLDER/summary.md")"
        fi
        code=0
        "$PROGRAM/node_modules/.bin/stampede" run "${flags[@]}" \
          -o "json=$FOLDER/result.json" -o "html=$FOLDER/report.html" \
          -o "junit=$FOLDER/junit.xml" -o "md=$FOLDER/summary.md" -- "$TASK" &
        # A cancelled job signals only this shell, and the workers of a cluster would continue the load.
        pid=$!
        trap 'kill -TERM "$pid"; wait "$pid"' INT TERM HUP
        wait "$pid" || code=$?
        echo "exit-code=$code" >> "$GITHUB_OUTPUT"
        if [ -f "$FOLDER/summary.md" ]; then cat "$FOLDER/summary.md" >> "$GITHUB_STEP_SUMMARY"; fi

    - if: inputs.comment == 'true' && github.event.pull_request
      shell: bash
      env:
        GITHUB_TOKEN: ${{ inputs.token }}
        NAME: ${{ inputs.name }}
        NUMBER: ${{ github.event.pull_request.number }}
        SUMMARY: ${{ steps.prepare.outputs.folder }}/summary.md
      run: node "$GITHUB_ACTION_PATH/scripts/action/comment.ts"

    - uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.name }}-${{ github.run_attempt }}
        path: |
          ${{ steps.prepare.outputs.folder }}/result.json
          ${{ steps.prepare.outputs.folder }}/report.html
          ${{ steps.prepare.outputs.folder }}/junit.xml
          ${{ steps.prepare.outputs.folder }}/summary.md
        if-no-files-found: ignore

    # The last run of the default branch that has passed is the baseline of pull requests.
    - id: renew
      if: steps.prepare.outputs.default-branch == 'true' && steps.run.outputs.exit-code == '0'
      shell: bash
      env:
        FOLDER: ${{ steps.prepare.outputs.folder }}
      run: cp "$FOLDER/result.json" "$FOLDER/baseline.json"

    - if: steps.renew.outcome == 'success'
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.prepare.outputs.folder }}/baseline.json
        key: ${{ steps.prepare.outputs.baseline }}-${{ github.run_id }}-${{ github.run_attempt }}

    - shell: bash
      env:
        CODE: ${{ steps.run.outputs.exit-code }}
      run: exit "$CODE"
