import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import type { Page } from 'playwright-core'
import { closing } from '../support/closing.ts'
import { startNotesApp } from '../support/notes-app.ts'
import { visitNotes } from '../support/notes-visit.ts'
import { refusingUrl } from '../support/refusing-port.ts'
import { dropFiles } from './drop.ts'
import { openTab, tabsOf } from './editor-places.ts'
import { open, type Host } from './host.ts'
import { paste } from './paste.ts'
import { openSections } from './sections.ts'
import { TIMEOUT } from '../support/until.ts'

/** Names, units and technical terms that are the same in every language, text written by users or servers, and keys. */
const LATIN =
  /^(Stampede|Redis|Linux|cURL|HTTP\w*|HTTPS|URL|errors|rate|checks|JSON|YAML|JavaScript|traceparent|Lines|auto|Multipart|host|port|address|curl|resolve|connect|CSV|CSRF|TLS|TCP|QUIC|gRPC|GET|POST|PUT|HEAD|DELETE|PATCH|OPTIONS|CPU|RTT|API|HAR|OpenAPI|Postman|JMeter|Chrome|vegeta|WebSocket|SSE|Basic|Bearer|OAuth|PKCE|SNI|PEM|CA|Ctrl|Shift|Enter|Esc|req|max|p\d+|ms|kB|MB|GB|English|demo|OK|E[A-Z]{4,}|Service|Unavailable|timeout|http\d?|capacity|default|req|Accept|UTF|GBK|UUID|seq|uuid|int|now|vars|env|namespace|node|worker|redis|stampede|secret|file|name|Authorization|Cookie|Base|CRLF|proto|ada|STAMPEDE\w*)$/

/** Quoted text, flags, variables, and the examples and choices in hints, are the same in every language. */
const QUOTED =
  /"(?:[^"\\]|\\.)*"|\{\{[^}]*\}\}|--[\w-]+(?: [A-Z]+)?|环境变量 \w+|(例如|请写|可用|请使用)[：: ][^。\n]*/g

/** Invalid in every field, and not a word of any language. */
const NONSENSE = '§ §'

let host: Host | null
beforeEach(() => {
  host = null
})
afterEach(async () => {
  await host?.close()
})

/**
 * Returns the words of three or more letters on the screen that should have been translated. Ignores addresses, paths,
 * code and inputs.
 */
async function englishOn(page: Page): Promise<string[]> {
  const text = await page.evaluate(() => {
    const skipped = 'code, .mono, pre, kbd, textarea, input, [lang]:not([lang^="zh"]):not(html)'
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
    const lines: string[] = []
    for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
      const parent = node.parentElement
      if (parent !== null && parent.closest(skipped) === null && parent.checkVisibility())
        lines.push(node.textContent ?? '')
    }
    return [
      ...lines,
      ...[...document.querySelectorAll('[aria-label], [placeholder], [title]')].flatMap((element) =>
        element.closest(skipped) === null
          ? [element.getAttribute('aria-label') ?? '', element.getAttribute('placeholder') ?? '']
          : [],
      ),
    ].join('\n')
  })
  const words =
    text
      .replace(QUOTED, ' ')
      .replace(/\S*(:\/\/|[\w-]+\.[\w-]+|\/)\S*/g, ' ')
      .match(/[A-Za-z][A-Za-z]{2,}/g) ?? []
  return [...new Set(words.filter((word) => !LATIN.test(word)))]
}

/** Returns the labels whose text is cut off. */
function clippedOn(page: Page): Promise<string[]> {
  return page.evaluate(() =>
    [...document.querySelectorAll('button, label > span, th, h1, h2, dt, [role="tab"]')]
      .filter(
        (element) =>
          element.checkVisibility() &&
          !element.classList.contains('sr-only') &&
          getComputedStyle(element).textOverflow !== 'ellipsis' &&
          element.scrollWidth > element.clientWidth + 1 &&
          element.clientWidth > 0 &&
          getComputedStyle(element).overflowX !== 'visible',
      )
      .map((element) => `${element.tagName}: ${(element.textContent ?? '').trim()}`),
  )
}

