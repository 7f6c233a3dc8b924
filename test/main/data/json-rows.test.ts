import { expect, it } from 'vitest'
import { openData } from '../../../src/main/data/open-data.ts'
import { compileRequest } from '../../../src/main/engine/request/compile-request.ts'
import { cursorsOf } from '../../../src/main/engine/request/variables.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const LINES = ['{"zip":"12345","note":null,"n":10.50}', '{"zip": 7, "note": "true", "o": {"ü": []}}']
const jsonl = { jsonl: 'b.jsonl', content: LINES.join('\r\n') }
const csv = { csv: 'b.csv', content: 'zip,note\n1,"a""b"\n02,' }

it.each([
  [jsonl, '[{{json b.zip}},{{json b.note}}]', ['["12345",null]', '[7,"true"]']],
  [jsonl, '[{{json b.n}},{{json b.o}},"{{json b.zip}}"]', ['[10.50,null,"12345"]', '[null,{"ü":[]},"7"]']],
  [{ ...jsonl, content: `[${LINES.join()}]` }, '[{{json b.n}}]', ['[10.50]', '[null]']],
  [jsonl, '{{json b}}', LINES],
  [jsonl, '["{{b.note}}"]', ['[""]', '["true"]']],
  [csv, '{{json b}}', [String.raw`{"zip":"1","note":"a\"b"}`, '{"zip":"02","note":""}']],
  [csv, '[{{json b.zip}}]', ['["1"]', '["02"]']],
  [{ ...csv, cast: true }, '[{{json b.zip}}]', ['[1]', '["02"]']],
  [
    { ...csv, content: 'ID,First Name\n1,Ada' },
    '[{{b.id}},{{json b}}]',
    Array(2).fill('[1,{"ID":"1","First Name":"Ada"}]'),
  ],
  [{ ...jsonl, content: '{"a b":1}' }, '[{{json b.a_b}},{{json b}}]', Array(2).fill('[1,{"a b":1}]')],
])('sends rows as JSON (%#)', async (b, body, expected) => {
  const spec = requireTaskSpec({
    load: { users: 1, iterations: 2 },
    data: { b },
    request: { url: 'http://127.0.0.1/', body },
  })
  const { source } = compileRequest(spec, { data: cursorsOf(await openData(spec), 0) })
  expect([1, 2].map((n) => String(source!.requestFor(n).body))).toEqual(expected)
})
