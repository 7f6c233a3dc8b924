// Rewrites a regular expression of Java for JavaScript. Flags are spelled out, since they mean other things there.
import { unsupported } from './errors.ts'

const BREAKS = String.raw`\n\r\x85\u2028\u2029`
const NOT_IN_CRLF = String.raw`(?!(?<=\r)\n)`
const LAST_LINE_END = String.raw`(?=(?:\r\n|[${BREAKS}])?$)${NOT_IN_CRLF}`
const LINE_BREAK = String.raw`(?:\r\n|[\v\f${BREAKS}])`

const ANCHORS: Record<string, string> = { A: '^', z: '$', Z: LAST_LINE_END, b: '\\b', B: '\\B' }
const CONTROLS: Record<string, string> = { t: '\t', n: '\n', r: '\r', f: '\f', a: '\x07', e: '\x1b' }
const SETS: Record<string, string> = {
  d: '\\d',
  D: '\\D',
  w: '\\w',
  W: '\\W',
  s: '\\t-\\r ',
  S: '\\x00-\\x08\\x0e-\\x1f!-\\u{10ffff}',
  h: ' \\t\\xa0\\u1680\\u180e\\u2000-\\u200a\\u202f\\u205f\\u3000',
  'p{Alpha}': 'a-zA-Z',
  'p{Alnum}': 'a-zA-Z0-9',
  'p{Digit}': '0-9',
  'p{Lower}': 'a-z',
  'p{Upper}': 'A-Z',
  'p{Punct}': '!-/:-@\\[-`{-~',
  'p{Space}': '\\t-\\r ',
  'p{Cntrl}': '\\x00-\\x1f\\x7f',
  'p{ASCII}': '\\x00-\\x7f',
}

interface Part {
  source: string
  canBeEmpty: boolean
  /** The groups that have a value whenever this part has matched. */
  sets: number[]
}

const anchor = (source: string): Part => ({ source, canBeEmpty: true, sets: [] })
const oneOf = (members: string): Part => ({ source: `[${members}]`, canBeEmpty: false, sets: [] })
const escaped = (code: number): string => `\\u{${code.toString(16)}}`

export class RegexTranslation {
  readonly source: string
  readonly names: Map<string, number> = new Map()
  /** Groups that keep their value from an earlier round or a failed lookahead in Java, and lose it in JavaScript. */
  readonly unsure: Set<number> = new Set()
  groups = 0
  #rest: string
  #flags = ''

  constructor(pattern: string) {
    this.#rest = pattern.replace(
      /\\Q(.*?)(?:\\E|$)|\\./gs,
      (all, quoted?: string) => quoted?.replace(/\W/gu, '\\$&') ?? all,
    )
    this.source = this.#alternatives([]).source
    if (this.#rest) this.#refuse()
  }

