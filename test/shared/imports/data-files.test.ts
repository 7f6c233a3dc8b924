import { expect, test } from 'vitest'
import { withDataFiles } from '../../../src/shared/imports/data-files.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

test('adds the contents of files that were opened with a plan, whatever their folder was', () => {
  const spec = requireTaskSpec({
    load: { rate: 1, duration: '1s' },
    request: { url: 'http://h/{{users.name}}' },
    data: { users: { csv: 'data/users.csv', columns: ['name'], header: false }, other: { csv: 'other.csv' } },
  })
  const files = [{ name: 'users.csv', text: 'Ada\nBo\n' }]
  expect(withDataFiles(spec, files).data).toMatchObject({
    users: { columns: ['name'], rows: 2, content: 'name\nAda\nBo\n' },
    other: { csv: 'other.csv' },
  })
  expect(() => withDataFiles(spec, [{ name: 'users.csv', text: 'Ada,1\n' }])).toThrow()
})

test.each([
  [undefined, 'Köln\n'],
  ['windows-1252', 'KÃ¶ln\n'],
])('reads a file that is valid UTF-8 in the encoding that its plan states: %s', (encoding, content) => {
  const spec = requireTaskSpec({
    load: { rate: 1, duration: '1s' },
    request: { url: 'http://h/{{cities.name}}' },
    data: { cities: { csv: 'cities.csv', columns: ['name'], header: false, encoding } },
  })
  const file = { name: 'cities.csv', text: 'Köln\n', base64: Buffer.from('Köln\n').toString('base64') }
  expect(withDataFiles(spec, [file]).data!['cities']!.content).toContain(content)
})
