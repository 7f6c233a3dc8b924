import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { editedTask } from '../../../src/main/project/edit-task.ts'
import { editedText } from '../../../src/main/project/edit-text.ts'
import { taskYaml, writtenTask } from '../../../src/shared/task-text/task-yaml.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const read = (text) => requireTaskSpec(parse(text.replace(/\r\n?/g, '\n'), { merge: true }))

/** Edits a task, and checks that the new text means the edited task. */
function edit(text, change, format = 'yaml') {
  const fields = JSON.parse(JSON.stringify(writtenTask(read(text))))
  change(fields)
  const after = requireTaskSpec(fields)
  const edited = editedTask(text, format, read(text), after)
  expect(read(edited)).toEqual(after)
  return edited
}

const LOGIN = `  # the first page
  - name: login   # odd spacing
    request:
      url: "http://shop.test/login"
      headers: {X-Zip: '01234'}
`
const BUY = `  - { name: buy, request: { url: 'http://shop.test/buy' } }
`
const SHOP = `# Our shop
name: Shop
load: {rate: 50/s,  duration: 1m} # agreed

steps:
${LOGIN}${BUY}
thresholds: [p99<1s]
# end
`

describe('editing a task file', () => {
  describe.each(['\n', '\r\n', '\r'])('with the line end %j', (end) => {
    test.each([
      ['nothing', () => undefined, '', ''],
      ['a value in braces', (t) => (t.load.duration = '2m'), '1m', '2m'],
      ['a quoted value', (t) => (t.steps[0].request.url += '?a'), '/login"', '/login?a"'],
      ['a value before a comment', (t) => (t.steps[0].name = 'a: b'), 'name: login', 'name: "a: b"'],
      ['a name of a field', (t) => (t.steps[0].request.headers = { Zip: '01234' }), 'X-Zip', 'Zip'],
      ['a new field', (t) => (t.steps[0].thinkTime = '1s'), BUY, `    thinkTime: 1s\n${BUY}`],
      ['a new item', (t) => t.thresholds.push('p50<1s'), '1s]', '1s, p50<1s]'],
      ['a moved step', (t) => t.steps.reverse(), LOGIN + BUY, BUY + LOGIN],
      ['a removed step', (t) => t.steps.shift(), LOGIN, ''],
      ['a default', (t) => (t.transport = { timeout: '3s' }), '# end', 'transport:\n  timeout: 3s\n# end'],
    ])('changes only its own text: %s', (_, change, from, to) => {
      const saved = (text) => `\uFEFF${text.replaceAll('\n', end)}`
      expect(edit(saved(SHOP), change)).toBe(saved(SHOP.replace(from, to)))
    })
  })

  test('keeps names and methods that the file only implies', () => {
    const text = `name: a\nload: { rate: 1, duration: 1s }\nsteps:\n- request: { url: 'http://a.test/' }\n- request: { url: 'http://b.test/' } # b\n`
    expect(edit(text, (t) => t.steps.shift())).toMatch(/- name: step 2\n {2}request.* # b/)
    expect(edit(text, (t) => (t.steps[0].request.body = 'x'))).toContain('{ method: GET, url')
  })

  test('changes one of the scenarios that share the fields of the task', () => {
    const load = '{ load: { rate: 1, duration: 1s } }'
    const text = `name: a\nsteps:\n${BUY}cookies: false\nscenarios:\n  a: ${load}\n  b: ${load}\n`
    expect(edit(text, (t) => (t.scenarios.a.load.rate = 2))).toBe(text.replace('rate: 1', 'rate: 2'))
    expect(edit(text, (t) => (t.scenarios.a.steps[0].name = 'pay'))).toContain('name: pay')
    expect(edit(text, (t) => delete t.scenarios.a.cookies)).not.toMatch(/^cookies/m)
    expect(edit(text, (t) => (t.scenarios = { b: t.scenarios.b, a: t.scenarios.a }))).toMatch(/b: \{.*\n {2}a: \{/)
  })

  test('edits an exported JSON file', () => {
    const text = JSON.stringify(read(SHOP), null, '\t')
    expect(edit(text, (t) => (t.load.rate = 7), 'json')).toBe(text.replace('50', '7'))
    const added = edit(text, (t) => t.steps.unshift({ name: 'a', request: { url: 'http://a.test/' } }), 'json')
    expect(added).toBe(JSON.stringify(JSON.parse(added), null, '\t'))
  })

  test('writes a new file without defaults', () => {
    expect(taskYaml(read(SHOP))).not.toMatch(/transport|tags|\{\}|^request/m)
    expect(read(taskYaml(read(SHOP)))).toEqual(read(SHOP))
  })
})

describe('editing any text', () => {
  const ANCHORS = 'a: &x { k: 1 }\nb: *x\nc:\n  <<: *x\n  n: 2\n'
  test.each([
    [ANCHORS, (v) => (v.c.n = 3), ANCHORS.replace('2', '3')],
    [ANCHORS, (v) => (v.a.k = 5), 'a: &x { k: 5 }\nb:\n  k: 1\nc:\n  <<: *x\n  n: 2\n  k: 1\n'],
    [ANCHORS, (v) => delete v.c.k, 'a: &x { k: 1 }\nb: *x\nc:\n  n: 2\n'],
    [ANCHORS, (v) => delete v.a, 'b: &x { k: 1 }\nc:\n  <<: *x\n  n: 2\n'],
    ['a: &x\n  k: 1\nb: [*x]\n', (v) => delete v.a, 'b: [{ k: 1 }]\n'],
    ['a: [\n  x, # one\n  y # two\n]\n', (v) => v.a.reverse(), 'a: [\n  y, # two\n  x # one\n]\n'],
    ['a: [\n  # one\n  x,\n  y\n]\n', (v) => v.a.reverse(), 'a: [\n  y,\n  # one\n  x\n]\n'],
    ['a: | # why\n  x\n', (v) => (v.a = 'y'), 'a: y # why\n'],
    ['a:\n- k: 1\n  # n: 1\n- k: 2\n', (v) => v.a.reverse(), 'a:\n- k: 2\n- k: 1\n  # n: 1\n'],
    ['a:\n- x\n# - old\n# of y\n- y\nb: 1\n', (v) => v.a.pop(), 'a:\n- x\n# - old\nb: 1\n'],
    ['a:\n- x # one\n- y\nb: [z]\n', (v) => v.b.push(v.a.shift()), 'a:\n- y\nb: [z, x] # one\n'],
    ['a: |\n  one\n  two\n\nb: 1', (v) => (v.a = 'one\n2\n'), 'a: |\n  one\n  2\n\nb: 1'],
    ['a: x # why\n', (v) => (v.a = 'x\ny'), 'a: |- # why\n  x\n  y\n'],
    ['a: # later\nb: 1\n', (v) => (v.a = 2), 'a: 2 # later\nb: 1\n'],
    ['a: x\n    # deep\nb: 1\n', (v) => (v.a = 'x\ny'), 'a: "x\\ny"\n    # deep\nb: 1\n'],
  ])('changes %j', (text, change, expected) => {
    const before = parse(text, { merge: true })
    const after = JSON.parse(JSON.stringify(before))
    change(after)
    expect(editedText(text, 'yaml', before, after)).toBe(expected)
  })

  test('gives the wanted value for any change', async () => {
    const text = fc.string({ unit: fc.constantFrom(...'ab \n:#,\'"{]-1'), maxLength: 5 })
    const { fields } = fc.letrec((tie) => ({
      value: fc.oneof({ maxDepth: 3 }, text, fc.nat(3), tie('fields'), fc.array(tie('value'), { maxLength: 3 })),
      fields: fc.dictionary(fc.constantFrom('a', 'name', '1', 'b c'), tie('value'), { noNullPrototype: true }),
    }))
    const property = fc.property(fields, fields, (before, after) => {
      for (const style of [
        {},
        { collectionStyle: 'flow', defaultStringType: 'QUOTE_DOUBLE' },
        { indentSeq: false, indent: 4 },
      ]) {
        const written = stringify(before, style)
        expect(parse(editedText(written, 'yaml', parse(written), after))).toEqual(after)
      }
      expect(JSON.parse(editedText(JSON.stringify(before, null, 2), 'json', before, after))).toEqual(after)
    })
    await fc.assert(property, { seed: 1, numRuns: 200 })
  })
})
