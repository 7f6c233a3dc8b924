/** The syntax tree of Java (BeanShell), Groovy and JEXL. */

export type Language = 'groovy' | 'beanshell' | 'jexl' | 'javascript'

/** A `${…}` that JMeter replaces in the text before it is compiled. */
export interface Insertion {
  written: string
  /** A JavaScript expression that gives its text. */
  code: string
}

export type Source = readonly (string | Insertion)[]

/** As written, without generics: `int`, `java.util.List`, `String[]`. */
export type TypeName = string

/** `type` is null for `def`, `var` or none. */
export interface Variable {
  name: string
  type: TypeName | null
  value: Expression | null
}

/** `index` counts the insertions of the source, and `insertion` is the object that was given. */
export interface Inserted {
  kind: 'inserted'
  index: number
  insertion: Insertion
}

export type Quote = "'" | '"' | "'''" | '"""' | '/'

export type Expression = { line: number } & (
  | { kind: 'constant'; value: boolean | null }
  | { kind: 'number'; text: string }
  /** Escapes are processed. Expressions are those of a GString. In BeanShell, the quote `'` makes a char. */
  | { kind: 'string'; quote: Quote; parts: (string | Inserted | Expression)[] }
  /** Insertions outside of a string, with the digits or letters that they touch: `${id}`, `${seconds}000L`. */
  | { kind: 'pasted'; parts: (string | Inserted)[] }
  | { kind: 'name'; name: string }
  | { kind: 'list'; items: Expression[] }
  | { kind: 'map'; entries: [Expression, Expression][] }
  /** `new int[3]`, `new int[] {1}`, or `{1}` without a type. */
  | { kind: 'array'; type: TypeName | null; sizes: Expression[]; items: Expression[] | null }
  | { kind: 'property'; target: Expression; dot: Dot; name: string }
  | { kind: 'index'; target: Expression; index: Expression }
  | { kind: 'call'; target: Expression | null; dot: Dot; name: string; args: Expression[] }
  | { kind: 'new'; type: TypeName; args: Expression[] }
  /** JEXL's words are given as their signs; `empty x` and `size x` are calls. */
  | { kind: 'unary'; operator: string; operand: Expression }
  | { kind: 'binary'; operator: string; left: Expression; right: Expression }
  | { kind: 'update'; operator: '++' | '--'; prefix: boolean; target: Expression }
  /** `operator` is '' for `=`, and '+' for `+=`. */
  | { kind: 'assign'; operator: string; target: Expression; value: Expression }
  | { kind: 'conditional'; test: Expression; yes: Expression; no: Expression }
  | { kind: 'typed'; operator: 'cast' | 'as' | 'instanceof' | '!instanceof'; operand: Expression; type: TypeName }
  /** `parameters` is null if it has the implicit `it`. */
  | { kind: 'closure'; parameters: Variable[] | null; body: Block }
)

export type Dot = '.' | '?.' | '*.'

interface Lines {
  line: number
  lastLine: number
}

export interface Block extends Lines {
  kind: 'block'
  body: Statement[]
}

export type Statement = Lines &
  (
    | Block
    | { kind: 'expression'; value: Expression }
    /** `name` can end in `.*`. */
    | { kind: 'import'; name: string; isStatic: boolean; alias: string | null }
    | { kind: 'declare'; variables: Variable[]; isFinal: boolean }
    /** `def (a, b) = list` */
    | { kind: 'unpack'; variables: Variable[]; value: Expression }
    | { kind: 'method'; name: string; type: TypeName | null; parameters: Variable[]; body: Block }
    | { kind: 'if'; test: Expression; yes: Statement; no: Statement | null }
    | { kind: 'while' | 'do'; test: Expression; body: Statement }
    | { kind: 'for'; start: Statement[]; test: Expression | null; steps: Expression[]; body: Statement }
    | { kind: 'each'; variable: Variable; items: Expression; body: Statement }
    | { kind: 'switch'; value: Expression; cases: { test: Expression | null; body: Statement[] }[] }
    | { kind: 'try'; body: Block; catches: { types: TypeName[]; name: string; body: Block }[]; last: Block | null }
    | { kind: 'return'; value: Expression | null }
    | { kind: 'throw'; value: Expression }
    | { kind: 'assert'; test: Expression; message: Expression | null; text: string }
    | { kind: 'break' | 'continue' }
  )

export type Node = Expression | Statement | Inserted
export type NodeOf<Kind extends Node['kind']> = Node & { kind: Kind }

export interface Comment {
  line: number
  text: string
}

export interface Refusal {
  ok: false
  line: number
  /** The class, method or construct. */
  unknown: string
}

/** Ends a translation. */
export class Refused extends Error {
  readonly refusal: Refusal

  constructor(line: number, unknown: string) {
    super(unknown)
    this.refusal = { ok: false, line, unknown }
  }
}

export function refuseAt(at: { line: number }, unknown: string): never {
  throw new Refused(at.line, unknown)
}

/** The nodes directly below a node, or in a list. */
export function childNodes(parent: object): Node[] {
  return Object.entries(parent).flatMap(([key, value]: [string, unknown]) => {
    if (typeof value !== 'object' || value === null || key === 'insertion') return []
    return 'kind' in value ? [value as Node] : childNodes(value)
  })
}

/** All nodes below a node or in a list, parents first. */
export function allNodes(parent: object): Node[] {
  return childNodes(parent).flatMap((node) => [node, ...allNodes(node)])
}
