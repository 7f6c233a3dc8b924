import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { gzipSync } from 'node:zlib'
import { expect, onTestFinished, test } from 'vitest'
import { tryForScreen } from '../../../src/main/app/lifecycle/try-for-screen.ts'
import { eventLines } from '../../../src/main/cli/output/try-text.ts'
import { inertPage } from '../../../src/main/content/inert-page.ts'
import { pageText } from '../../../src/main/content/page-text.ts'
import { pageTree } from '../../../src/main/content/page-tree.ts'
import type { TryResult } from '../../../src/shared/contract/try-event.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { entries } from '../../support/entries.ts'
import { prepared } from '../../support/prepared.ts'

const HTML = { 'content-type': 'text/html' }
const REASON =
  '<div class="row errors"><ul class="errorlist"><li>Select a valid choice.</li></ul><label>Product:</label></div>'
const textOf = (source: string) => pageText(pageTree(source).nodes)
const copyOf = (source: string): string => inertPage(pageTree(source).nodes).replace(/^.*?<\/style>/s, '')

/** Tries a single request, or what `taskOf` makes of it. */
async function tried(
  body: string | Buffer,
  headers: Record<string, string> = HTML,
  taskOf = (request: object): object => ({ request }),
): Promise<TryResult> {
  const server = createServer((_, response) => response.writeHead(422, headers).end(body)).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const task = taskOf({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` })
  const spec = requireTaskSpec({ load: { connections: 1, requests: 1 }, ...task })
  return tryForScreen(await prepared(spec), entries.process, [])
}
const asStep = (request: object): object => ({
  steps: [
    { name: 'save', request },
    { name: 'next', request },
  ],
})

test('the text has a line for each block, and nothing that a reader does not see', () => {
  const page = `<title>Add order</title><style>p{}</style><script>var a</script><h1>Caf&eacute; <b>Nord</b></h1>
    <p hidden>no<p style="display: none">no</p><svg><text>no</text></svg><noscript>Scripts are off</noscript>
    <table><tr><td>a<td>b</table><input value="no"><select><option>no<option selected>Tea</select><pre>x\n  y</pre>${REASON}`
  expect(textOf(page)).toEqual({
    text: 'Add order\nCafé Nord\nScripts are off\na b\nTea\nx\n  y\nSelect a valid choice.\nProduct:',
    errors: ['Select a valid choice.'],
  })
  expect(textOf('<p role="alert" class="alert-success">Saved</p><p class="no-errors">Fine</p>').errors).toEqual([])
})

test('the copy of a page keeps its text and styles, and nothing that loads or runs', () => {
  const page = `<base href="/b"><meta http-equiv="refresh" content="0;url=/r"><link rel="preconnect" href="/c">
<style>b{background:URL(/u)}</style><body background="/g" onload="x()"><a href="/a" ping="/p" class="k">a &lt;b></a><img src="/i" alt="logo"><iframe srcdoc="x"></iframe><svg><image href="/s"/></svg><form action="/f"><input type="password" value="hunter22"><input type="hidden" value="token"></form><xmp><img src=/x></xmp>`
  expect(copyOf(page)).toBe(
    '<html>\n<style media="all">b{background:no-file(/u)}</style><body><a class="k">a &#60;b&#62;</a>logo<form><input type="password"></form>&#60;img src=/x&#62;</body></html>',
  )
})

test('a page that is nested without end is read up to there', () => {
  const { nodes, isWhole } = pageTree(`<p>first</p>${'<div>'.repeat(200_000)}`)
  expect([pageText(nodes).text, isWhole]).toEqual(['first', false])
})

test.each([
  ['a request', undefined],
  ['a step', asStep],
])('the page of %s is read beyond the cut of its source, also if it is compressed', async (_, taskOf) => {
  const source = `<script>${'x'.repeat(200_000)}</script>${REASON}`
  for (const result of [
    await tried(source, HTML, taskOf),
    await tried(gzipSync(source), { ...HTML, 'content-encoding': 'gzip' }, taskOf),
  ]) {
    expect(result).toMatchObject({ truncated: true, page: { errors: ['Select a valid choice.'], truncated: false } })
    expect(JSON.stringify(result)).not.toContain('longBody')
  }
  expect((await tried(`<p>${'x '.repeat(600_000)}`, HTML, taskOf)).page?.truncated).toBe(true)
})

test('a page is read in its charset', async () => {
  const body = Buffer.concat([Buffer.from('<meta charset="gbk"><p>'), Buffer.from([0xb4, 0xed, 0xce, 0xf3])])
  expect((await tried(body)).page?.text).toBe('错误')
})

test('secrets are masked in the text and in the page, also beyond the cut', async () => {
  const source = `<!--${'x'.repeat(100_000)}--><p class="error">Wrong key s3cret&amp;value-1</p><input value="s3cret&#38;value-1">`
  const result = await tried(source, HTML, (request) => ({
    request,
    auth: { type: 'bearer', token: 's3cret&value-1' },
  }))
  expect(result.page?.errors[0]).toMatch(/^Wrong key \S+$/)
  expect(JSON.stringify(result)).not.toContain('s3cret')
})

test('JSON and XML are no pages, whatever their type says', async () => {
  expect((await tried('{"a":"<b>"}')).page).toBeUndefined()
  expect((await tried('<order/>', { 'content-type': 'text/xml' })).page).toBeUndefined()
})

test('the terminal prints the text of a failed page, and its source with --full', async () => {
  const [step] = (await tried(`<html>${'<link rel="x">\n'.repeat(100)}<h1>Add order</h1>${REASON}`, HTML, asStep))
    .steps!
  const printed = (isFull: boolean): string[] =>
    eventLines(
      { type: 'request', step: step! },
      { language: 'en', paint: (_, text) => text, isFull, showsTokens: false },
    )
  expect(printed(false)).toEqual(expect.arrayContaining(['  < Add order', '  The page says: Select a valid choice.']))
  expect(printed(false).join()).not.toContain('<link')
  expect(printed(true).join()).toContain('<h1>Add order</h1>')
})
