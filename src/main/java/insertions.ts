import { asStatement, stringJs } from './js-text.ts'
import type { FreshNames, Needs } from './needs.ts'
import type { Inserted, Insertion, Language, Quote, Source } from './syntax.ts'

/** The variable of `${name}`; undefined for a function. */
export function insertedVariable({ written }: Insertion): string | undefined {
  return /^\$\{(?!__)(.*)\}$/s.exec(written)?.[1]?.trim()
}

/** JMeter leaves `${list.size()}` in the text, because no variable has such a name. It is Groovy's own. */
export function withInterpolations(source: Source): Source {
  return source.map((part) =>
    typeof part !== 'string' && /[([+*/%?'"=<>!]| - /.test(insertedVariable(part) ?? '') ? part.written : part,
  )
}

/** Whether a statement like `${__setProperty(a,1)};` is there for its effect, rather than to insert code. */
export function isOnlyEvaluated({ written }: Insertion): boolean {
  return /^\$\{__(?!(?:eval|evalVar|V|P|property|FileToString)\()/.test(written)
}

/**
 * JMeter replaces every `${…}` before it compiles a script. So they are evaluated first and in order, unless all are
 * variables that the script leaves alone.
 */
export class Insertions {
  private readonly all: Insertion[]
  private readonly areStable: boolean
  private readonly texts = new Map<number, string>()
  private readonly checked = new Map<string, string>()
  private readonly certain = new Set<string>()
  private readonly checks: string[] = []
  private readonly language: Language
  private readonly needs: Needs
  private readonly names: FreshNames

  constructor(source: Source, language: Language, needs: Needs, names: FreshNames) {
    this.language = language
    this.needs = needs
    this.names = names
    this.all = source.filter((part) => typeof part !== 'string')
    this.areStable = this.all.every((one) => {
      const name = insertedVariable(one)
      const isPlain = name !== undefined && !/\(.*\(/s.test(one.code)
      return isPlain && needs.accesses.writes?.includes(name) === false
    })
    for (const { code } of this.all) {
      for (const name of code.match(/(?<![\w$.'])[\w$]+(?=[(.]|$)/g) ?? []) needs.reserved.add(name)
      if (/(?<!')\bawait /.test(code)) needs.waits = true
    }
  }

  /** What the inserted text means between these quotes. */
  inString(part: Inserted, quote: Quote): string {
    return `${this.reader()}.string(${this.textOf(part)}${quote === '"' ? '' : `, ${stringJs(quote).code}`})`
  }

  /** What it means outside of a string. */
  literal(parts: readonly (string | Inserted)[], method: 'value' | 'statement' = 'value'): string {
    const texts = parts.map((part) => (typeof part === 'string' ? stringJs(part).code : this.textOf(part)))
    return `${this.reader()}.${method}(${texts.join(' + ')})`
  }

  /** Whether the script certainly reads it, here or further up. */
  isCertain(code: string, isOptional: boolean): boolean {
    if (!isOptional) this.certain.add(code)
    return this.certain.has(code)
  }

  /** Reads it ahead: a text that breaks the syntax fails the script, even in a branch that is not taken. */
  ahead(part: Inserted, code: string): string {
    let name = this.checked.get(code)
    if (name === undefined) {
      name = this.nameFor(part, 'Value')
      this.checked.set(code, name)
      this.checks.push(`const ${name} = ${code}`)
    }
    return name
  }

  takeChecks(): string[] {
    return this.checks.splice(0)
  }

  /** The statements that begin the script. */
  opening(): string[] {
    const evaluated = this.all.flatMap((one, index) => {
      const name = this.texts.get(index)
      if (name !== undefined) return [`const ${name} = ${one.code}`]
      return insertedVariable(one) === undefined && one.code.includes('(') ? [asStatement(one.code)] : []
    })
    return [...evaluated, ...this.takeChecks()]
  }

  reader(): string {
    const readers = { groovy: 'inGroovy', beanshell: 'inJava', jexl: 'inJexl', javascript: 'inJavaScript' }
    return this.needs.use(readers[this.language])
  }

  private textOf(part: Inserted): string {
    if (this.areStable || !part.insertion.code.includes('(')) return part.insertion.code
    return this.texts.getOrInsertComputed(part.index, () => this.nameFor(part, 'Text'))
  }

  private nameFor({ insertion }: Inserted, ending: string): string {
    return this.names.like((/[a-z]\w*/i.exec(insertion.written)?.[0] ?? 'inserted') + ending)
  }
}
