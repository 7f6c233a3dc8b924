/** Recognizes Java, Groovy and JavaScript expressions that compute a random integer. */

export interface Range {
  min: number
  max: number
}

/** Matches a random number generator, such as `new Random()`, without the method call. */
export const RANDOM = String.raw`(?:new (?:java\.util\.)?(?:Secure)?Random\(\)|(?:java\.util\.concurrent\.)?ThreadLocalRandom\.current\(\)|(?:org\.apache\.commons\.lang3?\.)?RandomUtils)`
const BELOW = new RegExp(String.raw`^${RANDOM}\.next(?:Int|Long)\(([^,]+)\)$`)
const BETWEEN = new RegExp(String.raw`^${RANDOM}\.next(?:Int|Long)\(([^,]+),([^,]+)\)$`)
/** Matches a conversion to an integer, as in `Math.floor(Math.random() * 10)`. */
const FLOOR = /^(?:(?:Math\.floor|parseInt|Math\.toIntExact)\s*\(([^]*)\)|\((?:int|long|Integer)\)\s*\(([^]*)\))$/
const SHARE = /^Math\.random\(\)\s*\*\s*([^]+)$/

/** The range of an expression such as `new Random().nextInt(9) + 1`. Returns null if it is not recognized. */
export function randomRange(code: string): Range | null {
  const written = withoutBrackets(code.trim())
  const [term, offset] = withoutOffset(written)
  if (offset !== 0) return moved(randomRange(term), offset)
  const [, max] = BELOW.exec(written) ?? []
  if (max !== undefined) return upTo(0, constantOf(max))
  const [, first, end] = BETWEEN.exec(written) ?? []
  if (first !== undefined) return upTo(constantOf(first), constantOf(end!))
  const floor = FLOOR.exec(written)
  const inside = floor?.[1] ?? floor?.[2]
  if (inside === undefined || !isBalanced(inside)) return null
  const [share, start] = withoutOffset(withoutBrackets(inside.trim()))
  const [, count] = SHARE.exec(withoutBrackets(share.trim())) ?? []
  return count === undefined ? null : moved(upTo(0, constantOf(count)), start)
}

/** @param end is not included. */
function upTo(min: number | null, end: number | null): Range | null {
  return min === null || end === null || end <= min ? null : { min, max: end - 1 }
}

function moved(range: Range | null, offset: number): Range | null {
  return range === null ? null : { min: range.min + offset, max: range.max + offset }
}

/** Splits `random + 5` or `5 + random`. The offset is 0 if there is none. */
function withoutOffset(code: string): [term: string, offset: number] {
  for (const match of code.matchAll(/\+|(?<=[\w)]\s*)-/g)) {
    const [before, after] = [code.slice(0, match.index), code.slice(match.index + 1)]
    if (!isBalanced(before)) continue
    const [first, last] = [constantOf(before), constantOf(after)]
    if (last !== null && last !== 0) return [before, match[0] === '+' ? last : -last]
    if (first !== null && first !== 0 && match[0] === '+') return [after, first]
  }
  return [code, 0]
}

function withoutBrackets(code: string): string {
  const [, inside] = /^\(([^]*)\)$/.exec(code) ?? []
  return inside !== undefined && isBalanced(inside) ? withoutBrackets(inside.trim()) : code
}

function isBalanced(code: string): boolean {
  let level = 0
  for (const sign of code) {
    if (sign === '(') level += 1
    else if (sign === ')' && --level < 0) return false
  }
  return level === 0
}

/** Evaluates integer arithmetic with `+`, `-` and `*`, such as `(100 - 1) + 1`. Returns null for other code. */
export function constantOf(code: string): number | null {
  const signs = code.match(/\d+|[-+*()]/g) ?? []
  if (!/^[\d\s+*()-]+$/.test(code) || !/\d/.test(code) || signs.length > 50) return null
  let at = 0
  const value = (): number => {
    const sign = signs[at++]
    if (sign === '-') return -value()
    if (sign !== '(') return Number(sign)
    const inside = sum()
    return signs[at++] === ')' ? inside : NaN
  }
  const product = (): number => {
    let result = value()
    while (signs[at] === '*') {
      at += 1
      result *= value()
    }
    return result
  }
  const sum = (): number => {
    let result = product()
    while (signs[at] === '+' || signs[at] === '-') result += signs[at++] === '+' ? product() : -product()
    return result
  }
  const result = sum()
  return at === signs.length && Number.isSafeInteger(result) ? result : null
}
