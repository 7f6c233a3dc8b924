import type { AnyNode } from 'domhandler'
import { ancestorsOf, attributeOf, childElementsOf, find, matcher, nameOf, rootOf, nodeText, unique } from './dom.ts'
import { HtmlElement, type Page } from './element.ts'
import { valueOrHtml } from './form-values.ts'

/** Methods that only some elements have, by tag. Most return the value of an attribute. */

type Method = (node: AnyNode, page: Page) => unknown
type Methods = Record<string, Method>

export function elementOf(node: AnyNode, page: Page, original?: () => AnyNode): HtmlElement {
  return new (classOf(nameOf(node)))(node, page, original)
}

/**
 * Creates methods that read the attribute with the method's name in lower case. Those from `texts` return its value,
 * and those from `flags` return whether it exists.
 */
function texts(...names: string[]): Methods {
  return Object.fromEntries(names.map((name) => [name, text(name.toLowerCase())]))
}

function flags(...names: string[]): Methods {
  return Object.fromEntries(
    names.map((name) => [name, (node: AnyNode) => attributeOf(node, name.toLowerCase()) !== undefined]),
  )
}

function numbers(missing: number, ...names: string[]): Methods {
  return Object.fromEntries(
    names.map((name) => [
      name,
      (node: AnyNode) => {
        const value = attributeOf(node, name.toLowerCase()) ?? ''
        return /^[+-]?\d+$/.test(value) ? Number(value) : missing
      },
    ]),
  )
}

function text(attribute: string): Method {
  return (node) => attributeOf(node, attribute) ?? ''
}

/** A method that returns the attribute if it is in the space-separated list `allowed`, and otherwise `missing`. */
function oneOf(attribute: string, missing: string | undefined, allowed: string): Method {
  const values = allowed.split(' ')
  return (node) => {
    const value = attributeOf(node, attribute)
    return value !== undefined && values.includes(value) ? value : missing
  }
}

/** A method that reads a URL attribute and resolves it against the URL of the page. */
function address(attribute: string): Method {
  return (node, { url }) => {
    const value = attributeOf(node, attribute)
    if (value === undefined || url === '') return value ?? ''
    return URL.parse(value, url)?.href ?? ''
  }
}

function inner(selector: string): Method {
  return (node, page) => find([node], matcher(selector)).map((one) => page.element(one))
}

function firstChild(tag: string): Method {
  return (node, page) => {
    const child = childElementsOf(node).find(({ name }) => name === tag)
    return child === undefined ? undefined : page.element(child)
  }
}

/** Index among the matches of `selector` in the nearest ancestor that matches `outer`; −1 without such an ancestor. */
function positionIn(outer: string, selector: string): Method {
  return (node) => {
    const container = ancestorsOf(node).find(matcher(outer))
    return container === undefined ? -1 : find([container], matcher(selector)).indexOf(node as never)
  }
}

function formOf(node: AnyNode): AnyNode | undefined {
  const id = attributeOf(node, 'form')
  return ancestorsOf(node).find(matcher('form')) ?? (id === undefined ? undefined : withId(node, id))
}

function withId(node: AnyNode, id: string): AnyNode | undefined {
  return find([rootOf(node)], (one) => attributeOf(one, 'id') === id)[0]
}

/** A button's `formaction` and the like override the attributes of its form. */
function formAttribute(node: AnyNode, name: string): string | undefined {
  return attributeOf(node, `form${name}`) ?? attributeOf(formOf(node), name)
}

const form: Method = (node, page) => {
  const found = formOf(node)
  return found === undefined ? undefined : page.element(found)
}

const labels: Method = (node, page) => {
  const id = attributeOf(node, 'id')
  const around = [node, ...ancestorsOf(node)].filter(matcher('label')).slice(0, 1)
  const others =
    id === undefined ? [] : find([rootOf(node)], (one) => nameOf(one) === 'label' && attributeOf(one, 'for') === id)
  return unique([...around, ...others]).map((label) => page.element(label))
}