/** The tabs of the request are on a page of their own. */
async function openAnyTab(page: Page, name: string): Promise<void> {
  if (!(await tabsOf(page)).includes(name)) await openTab(page, 'request')
  await openTab(page, name)
}

async function expectChinese(page: Page, screen: string): Promise<void> {
  expect.soft(await englishOn(page), `English on ${screen}`).toEqual([])
  expect.soft(await clippedOn(page), `clipped on ${screen}`).toEqual([])
}

describe('Chinese', () => {
  test('every screen from the first run to the history is in Chinese, and no label is cut off', async () => {
    host = await open('console', { locale: 'zh-CN' })
    const { page } = host
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await expectChinese(page, 'the first screen')
    await page.getByTestId('run-button').click()
    await expect.poll(() => page.getByTestId('tile-rate').innerText(), TIMEOUT).toMatch(/\d/)
    await expectChinese(page, 'a live run')
    await page.getByTestId('stop-button').click()
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    await openSections(page)
    await expectChinese(page, 'an ended run')
    for (const place of ['任务', '节点', '历史', '查找容量', '设置']) {
      await page
        .getByRole('navigation')
        .getByRole('link', { name: new RegExp(`^${place}`) })
        .click()
      await page.locator('h1').filter({ hasText: place }).waitFor(TIMEOUT)
      await expectChinese(page, place)
    }
    await page.keyboard.press('ControlOrMeta+n')
    await page.getByTestId('url-input').waitFor(TIMEOUT)
    for (const tab of await tabsOf(page)) {
      await openAnyTab(page, tab)
      await expectChinese(page, `the editor, ${tab}`)
    }
    await page.getByTestId('url-input').fill(await refusingUrl())
    await page.keyboard.press('ControlOrMeta+Enter')
    await page.getByText('连接被拒绝').first().waitFor(TIMEOUT)
    await expectChinese(page, 'a run that nobody answers')
    await page.getByTestId('stop-button').click()
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    await expectChinese(page, 'a run that nobody answered')
    await page.keyboard.press('ControlOrMeta+k')
    await page.getByTestId('palette-input').waitFor(TIMEOUT)
    await expectChinese(page, 'the palette')
  })

  test('the screens of a recording are in Chinese', async () => {
    const site = closing(await startNotesApp())
    const har = JSON.stringify(await visitNotes(site.url))
    host = await open('console', { locale: 'zh-CN' })
    const { page } = host
    await page.getByTestId('record').click(TIMEOUT)
    await page.getByTestId('record-choose').waitFor(TIMEOUT)
    await expectChinese(page, 'the start of a recording')
    await dropFiles(page, { 'notes.har': har })
    await page.getByTestId('record-as-other').click(TIMEOUT)
    await expectChinese(page, 'a recorded visit')
    await page.getByTestId('record-as-other').click()
    await page.getByTestId('record-send').click()
    await page.getByTestId('record-review').waitFor(TIMEOUT)
    await expectChinese(page, 'the values of a recording')
  })

  test('a task with scenarios is in Chinese in the editor and during its run', async () => {
    host = await open('console', { locale: 'zh-CN' })
    const { page } = host
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await page.keyboard.press('ControlOrMeta+n')
    await page.getByTestId('url-input').fill(await refusingUrl())
    await openTab(page, 'load')
    await page.getByTestId('add-scenario').click()
    await page.getByTestId('url-input').fill(await refusingUrl())
    await page.getByRole('treeitem', { name: 'scenario 2' }).click()
    await page.getByLabel('场景名称').fill('购买')
    await page.getByRole('treeitem', { name: 'scenario 1' }).click()
    await page.getByLabel('场景名称').fill('浏览')
    await expectChinese(page, 'the editor with scenarios')
    await page.getByTestId('run-button').click()
    await expect.poll(() => page.getByTestId('scenario-achieved').first().innerText(), TIMEOUT).toMatch(/\d/)
    await page.getByRole('button', { name: '购买', exact: true }).click()
    await expectChinese(page, 'one scenario of a live run')
  })

  test('error messages are in Chinese on every screen with a form', async () => {
    host = await open('console', { locale: 'zh-CN' })
    const { page } = host
    const problems = page.locator('[role="alert"]')
    const { host: address } = new URL(await refusingUrl())
    await page.getByTestId('run-button').click(TIMEOUT)
    await page.getByTestId('stop-button').click(TIMEOUT)
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    await page.keyboard.press('ControlOrMeta+n')
    await page.getByTestId('url-input').waitFor(TIMEOUT)
    const shop = JSON.stringify({
      openapi: '3.0.0',
      info: {},
      servers: [{ url: 'https://a.b' }, { url: 'https://c.d' }],
      paths: { '/orders': { get: {}, post: {} } },
    })
    await page.getByTestId('url-input').focus()
    await paste(page, shop)
    await page.getByTestId('choose-requests').click(TIMEOUT)
    await page.getByTestId('import-server').click()
    await page.getByRole('option', { name: '其他服务器' }).click()
    await page.getByTestId('import-address').fill(NONSENSE)
    await page.getByTestId('import-take').click()
    await problems.first().waitFor(TIMEOUT)
    await expectChinese(page, 'the choice of requests')
    await page.keyboard.press('Escape')
    for (const url of [
      'htp://a',
      'https://',
      `https://u:p@${address}/`,
      'https://127.0.0.1:99999/',
      'http://{{env.H}}/',
      'tcp://a.b',
      'grpc://a.b/',
      NONSENSE,
    ]) {
      await page.getByTestId('url-input').fill(url)
      await page.keyboard.press('ControlOrMeta+Enter')
      await problems.first().waitFor(TIMEOUT)
      await expectChinese(page, `the URL ${url}`)
    }
    await page.getByTestId('url-input').fill(`https://${address}/`)
    for (const tab of await tabsOf(page)) {
      await openAnyTab(page, tab)
      // Typing into one field can hide others or add an empty row.
      const inputs = page.locator('[role="tabpanel"] input[type="text"]:visible, [role="tabpanel"] textarea:visible')
      const before = await inputs.count()
      for (let i = 0; i < before && i < (await inputs.count()); i++) await inputs.nth(i).fill(NONSENSE)
      await expectChinese(page, `what is wrong in the editor, ${tab}`)
    }
    await page.keyboard.press('ControlOrMeta+Enter')
    await openTab(page, 'load')
    await expect.poll(() => problems.count(), TIMEOUT).toBeGreaterThan(2)
    await expectChinese(page, 'what is wrong with the load')

    await page.getByRole('navigation').getByRole('link', { name: '设置' }).click()
    await page.getByTestId('limit-rate').waitFor(TIMEOUT)
    for (const input of await page.locator('main input[type="text"]:visible').all()) {
      await input.fill(NONSENSE)
      await input.press('Enter')
    }
    await expect.poll(() => problems.count(), TIMEOUT).toBeGreaterThan(2)
    await expectChinese(page, 'what is wrong with the settings')

    await page.getByRole('navigation').getByRole('link', { name: '查找容量' }).click()
    await page.getByTestId('capacity-from').fill(NONSENSE)
    await page.getByTestId('capacity-start').click()
    await page.getByTestId('notice').filter({ hasText: '不是速率' }).waitFor(TIMEOUT)
    await expectChinese(page, 'a refused command')
  })

  test('the language changes without a restart', async () => {
    host = await open('console', { locale: 'zh-CN' })
    const { page } = host
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await page.keyboard.press('ControlOrMeta+,')
    await page.getByText('English', { exact: true }).click()
    await page.getByRole('heading', { name: 'Settings' }).waitFor(TIMEOUT)
    await expect.poll(() => page.evaluate(() => document.documentElement.lang), TIMEOUT).toBe('en')
  })
})
