import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import { parsePage } from '../../../../../src/main/content/html/parse-page.ts'
import type { HtmlElement } from '../../../../../src/main/script/library/html/element.ts'
import { Selection } from '../../../../../src/main/script/library/html/selection.ts'
import { OF_SCRIPTS } from '../../../content/html/trees.ts'

const PAGES = 20
const PAGE_BYTES = 2_000_000

function heapBytes(): number {
  setFlagsFromString('--expose-gc')
  ;(runInNewContext('gc') as () => void)()
  return process.memoryUsage().heapUsed
}

/** Takes each kind of string from a large page. All are so long that V8 would not copy them by itself. */
function stringsOf(number: number): unknown[] {
  const long = `long-enough-to-be-shared-${number}`
  const source = `<!DOCTYPE ${long}><title>${long}</title><script>${long}</script><style>${'x'.repeat(PAGE_BYTES)}</style>
    <body><p>${long}</p><b>${long}&amp;${long}</b><i>${long}</u>${long}</i><!--${long}--><?${long}><${long} ${long}>
    <input name="${long}" value="${long}&amp;" data-a=${long}><svg id="${long}"><![CDATA[${long}]]></svg>
    <table>${long}</table><textarea>${long}`
  const page = new Selection([parsePage(source, OF_SCRIPTS).document], '')
  const input = page.find('input')
  const custom = page.find(long).get(0) as HtmlElement
  return [
    ...['title', 'script', 'p', 'b', 'i', 'svg', 'textarea', long].map((name) => page.find(name).text()),
    ...['script', 'body'].map((name) => page.find(name).html()),
    ...[input.attr('name'), input.val(), input.data('a'), input.serializeArray(), page.find('svg').attr('id')],
    ...[custom.nodeName(), Object.keys(custom.attributes())],
  ]
}

test('strings that a script keeps do not keep their pages', () => {
  const before = heapBytes()
  const kept = Array.from({ length: PAGES }, (_, i) => stringsOf(i))
  expect(heapBytes() - before).toBeLessThan((PAGES * PAGE_BYTES) / 4)
  // Only now, because reading a joined string copies it.
  for (const one of kept[7]!) expect(JSON.stringify(one)).toContain('long-enough-to-be-shared-7')
})