const content: Method = (node) => nodeText(node)
const referrerPolicy = oneOf(
  'referrerpolicy',
  '',
  'no-referrer no-referrer-when-downgrade origin origin-when-cross-origin unsafe-url',
)
const crossOrigin = oneOf('crossorigin', undefined, 'anonymous use-credentials')
const autocomplete = oneOf('autocomplete', 'on', 'off')
const words =
  (attribute: string): Method =>
  (node) =>
    (attributeOf(node, attribute) ?? '').split(' ').filter(Boolean)

const ENCODINGS = 'multipart/form-data text/plain'
const PLAIN_FORM = 'application/x-www-form-urlencoded'

const LINK_PARTS = ['hash', 'host', 'hostname', 'port', 'username', 'password', 'origin', 'pathname', 'search'] as const

const link: Methods = {
  ...texts('download', 'rel', 'target', 'type', 'accessKey', 'hrefLang'),
  href: address('href'),
  toString: address('href'),
  text: content,
  relList: words('rel'),
  referrerPolicy,
  protocol: (node, page) => partOfLink(node, page, 'protocol').replace(/:$/, '') || ':',
  ...Object.fromEntries(LINK_PARTS.map((part) => [part, (node: AnyNode, page: Page) => partOfLink(node, page, part)])),
}

function partOfLink(node: AnyNode, { url }: Page, part: 'protocol' | (typeof LINK_PARTS)[number]): string {
  const href = attributeOf(node, 'href') ?? ''
  // Without the address of the page, a relative link has only these parts.
  const isRelative = url === '' && !URL.canParse(href)
  if (isRelative && !['pathname', 'search', 'hash'].includes(part)) return ''
  const parsed = URL.parse(href, url || 'http://localhost')
  return parsed === null ? '' : parsed[part]
}

const media: Methods = {
  ...flags('autoplay', 'controls', 'loop', 'muted'),
  ...texts('mediaGroup'),
  defaultMuted: flags('muted')['muted']!,
  preload: oneOf('preload', 'auto', 'metadata none'),
  src: address('src'),
  currentSrc: text('src'),
  textTracks: inner('track'),
  crossOrigin,
}

const field: Methods = {
  ...texts('name'),
  form,
  labels,
  formAction(node, { url }) {
    const action = formAttribute(node, 'action') ?? ''
    return url === '' ? action : (URL.parse(action, url)?.href ?? action)
  },
  formEnctype(node) {
    const value = formAttribute(node, 'enctype') ?? ''
    return ENCODINGS.split(' ').includes(value) ? value : PLAIN_FORM
  },
  formMethod: (node) => (formAttribute(node, 'method')?.toLowerCase() === 'post' ? 'post' : 'get'),
  formNoValidate: (node) => formAttribute(node, 'novalidate') !== undefined,
  formTarget: (node) => formAttribute(node, 'target') ?? '',
}

const change = texts('cite', 'datetime')
const section: Methods = { rows: inner('tr') }
const cell: Methods = { ...numbers(1, 'colSpan', 'rowSpan'), ...texts('headers'), cellIndex: positionIn('tr', 'th,td') }

const FORM_FIELDS = 'input,select,button,textarea'
const INPUT_TYPES =
  'button checkbox color date datetime-local email file hidden image month number password radio range reset search submit tel time url week'

