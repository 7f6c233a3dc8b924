import { JMETER_CLASSES } from './jmeter-names.ts'
import { CLASSES } from './runtime/known.ts'
import { refuseAt, type Language, type NodeOf, type TypeName } from './syntax.ts'

export interface Method {
  groovyOnly?: boolean
  result: string | undefined
  takes(count: number): boolean
  accepts(types: readonly (string | undefined)[]): boolean
}

export interface JavaClass {
  /** Its name in `stampede/jmeter`. */
  name: string | undefined
  type: string
  constructible: boolean
  statics?: ReadonlyMap<string, Method>
  fields: ReadonlyMap<string, string>
}

/** The writer itself knows `Thread.sleep` and the name of the current thread. */
const THREAD: JavaClass = { name: 'sleep', type: 'Thread', constructible: false, fields: new Map() }
const KNOWN = new Map<string, JavaClass>([...CLASSES, ...JMETER_CLASSES, ['java.lang.Thread', THREAD]])

const JAVA_PACKAGES = ['java.lang', 'java.util', 'java.io', 'java.net']
const DEFAULT_PACKAGES: Partial<Record<Language, string[]>> = {
  beanshell: JAVA_PACKAGES,
  groovy: [...JAVA_PACKAGES, 'groovy.lang', 'groovy.util'],
}

/** Packages in which no class that we lack has the name of one that we have. */
const FAMILIAR = /^(?:java\.(?!sql|awt)|javax\.|groovy\.|org\.json|org\.apache\.(?:jmeter|jorphan|commons)\.)/

export function isPrimitive(type: string | undefined): boolean {
  return /^(?:int|long|float|double|boolean|char|byte|void)$/.test(type ?? '')
}

/** Finds classes by the imports of a script. An unknown import is harmless until it is used. */
export class ClassNames {
  private readonly named = new Map<string, string>()
  /** The last import comes first. */
  private readonly packages: string[] = []
  private readonly defaults: string[]

  constructor(imports: readonly NodeOf<'import'>[], language: Language) {
    this.defaults = DEFAULT_PACKAGES[language] ?? []
    if (language === 'groovy') this.named.set('BigDecimal', 'java.math.BigDecimal')
    if (language === 'groovy') this.named.set('BigInteger', 'java.math.BigInteger')
    for (const { name, alias } of imports) {
      if (name.endsWith('.*')) this.packages.unshift(name.slice(0, -2))
      else this.named.set(alias ?? name.slice(name.lastIndexOf('.') + 1), name)
    }
  }

  fullName(written: string): string {
    const [first = '', ...rest] = written.split('.')
    const imported = this.named.get(first)
    if (imported !== undefined) return [imported, ...rest].join('.')
    const found = [...this.packages, ...this.defaults].find((name) => KNOWN.has(`${name}.${written}`))
    if (found === undefined) return written
    const rival = found === 'java.lang' ? undefined : this.packages.find((name) => !FAMILIAR.test(name))
    return `${rival ?? found}.${written}`
  }

  find(written: string): JavaClass | undefined {
    // JEXL has no names of classes.
    return this.defaults.length > 0 ? KNOWN.get(this.fullName(written)) : undefined
  }

  /** The class and the member that `import static` has given this name. */
  staticImport(name: string): [JavaClass, string] | undefined {
    const imported = this.named.get(name)
    for (const path of imported ? [imported] : this.packages.map((owner) => `${owner}.${name}`)) {
      const dot = path.lastIndexOf('.')
      const [owner, member] = [KNOWN.get(path.slice(0, dot)), path.slice(dot + 1)]
      if (owner && (imported || owner.fields.has(member) || owner.statics?.has(member))) return [owner, member]
    }
    return undefined
  }

  /** The name that the runtime has for a type. */
  type(at: { line: number }, written: TypeName): string {
    if (written.endsWith('[]')) return `${this.type(at, written.slice(0, -2))}[]`
    return isPrimitive(written) ? written : (this.find(written)?.type ?? refuseAt(at, this.fullName(written)))
  }
}
