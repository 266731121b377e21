# Hunts every night in four shards. Copy this file to .github/workflows/hunt.yml.
name: hunt
on: {schedule: [{cron: "0 1 * * *"}], workflow_dispatch: {}}
jobs:
  build: {uses: ./.github/workflows/build.yml} # it uploads the artifact programs
  hunt:
    needs: build
    runs-on: ubuntu-latest
    strategy: {fail-fast: false, matrix: {shard: [1, 2, 3, 4]}}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v7
        with: {name: programs, path: bin}
      - uses: actions/cache/restore@v5
        with: {path: memory.json, key: "hunt-${{ github.run_id }}", restore-keys: hunt-}
      - run: chmod +x bin/* && sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: >-
          bin/schism hunt db.yaml --for 30m --shard ${{ matrix.shard }}/4 --seed ${{ github.run_id }}
          --known known --memory memory.json --out shard || [ $? -le 2 ]
      - uses: actions/upload-artifact@v6
        if: always()
        with: {name: "shard-${{ matrix.shard }}", path: shard}
  merge:
    needs: hunt
    if: always()
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v7
        with: {name: programs, path: bin}
      - uses: actions/download-artifact@v7
        with: {pattern: shard-*, path: shards}
      - run: chmod +x bin/*
      - run: >-
          bin/schism merge shards --out hunt --memory memory.json
          --junit results.xml --summary "$GITHUB_STEP_SUMMARY"
      - uses: actions/cache/save@v5
        if: always()
        with: {path: memory.json, key: "hunt-${{ github.run_id }}"}
      - uses: actions/upload-artifact@v6
        if: always()
        with: {name: hunt, path: hunt}
