import { attributeOf, isErrorNote, isShowable, type PageElement, type PageNode } from './page-tree.ts'

/**
 * Writes a page anew from the elements and attributes that can neither load nor run anything. A policy alone would not
 * do: it stops neither a refresh, nor a click on a link, nor a connection that is opened in advance.
 */

const POLICY = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'"
/** Comes before the styles of the page, which can override it. */
const STYLE = `html{color-scheme:light;background:#fff;color:#111}body{font:14px/1.4 system-ui,sans-serif}
a{color:#0b57d0;text-decoration:underline}[data-error]{color:#b3261e}[data-error] [data-error],[data-error]:not(:has([data-error])){font-weight:600}`

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/))
/** Other elements are replaced by their content. */
const ELEMENTS =
  words(`html body a abbr address article aside b bdi bdo big blockquote br button caption center cite code
  col colgroup dd del details dfn dialog div dl dt em fieldset figcaption figure font footer form h1 h2 h3 h4 h5 h6 header hr
  i input ins kbd label legend li main mark meter nav ol optgroup option p pre progress q s samp section select small span
  strong sub summary sup table tbody td textarea tfoot th thead time tr tt u ul var wbr`)
const WITHOUT_END = words('br col hr input wbr')
const ATTRIBUTES = words(`align bgcolor border cellpadding cellspacing checked class color cols colspan dir disabled for
  height hidden id label lang max min multiple open placeholder role rows rowspan selected size span start style title type
  valign value width`)

/** A whole document, for a frame with an empty `sandbox`. */
export function inertPage(nodes: readonly PageNode[]): string {
  const head = `<meta http-equiv="Content-Security-Policy" content="${POLICY}"><style>${STYLE}</style>`
  return `<!doctype html>${head}${nodes.map(written).join('')}`
}

function written(node: PageNode): string {
  if (node.nodeName === '#text' && 'value' in node) return escaped(node.value)
  if (!isShowable(node) || node.tagName === 'title') return ''
  const { tagName, childNodes } = node
  if (tagName === 'img') return escaped(attributeOf(node, 'alt') ?? '')
  if (tagName === 'style') return styleSheet(node)
  if (tagName === 'input' && /^(?:hidden|image)$/i.test(attributeOf(node, 'type') ?? '')) return ''
  const content = childNodes.map(written).join('')
  if (!ELEMENTS.has(tagName)) return content
  return `<${tagName}${attributesOf(node)}>${WITHOUT_END.has(tagName) ? '' : `${content}</${tagName}>`}`
}

function attributesOf(element: PageElement): string {
  const isPassword = attributeOf(element, 'type')?.toLowerCase() === 'password'
  const kept = element.attrs
    .filter(({ name }) => ATTRIBUTES.has(name) && !(isPassword && name === 'value'))
    .map(({ name, value }) => ` ${name}="${escaped(name === 'style' ? withoutUrls(value) : value)}"`)
  return kept.join('') + (isErrorNote(element) ? ' data-error' : '')
}

function styleSheet(style: PageElement): string {
  const css = style.childNodes.map((child) => ('value' in child ? child.value : '')).join('')
  const media = escaped(attributeOf(style, 'media') ?? 'all')
  return `<style media="${media}">${withoutUrls(css).replaceAll('<', '\\3c ')}</style>`
}

/** Browsers skip what they do not know. CSS has further ways to write these words, which are left to the policy. */
function withoutUrls(css: string): string {
  return css.replace(/(?:url|image-set)\(/gi, 'no-file(').replace(/@(?:import|font-face)/gi, '@no-file')
}

function escaped(text: string): string {
  return text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`)
}
