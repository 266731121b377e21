# Runs the folder scenarios for each push. Copy this file to .github/workflows/schism.yml.
name: schism
on:
  push: {branches: [main]}
  pull_request:
jobs:
  schism:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: actions/checkout@v6
        with: {repository: your-name/schism, path: schism} # your copy of schism
      - uses: actions/setup-go@v6
        with: {go-version-file: schism/go.mod, cache-dependency-path: schism/go.sum}
      - run: CGO_ENABLED=0 go install -C schism ./cmd/schism
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 # for network namespaces
      - run: schism suite scenarios --jobs 1 --junit results.xml --summary "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: schism
          path: |
            results.xml
            store
            !store/*/latest