const METHODS: Record<string, Methods> = {
  a: link,
  area: link,
  audio: media,
  video: media,
  base: { ...texts('target'), href: (node, page) => address('href')(node, page) || page.url },
  button: {
    ...field,
    ...texts('accessKey'),
    ...flags('autofocus', 'disabled'),
    ...numbers(0, 'tabIndex'),
    type: oneOf('type', 'submit', 'button menu reset'),
    value: valueOrHtml,
  },
  canvas: numbers(150, 'width', 'height'),
  data: texts('value'),
  datalist: { options: inner('option') },
  del: change,
  ins: change,
  embed: texts('height', 'width', 'src', 'type'),
  fieldset: { ...texts('name'), ...flags('disabled'), form, type: () => 'fieldset', elements: inner(FORM_FIELDS) },
  form: {
    ...texts('name', 'target'),
    ...flags('noValidate'),
    action: address('action'),
    acceptCharset: text('accept-charset'),
    autocomplete,
    enctype: oneOf('enctype', PLAIN_FORM, ENCODINGS),
    encoding: oneOf('enctype', PLAIN_FORM, ENCODINGS),
    method: oneOf('method', 'get', 'post'),
    elements: inner(`${FORM_FIELDS},fieldset`),
    length: (node) => find([node], matcher(`${FORM_FIELDS},fieldset`)).length,
  },
  iframe: { ...texts('height', 'width', 'name'), ...flags('allowfullscreen'), src: address('src'), referrerPolicy },
  img: {
    ...texts('sizes', 'srcset', 'alt', 'name', 'useMap'),
    ...numbers(0, 'height', 'width'),
    ...flags('isMap'),
    src: address('src'),
    currentSrc: address('src'),
    crossOrigin,
    referrerPolicy,
  },
  input: {
    ...field,
    ...texts(
      'value',
      'alt',
      'height',
      'width',
      'accept',
      'pattern',
      'placeholder',
      'min',
      'max',
      'dirName',
      'accessKey',
    ),
    ...texts('step'),
    ...flags('disabled', 'autofocus', 'required', 'checked', 'readonly', 'multiple'),
    ...numbers(0, 'tabIndex', 'size'),
    ...numbers(-1, 'maxLength'),
    type: oneOf('type', 'text', INPUT_TYPES),
    src: address('src'),
    autocomplete,
    defaultChecked: flags('checked')['checked']!,
    defaultValue: text('value'),
    list(node, page) {
      const id = attributeOf(node, 'list')
      const found = id === undefined ? undefined : withId(node, id)
      return found === undefined ? undefined : page.element(found)
    },
  },
  label: {
    htmlFor: text('for'),
    form,
    control(node, page) {
      const id = attributeOf(node, 'for')
      const found = id === undefined ? undefined : withId(node, id)
      return found === undefined ? undefined : page.element(found)
    },
  },
  legend: { ...texts('accessKey'), form },
  li: { ...numbers(0, 'value'), type: oneOf('type', '', '1 a A i I disc square circle') },
  link: {
    ...texts('hreflang', 'media', 'rel', 'target', 'type'),
    href: address('href'),
    relList: words('rel'),
    crossOrigin,
    referrerPolicy,
  },
  map: { ...texts('name'), areas: inner('area') },
  meta: { ...texts('content', 'name'), httpEquiv: oneOf('http-equiv', 'content-type', 'default-style refresh') },
  meter: { ...numbers(0, 'min', 'max', 'high', 'low', 'optimum'), labels },
  object: {
    ...texts('height', 'name', 'type', 'useMap', 'width'),
    ...numbers(0, 'tabIndex'),
    ...flags('typeMustMatch'),
    data: address('data'),
    form,
  },
  ol: { ...flags('reversed'), ...numbers(0, 'start'), type: oneOf('type', '1', 'a A i I') },
  optgroup: { ...flags('disabled'), ...texts('label') },
  option: {
    ...flags('selected'),
    defaultSelected: flags('selected')['selected']!,
    disabled: (node) =>
      [node, ...ancestorsOf(node).filter(matcher('optgroup'))].some(
        (one) => attributeOf(one, 'disabled') !== undefined,
      ),
    form,
    index: (node, page) => Math.max(0, positionIn('select,datalist', 'option')(node, page) as number),
    label: (node) => attributeOf(node, 'label') ?? nodeText(node),
    text: content,
    value: valueOrHtml,
  },
  output: {
    ...texts('name'),
    htmlFor: text('for'),
    type: () => 'output',
    value: content,
    defaultValue: content,
    form,
    labels,
  },
  param: texts('name', 'value'),
  pre: texts('name', 'value'),
  progress: {
    max: (node) => positive(node, 'max') ?? 1,
    value: (node) => (positive(node, 'value') ?? 0) / (positive(node, 'max') ?? 1),
    position: (node) =>
      ((value) => (value === undefined ? -1 : value / (positive(node, 'max') ?? 1)))(positive(node, 'value')),
    labels,
  },
  quote: texts('cite'),
  script: {
    ...texts('crossOrigin', 'type', 'charset'),
    ...flags('async', 'defer', 'noModule'),
    src: address('src'),
    text: content,
  },
  select: {
    ...texts('name'),
    ...flags('autofocus', 'disabled', 'multiple', 'required'),
    ...numbers(0, 'tabIndex'),
    form,
    labels,
    options: inner('option'),
    selectedOptions: inner('option[selected]'),
    length: (node) => find([node], matcher('option')).length,
    selectedIndex: (node) => find([node], matcher('option')).findIndex(matcher('[selected]')),
    size: (node) => (attributeOf(node, 'multiple') === undefined ? 1 : 4),
    type: (node) => (attributeOf(node, 'multiple') === undefined ? 'select' : 'select-multiple'),
    value: (node) => valueOrHtml(find([node], matcher('option[selected]'))[0]),
  },
  source: { ...texts('keySystem', 'media', 'sizes', 'srcset', 'type'), src: address('src') },
  style: { ...texts('media'), type: (node) => attributeOf(node, 'type') || 'text/css' },
  table: {
    ...flags('sortable'),
    caption: firstChild('caption'),
    tHead: firstChild('thead'),
    tFoot: firstChild('tfoot'),
    tBodies: inner('tbody'),
    rows: inner('tr'),
  },
  thead: section,
  tbody: section,
  tfoot: section,
  tr: {
    cells: inner('th,td'),
    rowIndex: positionIn('table', 'tr'),
    sectionRowIndex: positionIn('thead,tbody,tfoot', 'tr'),
  },
  col: { span: (node, page) => Math.max(1, numbers(1, 'span')['span']!(node, page) as number) },
  td: cell,
  th: { ...cell, ...texts('abbr'), ...flags('sorted'), scope: oneOf('scope', '', 'row col colgroup rowgroup') },
  textarea: {
    ...texts('name', 'value', 'placeholder', 'accessKey'),
    ...numbers(0, 'rows', 'cols', 'maxLength', 'tabIndex'),
    ...flags('readOnly', 'required'),
    type: () => 'textarea',
    defaultValue: text('value'),
    length: (node) => (attributeOf(node, 'value') ?? '').length,
    wrap: oneOf('wrap', 'soft', 'hard off'),
    autocapitalize: oneOf('autocapitalize', 'sentences', 'none off characters words'),
    autocomplete,
    form,
    labels,
  },
  time: texts('datetime'),
  title: { text: content },
  track: {
    ...texts('srclang', 'label'),
    ...flags('default'),
    src: address('src'),
    kind: oneOf('kind', 'subtitle', 'captions descriptions chapters metadata'),
  },
  ul: texts('type'),
}

function positive(node: AnyNode, attribute: string): number | undefined {
  const value = Number.parseFloat(attributeOf(node, attribute) ?? '')
  return value >= 0 ? value : undefined
}

/** The usual questions to a field. They read only its attributes, so they need no tree of the page. */
const OWN_METHODS = new Set(['name', 'value', 'type', 'checked', 'disabled', 'content', 'action', 'method'])

const CLASSES = new Map<string, typeof HtmlElement>()

function classOf(tag: string): typeof HtmlElement {
  const methods = Object.hasOwn(METHODS, tag) ? METHODS[tag] : undefined
  if (methods === undefined) return HtmlElement
  let known = CLASSES.get(tag)
  if (known === undefined) {
    known = class extends HtmlElement {}
    for (const [name, method] of Object.entries(methods)) {
      Object.defineProperty(known.prototype, name, {
        value(this: HtmlElement) {
          const node = OWN_METHODS.has(name) ? HtmlElement.nodeOrCopyOf(this) : HtmlElement.nodeOf(this)
          return method(node, HtmlElement.pageOf(this))
        },
      })
    }
    CLASSES.set(tag, known)
  }
  return known
}
