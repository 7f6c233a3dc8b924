import { tagFinder } from '../../../content/html/tag-finder.ts'

/** A file that a page or a style sheet loads. */
export interface PageFile {
  url: string
  /** Whether the file can load further files, because it is a page in a frame or a style sheet. */
  canLoad: boolean
}

/** By tag: the attribute that holds the URL of the file to load. */
const SOURCES: Readonly<Record<string, string>> = {
  img: 'src',
  script: 'src',
  iframe: 'src',
  frame: 'src',
  embed: 'src',
  object: 'data',
  body: 'background',
  table: 'background',
  td: 'background',
}
const FRAMES = new Set(['iframe', 'frame', 'object'])
const LOADED_LINKS = /(?<!alternate )(?<!\S)(?:stylesheet|icon|preload|modulepreload)(?!\S)/i
const findLoading = tagFinder([...Object.keys(SOURCES), 'input', 'link', 'base'])
const findAll = tagFinder()
const STYLE_URL = /url\(\s*(?:"([^"]*)"|'([^']*)'|([^"'()\s]+))\s*\)/gi
const STYLE_COMMENT = /\/\*[^]*?\*\//g
const IMPORT = /@import\s+(?:url\(\s*)?(?:"([^"]*)"|'([^']*)'|([^"'()\s;]+))/gi

/**
 * Returns the files that a browser loads with a page, each once. Like JMeter, it leaves out media and the
 * images of style sheets. @param address of the page.
 */
export function filesOfPage(html: string, address: string): PageFile[] {
  const files = new Map<string, PageFile>()
  let base = address
  const find = /url\(/i.test(html) ? findAll : findLoading
  find(html, (tag) => {
    const { name } = tag
    const attributes = tag.attributes()
    if (name === 'base') base = URL.parse(attributes.get('href') ?? '', address)?.href ?? base
    const source = name === 'link' ? linkOf(attributes) : name === 'input' ? buttonOf(attributes) : SOURCES[name]
    const canLoad = FRAMES.has(name) || /stylesheet/i.test(attributes.get('rel') ?? '')
    if (source !== undefined) add(files, attributes.get(source), base, canLoad)
    for (const url of urlsIn(attributes.get('style') ?? '', STYLE_URL)) add(files, url, base, false)
    return true
  })
  return [...files.values()]
}

/** Returns the style sheets that a style sheet imports. @param address of the style sheet. */
export function filesOfStyle(css: string, address: string): PageFile[] {
  const files = new Map<string, PageFile>()
  for (const url of urlsIn(css.replace(STYLE_COMMENT, ' '), IMPORT)) add(files, url, address, true)
  return [...files.values()]
}

function linkOf(attributes: ReadonlyMap<string, string>): string | undefined {
  return LOADED_LINKS.test(attributes.get('rel')?.trim() ?? '') ? 'href' : undefined
}

function buttonOf(attributes: ReadonlyMap<string, string>): string | undefined {
  return attributes.get('type')?.toLowerCase() === 'image' ? 'src' : undefined
}

function urlsIn(css: string, pattern: RegExp): string[] {
  return css === '' ? [] : [...css.matchAll(pattern)].map(([, ...texts]) => texts.find((text) => text !== undefined)!)
}

function add(files: Map<string, PageFile>, written: string | undefined, base: string, canLoad: boolean): void {
  if (written === undefined || written.trim() === '') return
  const url = URL.parse(written, base)
  if (url === null || !/^https?:$/.test(url.protocol)) return
  url.hash = ''
  if (canLoad || !files.has(url.href)) files.set(url.href, { url: url.href, canLoad })
}
