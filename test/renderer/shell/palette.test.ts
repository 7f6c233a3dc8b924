import { describe, expect, test } from 'vitest'
import { matching, type PaletteEntry } from '../../../src/renderer/src/shell/palette.ts'

const entry = (group: PaletteEntry['group'], label: string, detail = ''): PaletteEntry => ({
  id: label,
  group,
  label,
  detail,
  run: () => undefined,
})
const ENTRIES = [
  entry('runs', 'checkout', 'Nov 23'),
  entry('actions', 'New task'),
  entry('tasks', 'search-api', 'GET /v1/search'),
  entry('tasks', 'checkout-api', 'POST /v1/orders'),
  entry('nodes', 'w1', 'worker'),
]
const found = (typed: string, among = ENTRIES): string[] =>
  matching(among, typed).flatMap(({ entries }) => entries.map(({ label }) => label))

describe('command palette', () => {
  test('lists all entries in the order of their groups before anything is typed', () => {
    expect(found('')).toEqual(['New task', 'search-api', 'checkout-api', 'checkout', 'w1'])
  })

  test('offers a tab before a command that only mentions its name', () => {
    const actions = ['Export as YAML', 'Task: YAML'].map((label) => entry('actions', label))
    expect(found('yaml', actions)).toEqual(['Task: YAML', 'Export as YAML'])
  })

  test('finds every typed word in label and detail, in any case', () => {
    expect(found('POST check')).toEqual(['checkout-api'])
    expect(found('WORKER')).toEqual(['w1'])
    expect(found('nothing of this')).toEqual([])
  })

  test('lists entries that start with the text first', () => {
    expect(found('api', [entry('tasks', 'my api'), entry('tasks', 'api two')])).toEqual(['api two', 'my api'])
  })

  test('lists a task with the text in its name before a command that has it as a search word', () => {
    const accounts = { ...entry('actions', 'Accounts and data'), words: 'csv users login' }
    const among = [accounts, entry('actions', 'Add a login'), entry('tasks', 'shop login')]
    expect(found('login', among)).toEqual(['Add a login', 'shop login', 'Accounts and data'])
    expect(found('login', [...among, entry('tasks', 'Login')])[0]).toBe('Login')
    expect(matching(among.slice(0, 2), 'login').map(({ title }) => title)).toEqual(['palette.actions'])
  })

  test('limits the entries of each group', () => {
    expect(
      found(
        'run',
        Array.from({ length: 50 }, (_, i) => entry('runs', `run ${String(i)}`)),
      ),
    ).toHaveLength(8)
  })
})
