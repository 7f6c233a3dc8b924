import { expect, test } from 'vitest'
import { lineFinder, optionProblems } from '../../../../src/main/task-files/scripts/script-options.ts'

const problemsOf = (options: object) =>
  Object.fromEntries(
    optionProblems({ ...options }, (name) => name).map(({ path, message, hint }) => [path, `${message} ${hint}`]),
  )

test('accepts the options of every executor', () => {
  const stages = [{ duration: '30s', target: 10 }]
  const scenarios = {
    x: { executor: 'externally-controlled', vus: 1, maxVUs: 2, duration: '1m' },
    a: { executor: 'constant-vus', vus: 1, duration: '1m30s', gracefulStop: '0s', tags: { a: 'b' } },
    b: { executor: 'shared-iterations', vus: 1, iterations: 2, maxDuration: 1000 },
    c: { executor: 'per-vu-iterations', startTime: '5s', env: { A: 'b' }, exec: 'c' },
    d: { executor: 'ramping-vus', startVUs: 0, stages, gracefulRampDown: '1s' },
    e: { executor: 'constant-arrival-rate', rate: 5, timeUnit: '1m', duration: '1h', preAllocatedVUs: 1, maxVUs: 2 },
    f: { executor: 'ramping-arrival-rate', startRate: 1, stages, preAllocatedVUs: 1 },
  }
  expect(problemsOf({ scenarios, vus: 1, stages, thresholds: {}, setupTimeout: '10s', iterations: null })).toEqual({})
})

test.each(['0m', '0ms', '0h0m0s', '0.0s'])('accepts the duration %s', (duration) => {
  const a = { executor: 'ramping-vus', startTime: duration, stages: [{ duration, target: 1 }] }
  expect(problemsOf({ scenarios: { a } })).toEqual({})
})

test('names metrics of thresholds that do not exist', () => {
  const thresholds = { 'http_req_duration{name:a}': ['p(95)<1'], my_time: ['avg<5'], my_tim: ['avg<5'] }
  const [wrong, ...others] = optionProblems({ thresholds }, (name) => name, ['my_time'])
  expect([wrong?.path, wrong?.message, wrong?.hint, others.length]).toEqual([
    'my_tim',
    'A threshold limits the metric "my_tim", which the script does not create.',
    'Did you mean "my_time"?',
    0,
  ])
})

test('names wrong values and how to write them', () => {
  expect(
    problemsOf({
      vus: '10',
      duration: 'abc',
      stages: [{ duration: '30s' }],
      scenarios: {
        a: { executor: 'constant-arrival-rat' },
        b: { executor: 'constant-arrival-rate', duration: '1s', rat: 5 },
      },
    }),
  ).toEqual({
    vus: 'vus cannot be "10". Write a number, e.g. 10.',
    duration: 'duration cannot be "abc". Write a duration, e.g. \'30s\'.',
    stages: "stages cannot be a list. Write a list of stages, e.g. [{ duration: '30s', target: 10 }].",
    'constant-arrival-rat':
      'The scenario a has an unsupported executor: "constant-arrival-rat". Did you mean "constant-arrival-rate"?',
    b: 'The scenario b has no rate. Add rate, which constant-arrival-rate needs.',
    rat: 'The scenario b has an unknown option rat. Did you mean "rate"?',
  })
})

test('finds the line of an option', () => {
  const lineOf = lineFinder('a.js', "const vus = 1\nexport const options = {\n  vus,\n  'duration': '1s',\n}")
  expect([lineOf('vus'), lineOf('duration'), lineOf('stages')]).toEqual(['a.js:3', 'a.js:4', 'a.js'])
})
