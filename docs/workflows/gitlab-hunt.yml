# Hunts in four shards, in a scheduled pipeline. Add these jobs to .gitlab-ci.yml.
hunt:
  needs: [build]
  rules: [{if: $CI_PIPELINE_SOURCE == "schedule"}]
  parallel: 4
  cache: {key: hunt, paths: [memory.json], policy: pull}
  script:
    - >-
      bin/schism hunt db.yaml --for 30m --shard $CI_NODE_INDEX/$CI_NODE_TOTAL --seed $CI_PIPELINE_ID
      --known known --memory memory.json --out shards/$CI_NODE_INDEX || [ $? -le 2 ]
  artifacts: {when: always, paths: [shards]}
merge:
  needs: [build, hunt]
  rules: [{if: $CI_PIPELINE_SOURCE == "schedule", when: always}]
  cache: {key: hunt, paths: [memory.json], policy: push, when: always}
  script:
    - bin/schism merge shards --out hunt --memory memory.json --junit results.xml
  artifacts: {when: always, paths: [hunt], reports: {junit: results.xml}}
