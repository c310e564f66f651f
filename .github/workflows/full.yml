# Runs the long searches with a new seed each week. This workflow passes
# actionlint, but has not run yet.
name: Full run

on:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml
    with:
      size: full ${{ github.run_number }}
