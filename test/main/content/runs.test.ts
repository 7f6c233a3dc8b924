import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { runFlow } from '../../support/flow-run.ts'
import { manualExample } from '../../support/manual-example.ts'
import { responseOf, startRawServer } from '../../support/raw-server.ts'
import { startSoapServer } from '../../support/soap-server.ts'

const PAGES: Record<string, [type: string, bytes: string]> = {
  '/products': ['text/html', '<h1>Products</h1><p id=list><a href="/p?a=1&amp;b=2">'],
  '/items': ['application/json', '{"limit":5,"items":[{"sku":"a1","price":3}]}'],
  '/gbk': ['application/json; charset=GBK', '{"msg":"\xca\xa7\xb0\xdc","name":"\xd5\xc5\xc8\xfd"}'],
  '/latin1': ['text/html; charset=ISO-8859-1', '<input name="city" value="K\xf6ln">'],
}
const server = await startRawServer((path) => {
  const [type, bytes] = PAGES[path] ?? ['text/plain', 'ok']
  return responseOf(Buffer.from(bytes, 'latin1'), [`content-type: ${type}`])
})
afterAll(() => server.close())

async function errorsOf(task: Record<string, unknown>) {
  const { samples } = await runFlow({ load: { connections: 1, requests: 1 }, ...task })
  return samples.flatMap(({ errorSamples }) => errorSamples)
}

describe('the example of the manual', () => {
  test.each([
    ['css "h1"', 'GET /p?a=1&b=2 '],
    ['$.limit', 'GET /items '],
    ['charset=GBK', 'name=%D5%C5%C8%FD'],
  ])('with %s runs', async (text, sent) => {
    expect(await errorsOf(manualExample('selectors.md', text, server.url))).toEqual([])
    expect(server.requests.at(-1)).toContain(sent)
  })

  test('for SOAP pays each order at a real service', async () => {
    const soap = await startSoapServer()
    onTestFinished(() => soap.close())
    expect(await errorsOf(manualExample('selectors.md', 'SOAPAction', soap.url))).toEqual([])
    expect(soap.paid.toSorted()).toEqual([1, 2, 3, 4].map((n) => `O'Neil ${n}`))
  })
})

describe('a page in another charset', () => {
  const request = { url: `${server.url}/gbk` }
  const checks = ['body not contains "失败"']

  test.each([
    ['a request', { request, checks }],
    ['a step', { steps: [{ request, checks }] }],
    ['the status', { request, checks: ['status == 201'] }],
  ])('fails the check of %s, and is readable in the error sample', async (_, task) => {
    expect(await errorsOf(task)).toMatchObject([{ body: '{"msg":"失败","name":"张三"}' }])
  })

  test('gives its values to later steps', async () => {
    await errorsOf({
      steps: [
        { request, extract: { name: '$.name' } },
        { request: { url: `${server.url}/latin1` }, extract: { city: 'input city' } },
        { request: { url: `${server.url}/{{step.name}}/{{step.city}}` } },
      ],
    })
    expect(decodeURI(server.requests.at(-1)!)).toContain('GET /张三/Köln ')
  })
})
