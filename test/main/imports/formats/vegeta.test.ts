import { describe, expect, it } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'
import { corpus, imported, requestsOf, skippedOf } from '../imported.ts'

describe('vegeta targets', () => {
  it('become steps with weights, one of which is chosen at random per iteration', async () => {
    const result = await imported(corpus('targets.vegeta.txt'))
    expect(result.format).toBe('vegeta')
    expect(result.spec.stepOrder).toBe('weighted')
    expect(result.spec.steps?.map(({ name, weight }) => [name, weight])).toEqual([
      ['GET /health', 2],
      ['DELETE /orders/%7B%7Bid%7D%7D', undefined],
    ])
    expect(result.spec.steps?.[1]?.request).toMatchObject({
      url: "http://127.0.0.1:8080/orders/{{'{{'}}id}}",
      headers: { Authorization: 'Token DEADBEEF' },
    })
    expect(skippedOf(result)).toEqual({ '@./order.json': 'body-file' })
  })

  it('include files of bodies if they can be read', async () => {
    const files: Record<string, Buffer> = { './order.json': Buffer.from('{"a":1}') }
    const readFile = (path: string): Uint8Array => {
      if (files[path] === undefined) throw new Error('there is no such file')
      return files[path]
    }
    const result = await importText({ format: 'vegeta', text: corpus('targets.vegeta.txt') }, readFile)
    expect(requestsOf(result)['POST /orders']).toEqual({
      method: 'POST',
      url: 'http://127.0.0.1:8080/orders?source=test',
      headers: { 'Content-Type': 'application/json', 'X-Account': ['8675309', '2'] },
      body: '{"a":1}',
    })
    const missing = await importText(
      { format: 'vegeta', text: 'POST http://x.test/\n@gone\n\nGET http://x.test/' },
      readFile,
    )
    expect(skippedOf(missing)).toEqual({ '@gone': 'unreadable' })
    await expect(importText({ format: 'vegeta', text: 'POST http://x.test/\n@gone' }, readFile)).rejects.toMatchObject({
      hint: 'Left out: @gone: The file cannot be read: there is no such file.',
    })
  })

  it('in JSON format are imported, including binary bodies', async () => {
    const result = await imported(corpus('targets.vegeta.jsonl'))
    expect(Object.values(requestsOf(result))).toEqual([
      {
        method: 'POST',
        url: 'http://127.0.0.1:8080/a',
        headers: { 'Content-Type': 'application/json', 'X-Twice': ['1', '2'] },
        body: '{"a":1}',
      },
      { method: 'PUT', url: 'http://127.0.0.1:8080/b', headers: {}, bodyBase64: 'AAEC/w==' },
    ])
  })

  it('can be selected and sent to another server', async () => {
    const result = await imported(corpus('targets.vegeta.txt'), {
      server: 'https://other.test/v1',
      select: ['GET /health'],
    })
    expect(result.spec.request.url).toBe('https://other.test/v1/health')
    expect(skippedOf(result)).toMatchObject({ 'POST /orders': 'not-selected' })
  })

  it.each<[string, string, string]>([
    [
      'a line that does not start a target',
      'GET http://x.test/\n\nContent-Type: a',
      'Line 3 is not the start of a target',
    ],
    ['a header without a colon', 'GET http://x.test/\nnonsense', 'Line 2 is not a valid header'],
    ['invalid JSON', '{"method":"GET","url":"http://x.test/"}\n{"method"', 'Line 2 is not a JSON'],
    ['JSON without a URL', '{"method":"GET"}', 'Line 1 has no method or no url'],
  ])('are refused with the line number of %s', async (_, text, words) => {
    await expect(imported(text, { format: 'vegeta' })).rejects.toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining(words),
      hint: expect.stringMatching(/./),
    })
  })
})