  #refuse(what = `"${this.#rest.slice(0, 4)}"`): never {
    return unsupported(`${what} in a regular expression`)
  }

  #take(start: RegExp): RegExpExecArray | null {
    const found = start.exec(this.#rest)
    if (found) this.#rest = this.#rest.slice(found[0].length)
    return found
  }

  #alternatives(known: number[]): Part {
    const branches: Part[] = []
    do {
      const branch = anchor('')
      while (/^[^|)]/.test(this.#rest)) {
        const part = this.#repetition([...known, ...branch.sets])
        branch.source += part.source
        branch.canBeEmpty &&= part.canBeEmpty
        branch.sets.push(...part.sets)
      }
      branches.push(branch)
    } while (this.#take(/^\|/))
    if (branches.length === 1) return branches[0]!
    return {
      source: branches.map(({ source }) => source).join('|'),
      canBeEmpty: branches.some(({ canBeEmpty }) => canBeEmpty),
      sets: [],
    }
  }

  #repetition(known: number[]): Part {
    const before = this.groups
    const part = this.#atom(known)
    const [, count, mode = ''] = this.#take(/^([?*+]|\{\d+(?:,\d*)?\})([?+]?)/) ?? []
    if (!count) return part
    if (!part.source) this.#refuse(count)
    // Java never splits a repeated CRLF.
    let source = (part.source === LINE_BREAK ? `(?:${LINE_BREAK}${NOT_IN_CRLF})` : part.source) + count + mode
    if (mode === '+') {
      if (!part.source.startsWith('[') || !'*+'.includes(count)) this.#refuse('a possessive quantifier')
      source = `${part.source}${count}(?!${part.source})`
    } else if (part.canBeEmpty) {
      // JavaScript rejects a round that matches nothing.
      if (count !== '?') this.#refuse('repeating what can be empty')
      source = mode ? `(?:|${part.source})` : `(?:${part.source}|)`
    }
    for (let group = before + 1; group <= this.groups; group++) {
      if (count !== '?' && !part.sets.includes(group)) this.unsure.add(group)
    }
    return /^(?:[?*]|\{0+\b)/.test(count) ? anchor(source) : { ...part, source }
  }

  #atom(known: number[]): Part {
    const multiline = this.#flags.includes('m')
    if (this.#take(/^\(/)) return this.#group(known)
    if (this.#take(/^\[/)) return this.#characterClass()
    if (this.#take(/^\./)) return oneOf(this.#flags.includes('s') ? '\\s\\S' : `^${BREAKS}`)
    if (this.#take(/^\^/)) return anchor(multiline ? `(?<=^|[${BREAKS}])${NOT_IN_CRLF}(?!$)` : '^')
    if (this.#take(/^\$/)) return anchor(multiline ? `(?=[${BREAKS}]|$)${NOT_IN_CRLF}` : LAST_LINE_END)
    if (this.#take(/^\\R/)) return { source: LINE_BREAK, canBeEmpty: false, sets: [] }
    const [, letter, reference] = this.#take(/^\\(?:([AzZbB])|([1-9]\d*))/) ?? []
    if (letter) return anchor(ANCHORS[letter]!)
    if (reference) {
      if (!known.includes(Number(reference)) || this.#flags.includes('i')) this.#refuse(`\\${reference}`)
      return { source: `\\${reference}`, canBeEmpty: false, sets: [] }
    }
    if (/^[?*+{]/.test(this.#rest)) this.#refuse()
    return oneOf(this.#namedSet() ?? this.#span(this.#character()))
  }

  #group(known: number[]): Part {
    const outerFlags = this.#flags
    const [, on = '', off = '', end] = this.#take(/^\?([ims]*)(?:-([ims]+))?([:)])/) ?? []
    this.#flags = [...(outerFlags + on)].filter((flag) => !off.includes(flag)).join('')
    if (end === ')') return anchor('')
    const [, look, name] = end ? [] : (this.#take(/^\?(?:(<?[=!])|<([a-zA-Z][a-zA-Z\d]*)>)/) ?? [])
    const own = end || look ? [] : [++this.groups]
    const before = this.groups
    if (name) this.names.set(name, this.groups)
    const inner = this.#alternatives(known)
    if (!this.#take(/^\)/)) this.#refuse('an unclosed group')
    if (look?.startsWith('<') && this.groups > before && /[\])][?*+{]|\|/.test(inner.source))
      this.#refuse('a group in a lookbehind')
    if (look?.endsWith('!')) for (let group = before + 1; group <= this.groups; group++) this.unsure.add(group)
    this.#flags = outerFlags
    if (look) return anchor(`(?${look}${inner.source})`)
    return { ...inner, source: `(${end ? '?:' : ''}${inner.source})`, sets: [...own, ...inner.sets] }
  }

  #characterClass(): Part {
    let members = this.#take(/^\^/)?.[0] ?? ''
    do {
      if (/^(?:\[|&&)/.test(this.#rest)) this.#refuse()
      members +=
        this.#namedSet() ?? this.#span(this.#character(), this.#take(/^-(?![[\]])/) ? this.#character() : undefined)
    } while (!this.#take(/^\]/))
    return oneOf(members)
  }

  #namedSet(): string | undefined {
    const [all, name] = this.#take(/^\\([dDwWsSh]|[pP]\{\w+\})/) ?? []
    if (!name) return undefined
    if (this.#flags.includes('i') && /Lower|Upper|L[ult]/.test(name)) this.#refuse(all)
    return SETS[name] ?? (/\{[LMNPSZC][a-z]?\}/.test(name) ? all : this.#refuse(all))
  }

  #character(): number {
    const [, hex, control, plain] =
      this.#take(/^(?:\\(x[\da-fA-F]{2}|u(?![dD][89a-fA-F])[\da-fA-F]{4})|\\([tnrfae])|(\\[^a-zA-Z\d]|[^\\]))/u) ??
      this.#refuse()
    if (hex) return parseInt(hex.slice(1), 16)
    return (control ? CONTROLS[control]! : plain!.replace(/^\\/, '')).codePointAt(0)!
  }

  /** Java ignores the case of ASCII letters only. */
  #span(from: number, to = from): string {
    if (to < from) this.#refuse('a reversed range')
    let members = from === to ? escaped(from) : `${escaped(from)}-${escaped(to)}`
    if (!this.#flags.includes('i')) return members
    for (let code = from; code <= Math.min(to, 127); code++) {
      if (/[a-z]/i.test(String.fromCharCode(code))) members += escaped(code ^ 32)
    }
    return members
  }
}
