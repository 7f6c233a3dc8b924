import { describe, expect, it } from 'vitest'
import { parseTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import type { RequestSpec } from '../../../../../src/shared/task/task.ts'

const load = { rate: 500, duration: '30s' }

function read(body: object): { request: RequestSpec | null; problems: string[] } {
  const parsed = parseTaskSpec({ load, request: { url: 'https://api.example.com/orders', ...body } })
  if (parsed.ok) expect(parseTaskSpec(parsed.value)).toMatchObject({ ok: true, value: parsed.value })
  return {
    request: parsed.ok ? parsed.value.request : null,
    problems: parsed.ok ? [] : parsed.problems.map(({ path, message, hint }) => `${path}: ${message} ${hint}`),
  }
}

describe('request body', () => {
  it('can be a form or multipart, and makes the method POST', () => {
    expect(read({ form: { user: 'ada', n: 5, tag: ['a', 'b'] } }).request).toMatchObject({
      method: 'POST',
      form: { user: 'ada', n: '5', tag: ['a', 'b'] },
    })
    expect(
      read({
        multipart: [
          { name: 'title', value: '{{seq}}' },
          { name: 'file', base64: 'AAEC', filename: 'a.bin' },
        ],
      }).request,
    ).toMatchObject({
      method: 'POST',
      multipart: [
        { name: 'title', value: '{{seq}}' },
        { name: 'file', base64: 'AAEC', filename: 'a.bin' },
      ],
    })
  })

  it('reports each problem by its path', () => {
    expect(read({ body: 'a', form: {} }).problems).toEqual([
      expect.stringContaining('request.form: body and form cannot be used together.'),
    ])
    expect(read({ multipart: [{ name: 'a', value: '1' }], bodyBase64: '' }).problems[0]).toMatch(
      /^request.multipart: bodyBase64 and multipart cannot be used together/,
    )
    expect(
      read({ multipart: [{ name: 'a', value: '1' }], headers: { 'Content-type': 'multipart/form-data' } }).problems[0],
    ).toMatch(/^request.headers.Content-type: A multipart body sets its content type/)
    expect(read({ form: { a: { b: 1 } } }).problems[0]).toMatch(
      /^request.form.a: The value of "a" must be text, not an object/,
    )
    expect(read({ form: { a: '{{nobody.x}}' } }).problems[0]).toMatch(/^request.form.a: There is no data named/)
    expect(read({ multipart: [{ name: 'a', value: '{{nope}}' }] }).problems[0]).toMatch(
      /^request.multipart\[0\].value:/,
    )
    expect(read({ multipart: [] }).problems[0]).toMatch(/^request.multipart: multipart must be a list/)
    expect(read({ multipart: [{ name: 'a' }] }).problems[0]).toMatch(/^request.multipart\[0\].value: The part "a"/)
    expect(read({ multipart: [{ name: 'a', value: '1', base64: '' }] }).problems[0]).toMatch(/cannot be used together/)
    expect(read({ multipart: [{ name: 'a', value: '1', filename: 'a\r\nb' }] }).problems[0]).toMatch(
      /^request.multipart\[0\].filename: .*line break/,
    )
    expect(read({ multipart: [{ name: 'a', base64: '!' }] }).problems[0]).toMatch(/not valid base64/)
    expect(read({ multipart: [{ name: 'a', path: 'x' }] }).problems[0]).toMatch(/A part cannot have "path"/)
  })

  it('cannot refer to files unless the task is loaded from a task file', () => {
    expect(read({ bodyFile: '/etc/passwd' }).problems).toEqual([
      expect.stringMatching(
        /^request.bodyFile: Files are read only when a task file is loaded, not here. Send the bytes/,
      ),
    ])
    expect(read({ multipart: [{ name: 'a', file: '/etc/passwd' }] }).problems[0]).toMatch(
      /^request.multipart\[0\].file: Files are read only when a task file is loaded/,
    )
  })

  it('is limited to 4 MiB', () => {
    const text = 'x'.repeat(2_200_000)
    expect(read({ form: { a: text, b: text } }).problems[0]).toMatch(/larger than 4 MiB/)
    expect(
      read({
        multipart: [
          { name: 'a', value: text },
          { name: 'b', base64: text },
        ],
      }).request,
    ).not.toBeNull()
    expect(
      read({
        multipart: [
          { name: 'a', value: text },
          { name: 'b', value: text },
        ],
      }).problems[0],
    ).toMatch(/add up to more than 4 MiB/)
  })
})
