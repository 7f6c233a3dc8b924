load-test:
  image: node:26
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      variables: { CACHE: pull-push, FLAGS: '-o json=baseline.json' }
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
      variables: { CACHE: pull, FLAGS: '--baseline baseline.json --fail-on worse' }
  cache: { key: load-test, paths: [baseline.json], policy: $CACHE, unprotect: true }
  script:
    - npm ci
    - node server.mjs > server.log 2>&1 &
    - node_modules/.bin/stampede run load.yaml $FLAGS -o junit=junit.xml -o html=report.html
  artifacts:
    when: always
    paths: [report.html]
    reports: { junit: junit.xml }
