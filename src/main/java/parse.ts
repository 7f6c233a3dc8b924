import peggy from 'peggy'
import { GRAMMAR } from './grammar.ts'
import { childNodes, refuseAt, Refused } from './syntax.ts'
import type { Comment, Expression, Inserted, Language, NodeOf, Refusal, Source, Statement } from './syntax.ts'

const MAX_LENGTH = 50_000
const MAX_DEPTH = 300
const TOO_DEEP = `nesting > ${MAX_DEPTH}`
const MARK = '\uFFFF'

/** From the weakest to the strongest. */
const LEVELS = [
  '||',
  '&&',
  '|',
  '^',
  '&',
  '== != === !== <=> =~ ==~',
  '< <= > >= in !in as instanceof !instanceof !~ =^ !^ =$ !$',
  '<< >> >>> .. ..<',
  '+ -',
  '* / %',
  '**',
].map((level) => level.split(' '))

export interface Script {
  ok: true
  body: Statement[]
  comments: Comment[]
}

let parser: peggy.Parser | undefined

/** Of JavaScript, it reads only what looks like Java: literals, operators, calls, `var` and `if`. */
export function parseScript(source: Source, language: Language): Script | Refusal {
  // With the cache, no rule is tried twice at one place.
  parser ??= peggy.generate(GRAMMAR, { cache: true })
  const marked = new MarkedText(source)
  const comments = new Map<number, Comment>()
  try {
    marked.checkLength()
    const body = parser.parse(marked.text, {
      language,
      byPrecedence,
      lineAt: (offset: number) => marked.lineAt(offset),
      insertedAt: (offset: number) => marked.insertions.get(offset) ?? marked.refuseAt(offset, 'U+FFFF'),
      written: (range: Range) => marked.written(range),
      refuseAt: (offset: number, what: string) => marked.refuseAt(offset, what),
      comment: (at: Range) => comments.set(at.start, { line: marked.lineAt(at.start), text: marked.written(at) }),
    }) as Statement[]
    checkDepth(body, 0)
    return { ok: true, body, comments: [...comments].sort(([a], [b]) => a - b).map(([, comment]) => comment) }
  } catch (error) {
    if (error instanceof parser.SyntaxError) return marked.unreadable(error.location.start.offset)
    return refusalOf(error)
  }
}

export function refusalOf(error: unknown): Refusal {
  if (error instanceof Refused) return error.refusal
  if (error instanceof RangeError) return { ok: false, line: 1, unknown: TOO_DEEP }
  throw error
}

interface Range {
  start: number
  end: number
}

/** A source as one text, with one character in the place of each insertion. */
export class MarkedText {
  readonly text: string = ''
  /** By offset. */
  readonly insertions = new Map<number, Inserted>()
  private readonly lines = [1]

  constructor(source: Source, mark = MARK) {
    for (const part of source) {
      if (typeof part !== 'string') {
        this.insertions.set(this.text.length, { kind: 'inserted', index: this.insertions.size, insertion: part })
      }
      this.text += typeof part === 'string' ? part.replace(/\r\n?/g, '\n') : mark
    }
    for (let at = 0; at < Math.min(this.text.length, MAX_LENGTH); at++) {
      this.lines.push(this.lineAt(at) + this.writtenAt(at).split('\n').length - 1)
    }
  }

  checkLength(): void {
    if (this.text.length > MAX_LENGTH) this.refuseAt(0, `length > ${MAX_LENGTH}`)
  }

  lineAt(offset: number): number {
    return this.lines[offset] ?? 1
  }

  written({ start, end }: Range): string {
    return Array.from({ length: end - start }, (_, at) => this.writtenAt(start + at)).join('')
  }

  refuseAt(offset: number, what: string): never {
    return refuseAt({ line: this.lineAt(offset) }, what)
  }

  /** Quotes the line around a syntax error. */
  unreadable(offset: number): Refusal {
    const at = Math.max(0, Math.min(offset, this.text.trimEnd().length - 1))
    const start = this.text.slice(0, at).lastIndexOf('\n') + 1
    const [line = ''] = this.written({ start, end: at + 30 }).split('\n')
    // Strings can hold passwords.
    const shown = line.replace(/"[^"]*"?|'[^']*'?/g, '"…"').trim()
    return { ok: false, line: this.lineAt(at), unknown: shown.slice(-80) }
  }

  private writtenAt(offset: number): string {
    return this.insertions.get(offset)?.insertion.written ?? this.text.charAt(offset)
  }
}

function checkDepth(parent: object, depth: number): void {
  for (const node of childNodes(parent)) {
    if (depth > MAX_DEPTH && 'line' in node) refuseAt(node, TOO_DEEP)
    checkDepth(node, depth + 1)
  }
}

/** Makes a tree of `a + b * c`. After `as` and `instanceof` stands the name of a type. */
function byPrecedence(first: Expression, rest: [string, Expression | string][]): Expression {
  let next = 0
  const climb = (left: Expression, weakest: number): Expression => {
    for (let pair = rest[next]; pair; pair = rest[next]) {
      const [operator, right] = pair
      const level = LEVELS.findIndex((operators) => operators.includes(operator))
      if (level < weakest) break
      next++
      const { line } = left
      left =
        typeof right === 'string'
          ? { kind: 'typed', line, operator: operator as NodeOf<'typed'>['operator'], operand: left, type: right }
          : { kind: 'binary', line, operator, left, right: climb(right, level + 1) }
    }
    return left
  }
  return climb(first, 0)
}
