import { free } from '../common/names.ts'
import { Untranslatable, type DrawnPart } from './script-values.ts'

/** Text in the syntax of a task, or a random value or date. */
type Piece = string | DrawnPart

/** The random values and dates of scripts. One that a script puts in several places is drawn only once. */
export class DrawnValues {
  readonly #texts = new Map<string, readonly Piece[]>()
  readonly #uses = new Map<object, DrawnPart[]>()

  /** Returns its name in `draw`. */
  add(base: string, pieces: readonly Piece[]): string {
    const name = free(base, (one) => this.#texts.has(one))
    this.#texts.set(name, pieces)
    for (const piece of pieces) {
      if (typeof piece === 'string') continue
      const uses = this.#usesOf(piece)
      this.#uses.set(piece.origin ?? piece, uses)
      uses.push(piece)
      // A task cannot calculate one random value from another.
      if (!isSame(uses[0]!, piece)) throw new Untranslatable()
    }
    return name
  }

  templateOf(name: string): string | undefined {
    return this.#texts
      .get(name)
      ?.map((piece) => (typeof piece === 'string' ? piece : piece.template))
      .join('')
  }

  /** The `draw` of the task. A shared value gets its own entry, above those that use it. */
  entries(): Record<string, string> {
    const draw = new Map<string, string>()
    const shared = new Map<DrawnPart, string>()
    const written = (piece: Piece, base: string): string => {
      if (typeof piece === 'string') return piece
      const [first = piece, second] = this.#usesOf(piece)
      if (second === undefined) return piece.template
      const name = shared.getOrInsertComputed(first, () => free(base, (one) => this.#texts.has(one) || draw.has(one)))
      draw.set(name, piece.template)
      return `{{draw.${name}}}`
    }
    for (const [name, pieces] of this.#texts) draw.set(name, pieces.map((piece) => written(piece, name)).join(''))
    return Object.fromEntries(draw)
  }

  #usesOf(part: DrawnPart): DrawnPart[] {
    return this.#uses.get(part.origin ?? part) ?? []
  }
}

function isSame(a: DrawnPart, b: DrawnPart): boolean {
  return a.template === b.template && a.start === b.start
}
