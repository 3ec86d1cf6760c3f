# For a tag such as v0.1.0: runs CI and the tier full, then attaches the tarball to a release. Nothing goes to npm.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  full:
    uses: ./.github/workflows/debian.yml
    with:
      stage: full
      minutes: 120

  release:
    needs: [ci, full]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - name: Check that the tag, the package and the changelog have one version
        run: |
          version=$(node -p "require('./packages/cli/package.json').version")
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but packages/cli has version $version."
            exit 1
          fi
          awk -v version="$version" '/^## / { found = $2 == version; next } found' CHANGELOG.md >"$RUNNER_TEMP/notes.md"
          if [ ! -s "$RUNNER_TEMP/notes.md" ]; then
            echo "::error::CHANGELOG.md has no section '## $version'."
            exit 1
          fi
      - run: npm run -s pack
      - run: gh release create "$GITHUB_REF_NAME" dist/lisping.tgz --verify-tag --notes-file "$RUNNER_TEMP/notes.md"
        env:
          GH_TOKEN: ${{ github.token }}
