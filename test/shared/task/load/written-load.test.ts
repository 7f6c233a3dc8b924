import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { editedTask } from '../../../../src/main/project/edit-task.ts'
import { loadForm, loadInput } from '../../../../src/renderer/src/editor/load/load-form.ts'
import { specDifferences } from '../../../../src/shared/compare/spec-differences.ts'
import { taskYaml } from '../../../../src/shared/task-text/task-yaml.ts'
import { taskCommand } from '../../../../src/shared/task/commands/task-command.ts'
import { accepted, problemsOf } from '../parse-spec.ts'

const request = { url: 'http://localhost/' }
const task = (load: object) => accepted({ load, request })

test.each([
  [{ users: 5, iterations: 9 }, { connections: 5, requests: 9 }, '--users 5'],
  [
    { rate: 2, users: 5, connections: 3, iterations: 9 },
    { rate: 2, userPool: 5, connections: 3, requests: 9 },
    '--users 5',
  ],
  [{ rate: '600/h', duration: '1h' }, { rate: 1 / 6, shownPer: 'h', duration: '1h' }, '-r 600/h'],
  [{ rate: '1/h', duration: '3h' }, { rate: 1 / 3600, shownPer: 'h', duration: '3h' }, '-r 1/h'],
  [
    { stages: [{ duration: '1m', target: '20/m' }] },
    { shownPer: 'm', stages: [{ duration: '1m', target: 1 / 3 }] },
    '1m:20/m',
  ],
])('%j stays as it is written in the store, the editor, a file and a command', (load, canonical, flag) => {
  const spec = task(load)
  expect(spec.load).toEqual(canonical)
  expect(accepted(JSON.parse(JSON.stringify(spec)))).toEqual(spec)
  expect(task(loadInput(loadForm(spec.load)))).toEqual(spec)
  expect(parse(taskYaml(spec)).load).toEqual(load)
  expect(taskCommand(spec)).toContain(flag)
})

test.each([
  [{ users: 0, iterations: 'x' }, ['users', 'iterations']],
  [{ connections: 0, requests: 'x' }, ['connections', 'requests']],
  [{ rate: 1, users: 0, duration: '5s', iterations: 1 }, ['users', 'iterations']],
  [{ users: 2, stages: ['5s:3users'] }, ['users']],
  [{ users: 2, connections: 2, iterations: 1, requests: 1 }, ['connections', 'requests']],
])('the problems of %j have the names that were written', (load, names) => {
  expect(Object.keys(problemsOf({ request, scenarios: { a: { load } } }))).toEqual(
    names.map((name) => `scenarios.a.load.${name}`),
  )
})

test.each([
  ['connections: 5, requests: 9', 'connections: 6, requests: 8'],
  ['users: 5, requests: 9', 'users: 6, requests: 8'],
  ['rate: 600/h, userPool: 5, iterations: 9', 'rate: 700/h, userPool: 6, iterations: 9'],
  ['rate: 600/h, duration: 1m', 'users: 5, duration: 1m'],
])('an edit of { %s } keeps the names of the file', (...loads) => {
  const [before, after] = loads.map((load) => `load: { ${load} }\nrequest: { url: 'http://localhost/' }\n`) as [
    string,
    string,
  ]
  expect(editedTask(before, 'yaml', accepted(parse(before)), accepted(parse(after)))).toBe(after)
})

test('runs differ by their rate, not by its unit', () => {
  const differences = (...rates: unknown[]) => specDifferences(rates.map((rate) => task({ rate, duration: '1h' })))
  expect(differences('600/h', '10/m', 0.166667)).toEqual([])
  expect(differences('600/h', '700/h')).toEqual([{ path: 'load.rate', values: ['600/h', '700/h'] }])
})
