#!/usr/bin/env bash
# Runs actionlint on the GitHub workflows. The program is from the PATH, else from conda-forge, in the cache.
# A missing actionlint is an error with CI=true.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. hack/common.sh
. hack/conda-packages.sh

if ! program=$(conda_program actionlint actionlint); then
  say "lint: actionlint is missing, so no workflow is checked: put it on the PATH, or $(conda_advice)."
  [ "${CI:-}" != true ]
  exit
fi
workflows=(.github/workflows/*.yaml)
say "lint: ${#workflows[@]} workflows"
# actionlint checks the scripts in a workflow only if it finds shellcheck, which shellcheck.sh may have put into the cache.
PATH=$PATH:$cache/shellcheck/bin exec "$program" "${workflows[@]}"
