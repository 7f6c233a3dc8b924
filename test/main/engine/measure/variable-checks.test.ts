import { describe, expect, it } from 'vitest'
import { compileExtractors } from '../../../../src/main/engine/iteration/extraction/extractor.ts'
import { JsonReader } from '../../../../src/main/engine/json/json-reader.ts'
import { Checks, type Exchange } from '../../../../src/main/engine/measure/checks.ts'
import { NO_VALUES } from '../../../../src/main/engine/request/expression-values.ts'
import { checksOf, formatCheck } from '../../../../src/shared/task/expressions/check.ts'

const ODD = `O'Neil "a.*" \\ ]`
const JSON_BODY = `{"price":10.50,"pin":"1.10","ids":[7,9007199254740993],"items":[{"id":1,"name":"tea"},{"id":2,"name":${JSON.stringify(ODD)}}]}`
const PAGE = `<ul><li id="1a">tea</li><li title="${ODD.replaceAll('"', '&quot;')}">odd</li><input name="row7" value="x"/></ul>`

function exchangeFor(expression: string): Exchange {
  const body = Buffer.from(/^(?:css|xpath|input)/.test(expression) ? PAGE : JSON_BODY)
  return {
    status: 200,
    head: Buffer.from('HTTP/1.1 200 OK\r\nx-id: a.b\r\n\r\n'),
    body,
    bytesReceived: 0,
    responseTimeMs: 0,
  }
}

describe('variables in checks', () => {
  it.each([
    ['status == {{step.v}}', '200', '201'],
    ['body contains "{{step.v}}"', 'tea', 'milk'],
    ['body not contains "{{step.v}}"', 'milk', 'tea'],
    ['header x-id matches "^{{step.v}}$"', 'a.b', 'a.*'],
    ['$.price == {{step.v}}', '10.5', ''],
    ['$.price > {{step.v}}', '9', ''],
    ['$.pin == "{{step.v}}"', '1.10', '1.1'],
    ['$.ids[1] == {{step.v}}', '9007199254740993', '9007199254740992'],
    ['$.ids includes {{step.v}}', '9007199254740993', '9007199254740992'],
    ['$.ids[{{step.v}}] == 7', '0', '*'],
    ['$.items[?(@.id == {{step.v}})] exists', '2', '0 || @.id'],
    ['$.items[?(@.name == "{{step.v}}")].id == 2', ODD, '" || @.name != "'],
    ["$.items[?@.id == 0 || @.name == '{{step.v}}'].id == 2", ODD, "' || @.name != '"],
    ['css "li[title=\'{{step.v}}\']" == "odd"', ODD, "'], li, [a='"],
    ['css "#{{step.v}}" exists', '1a', ''],
    ['css "li:nth-child({{step.v}})" == "odd"', '2', '1), li:not(a'],
    ['xpath "//li[@title=\'{{step.v}}\']" exists', ODD, "' or ''='"],
    ['xpath "//li[{{step.v}}]" == "odd"', '2', '1'],
    ['xpath "count(//li)" >= {{step.v}}', '2', '3'],
  ])('%s passes for %j, and fails for %j without showing it', (expression, right, wrong) => {
    let value = right
    const written = formatCheck(checksOf({ checks: [expression] })[0]!)
    const checks = new Checks(checksOf({ checks: [written] }), undefined, { ...NO_VALUES, step: () => () => value })
    const judge = (): unknown =>
      checks.judge(exchangeFor(expression), new Float64Array(2), new Float64Array(2))?.message
    expect(written).toContain('{{step.v}}')
    expect(judge()).toBeUndefined()
    value = wrong
    expect(judge()).toEqual(expression.startsWith('status') ? expect.stringContaining('200') : written)
  })

  it('refuses a wrong pattern without showing the secret in it', () => {
    const sources = { ...NO_VALUES, env: { KEY: 'hunter2' } }
    expect(() => new Checks(checksOf({ checks: ['body matches "({{env.KEY}}"'] }), undefined, sources)).toThrow(
      /^(?!.*hunter2)./,
    )
  })
})

it.each([
  ['$.items[?(@.name == "{{step.v}}")].id', ODD, '2'],
  ['body "{{step.v}}(\\d+)"', '[7,', '9007199254740993'],
  ['header x-id "{{step.v}}(.)"', '.', 'b'],
  ['input row{{step.v}}', '7', 'x'],
  ['css "[title=\'{{step.v}}\']"', ODD, 'odd'],
  ['xpath "//li[@title={{step.v}}]"', ODD, 'odd'],
  ['$.none or "{{step.v}}"', ODD, ODD],
  ['$.price', '', '10.50'],
  ['$..price all', '', '[10.50]'],
  ['$["price","pin"]', '', '10.50'],
  ['$', '', JSON_BODY],
  ['$.price as string', '', '10.5'],
])('extracts %s', (expression, value, found) => {
  const [extractor] = compileExtractors({ it: expression }, '', new JsonReader(), 0, {
    ...NO_VALUES,
    step: () => () => value,
  })
  expect(extractor!.find(exchangeFor(expression), null, 1)).toBe(found)
})
