import { describe, expect, test } from 'vitest'
import type { AppError } from '../../../../src/shared/errors.ts'
import { readYaml } from '../../../../src/shared/task-text/read-yaml.ts'

async function errorsIn(text: string): Promise<string[]> {
  const error = await readYaml(text, 'task.yaml').then(
    () => null,
    (caught: AppError) => caught,
  )
  expect(error?.code).toBe('bad-input')
  return error!.problems.length === 0
    ? [`${error!.message} ${error!.hint}`]
    : error!.problems.map(({ path, message, hint }) => `${path}: ${message} ${hint}`)
}

describe('readYaml reports errors with line and hint', () => {
  test.each([
    [
      'a value that begins with an asterisk',
      'request:\n  headers:\n    accept: */*\n',
      "line 3: YAML reads a value that begins with * as a reference, and &/* is not defined. Put it in quotes: '*/*'",
    ],
    [
      'a variable without quotes',
      'request:\n  url: http://a.test/\n  body: {{seq}}\n',
      "line 3: Without quotes, YAML does not read {{ as text. Put it in quotes: '{{seq}}'",
    ],
    [
      'a variable in a longer text without quotes',
      'request:\n  url: {{vars.base}}/x\n',
      "line 2: There is more text after the end of the value. Put it in quotes: url: '{{vars.base}}/x'",
    ],
    ['a tab', 'load:\n\trate: 5\n', 'line 2: This line is indented with a tab. Indent with spaces.'],
    [
      'a duplicate field',
      'name: a\nload: {}\nname: b\n',
      'line 3: The field name appears twice. Remove one of them. To set several values, write a list: [a, b].',
    ],
    [
      'wrong indentation',
      'load:\n  rate: 5\n duration: 5s\n',
      'line 3: The indentation of this line does not match the lines around it. Indent all fields of a group by the same number of spaces.',
    ],
    [
      'a colon in a value',
      'request:\n  body: a: b\n',
      "line 2: The value contains a colon and a space, which YAML reads as a new field. Put it in quotes: body: 'a: b'",
    ],
    [
      'a check that begins with a quote',
      'checks:\n  - "status" == 200\n',
      'line 2: There is more text after the end of the value. Put the whole value in quotes.',
    ],
    [
      'a reserved character',
      "request:\n  url: @it's\n",
      "line 2: A value cannot begin with this character. Put it in quotes: url: '@it''s'",
    ],
  ])('%s', async (_, text, expected) => {
    expect(await errorsIn(text)).toEqual([expected])
  })

  test('an invalid merge source and too many aliases', async () => {
    expect(await errorsIn('request:\n  <<: 5\n')).toEqual([expect.stringContaining('Merge sources must be maps')])
    const bomb =
      'a: &a [x, x, x, x, x, x, x, x]\nb: &b [*a, *a, *a, *a, *a, *a]\nc: &c [*b, *b, *b, *b, *b, *b]\nd: [*c, *c, *c, *c, *c]\n'
    expect(await errorsIn(bomb)).toEqual([expect.stringContaining('Excessive alias count')])
  })
})

test('readYaml supports merge keys, and fields beside them take precedence', async () => {
  const text =
    'steps:\n  - request: &common\n      method: POST\n      headers: { accept: "*/*" }\n  - request:\n      <<: *common\n      method: PUT\n'
  expect(await readYaml(text, 'task.yaml')).toEqual({
    steps: [
      { request: { method: 'POST', headers: { accept: '*/*' } } },
      { request: { method: 'PUT', headers: { accept: '*/*' } } },
    ],
  })
})
